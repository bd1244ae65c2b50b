package io.oncefs.ops.gateway.stream;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.oncefs.client.Appender;
import io.oncefs.client.AppenderStopped;
import io.oncefs.client.ClientClosed;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutOfSequence;
import io.oncefs.client.ReusableWriter;
import io.oncefs.client.WriterExpired;
import io.oncefs.ops.gateway.store.Caller;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Appends the requests that name no producer. Each user has one writer for all files, so a file's
 * writer table does not grow when its appender is closed and opened again.
 *
 * <p>The requests of one caller to one file share an appender. It is either in use or idle, and
 * only an idle one is evicted.
 */
final class AnonymousWriters {
  /** Shorter than a caller's client stays open. */
  private static final Duration IDLE = Duration.ofMinutes(2);

  /** A file forgets a writer after this time, so nothing is gained by keeping it longer. */
  private static final Duration WRITER_IDLE = Duration.ofDays(7);

  /** The memory of an idle appender, rounded up. */
  private static final int APPENDER_BYTES = 6 << 10;

  private record Key(Caller caller, long file) {}

  private final Cache<String, ReusableWriter> writers =
      Caffeine.newBuilder().expireAfterAccess(WRITER_IDLE).executor(Runnable::run).build();
  private final Map<Key, Shared> inUse = new ConcurrentHashMap<>();
  private final Cache<Key, Appender> idle;

  /** An appender that is in use. Its count changes only within {@code inUse.compute}. */
  private static final class Shared {
    final CompletableFuture<Appender> opened = new CompletableFuture<>();
    int requests;
  }

  /**
   * @param bytesMax the memory for idle appenders
   */
  AnonymousWriters(long bytesMax) {
    this.idle =
        Caffeine.newBuilder()
            .expireAfterWrite(IDLE)
            .maximumSize(bytesMax / APPENDER_BYTES)
            .executor(Runnable::run)
            .evictionListener(
                (@Nullable Key key, @Nullable Appender appender, RemovalCause cause) ->
                    Objects.requireNonNull(appender).abort())
            .build();
  }

  /** Appends a record, and returns the position after it. */
  long append(StreamFile stream, byte[] bytes) throws OnceFsException {
    try {
      return appendOnce(stream, bytes);
    } catch (AppenderStopped | ClientClosed | WriterExpired | OutOfSequence notWritten) {
      return appendOnce(stream, bytes);
    }
  }

  private long appendOnce(StreamFile stream, byte[] bytes) throws OnceFsException {
    Key key = new Key(stream.caller(), stream.info().id());
    Shared offered = new Shared();
    Shared shared = join(key, offered);
    try {
      if (shared == offered) {
        open(key, shared);
      }
      return await(shared).append(bytes).offset() + bytes.length;
    } catch (OnceFsException failed) {
      // A record that is too large does not stop the appender, which others are using.
      if (!(failed instanceof LimitExceeded) || !isTooLarge(stream, bytes)) {
        discard(key, shared);
      }
      throw failed;
    } finally {
      leave(key, shared);
    }
  }

  private static boolean isTooLarge(StreamFile stream, byte[] bytes) {
    return bytes.length > stream.appendBytesMax();
  }

  /** Counts a request for the appender in use. If there is none, the offered one becomes that. */
  private Shared join(Key key, Shared offered) {
    return inUse.compute(
        key,
        (same, current) -> {
          Shared shared = current == null ? offered : current;
          shared.requests++;
          return shared;
        });
  }

  private void open(Key key, Shared shared) {
    try {
      Appender appender = idle.asMap().remove(key);
      if (appender == null) {
        ReusableWriter writer = writers.get(key.caller().user(), user -> new ReusableWriter());
        appender = key.caller().fs().appender(key.file()).reuse(writer).marksInUse(false).open();
      }
      shared.opened.complete(appender);
    } catch (OnceFsException | RuntimeException | Error failed) {
      inUse.remove(key, shared);
      shared.opened.completeExceptionally(failed);
    }
  }

  private static Appender await(Shared shared) throws OnceFsException {
    try {
      return shared.opened.join();
    } catch (CompletionException wrapped) {
      if (wrapped.getCause() instanceof OnceFsException failed) {
        throw failed;
      }
      throw wrapped;
    }
  }

  /** Closes a stopped appender before the next one can open, so that they can use one writer. */
  private void discard(Key key, Shared shared) {
    if (!shared.opened.isCompletedExceptionally()) {
      shared.opened.join().abort();
    }
    inUse.remove(key, shared);
  }

  /** Ends a request. The last one makes the appender idle, unless it was discarded. */
  private void leave(Key key, Shared shared) {
    inUse.computeIfPresent(
        key,
        (same, current) -> {
          if (current != shared || --shared.requests > 0) {
            return current;
          }
          idle.put(key, shared.opened.join());
          return null;
        });
  }

  void closeIdle() {
    idle.cleanUp();
    writers.cleanUp();
  }
}
