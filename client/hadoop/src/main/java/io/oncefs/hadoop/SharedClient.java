package io.oncefs.hadoop;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A reference to the one client that a JVM has for some settings. The client is closed with its
 * last reference. {@code FileContext} creates a file system for each use and never closes it, so
 * clients are shared, and a reference is also released when it is garbage-collected.
 */
final class SharedClient implements Closeable {
  private static final Map<Key, Entry> CLIENTS = new HashMap<>();
  private static final Cleaner CLEANER = Cleaner.create();

  private final OnceFs client;
  private final Cleaner.Cleanable release;

  /**
   * What the users of one client have in common.
   *
   * @param token replaces the identity in the settings; null for none
   */
  record Key(ClusterSettings settings, @Nullable UserToken token) {}

  private static final class Entry {
    final OnceFs client;
    long references;

    Entry(OnceFs client) {
      this.client = client;
    }
  }

  private SharedClient(Key key, Entry entry) {
    this.client = entry.client;
    this.release = CLEANER.register(this, () -> release(key, entry));
  }

  static SharedClient acquire(Key key) throws IOException {
    synchronized (CLIENTS) {
      Entry entry = CLIENTS.get(key);
      if (entry == null) {
        entry = new Entry(connect(key.settings(), key.token()));
        CLIENTS.put(key, entry);
      }
      entry.references++;
      return new SharedClient(key, entry);
    }
  }

  private static OnceFs connect(ClusterSettings settings, @Nullable UserToken token)
      throws IOException {
    try {
      OnceFsBuilder builder = OnceFs.builder(settings.masters(), settings.client());
      return (token == null ? builder : builder.tokenSupplier(token.secrets())).connect();
    } catch (IllegalArgumentException invalid) {
      throw new IOException("invalid fs.oncefs settings: " + invalid.getMessage(), invalid);
    }
  }

  private static void release(Key key, Entry entry) {
    synchronized (CLIENTS) {
      if (--entry.references > 0) {
        return;
      }
      CLIENTS.remove(key);
    }
    entry.client.close();
  }

  /** Returns the client. The caller must keep this reference reachable while it uses the client. */
  OnceFs get() {
    return client;
  }

  @Override
  public void close() {
    release.clean();
  }
}
