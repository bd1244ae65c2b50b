package io.oncefs.hadoop;

import io.oncefs.client.OnceFs;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * A reference to the one client that a JVM has for some settings. The client is closed with its
 * last reference. Sharing matters because {@code FileContext} creates a file system for each use,
 * and never closes it.
 */
final class SharedClient implements Closeable {
  private static final Map<ClusterSettings, Entry> CLIENTS = new HashMap<>();

  private final ClusterSettings settings;
  private final Entry entry;
  private boolean closed;

  private static final class Entry {
    final OnceFs client;
    long references;

    Entry(OnceFs client) {
      this.client = client;
    }
  }

  private SharedClient(ClusterSettings settings, Entry entry) {
    this.settings = settings;
    this.entry = entry;
  }

  static SharedClient acquire(ClusterSettings settings) throws IOException {
    synchronized (CLIENTS) {
      Entry entry = CLIENTS.get(settings);
      if (entry == null) {
        entry = new Entry(connect(settings));
        CLIENTS.put(settings, entry);
      }
      entry.references++;
      return new SharedClient(settings, entry);
    }
  }

  private static OnceFs connect(ClusterSettings settings) throws IOException {
    try {
      return OnceFs.builder(settings.masters(), settings.client()).connect();
    } catch (IllegalArgumentException invalid) {
      throw new IOException("invalid fs.oncefs settings: " + invalid.getMessage(), invalid);
    }
  }

  OnceFs get() {
    return entry.client;
  }

  @Override
  public void close() {
    synchronized (CLIENTS) {
      if (closed) {
        return;
      }
      closed = true;
      if (--entry.references > 0) {
        return;
      }
      CLIENTS.remove(settings);
    }
    entry.client.close();
  }
}
