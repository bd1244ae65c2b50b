package io.oncefs.client;

import io.oncefs.client.flow.ByteBudget;
import io.oncefs.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the appenders behind {@link OnceFs#append}: one anonymous writer per path, closed when it
 * is idle. Thread-safe.
 *
 * <p>If the file was deleted or the writer has ended, an append that
 *
 * <ul>
 *   <li>is recorded has succeeded, even if the file is now in the trash;
 *   <li>was certainly not written is repeated by a new writer, on the file now at the path;
 *   <li>may have been written fails with {@link OutcomeUnknown}, because a repeat could duplicate
 *       it once the file is undeleted.
 * </ul>
 */
final class SharedAppenderCache {
  private final AppenderFactory appenders;
  private final NamespaceClient namespace;
  private final Clock clock;
  private final long rebindNanos;
  private final Map<String, SharedAppender> byPath = new ConcurrentHashMap<>();

  SharedAppenderCache(
      AppenderFactory appenders, NamespaceClient namespace, Clock clock, Duration rebind) {
    this.appenders = appenders;
    this.namespace = namespace;
    this.clock = clock;
    this.rebindNanos = ByteBudget.nanos(rebind);
  }

  AppendResult append(String path, byte[] bytes) throws OnceFsException {
    try {
      return appendOnce(path, bytes);
    } catch (AppenderStopped | WriterExpired | NotFound stopped) {
      // Each of these means that the record was not written and never will be.
      forget(path);
      return appendOnce(path, bytes);
    }
  }

  private AppendResult appendOnce(String path, byte[] bytes) throws OnceFsException {
    while (true) {
      long now = clock.nanos();
      SharedAppender shared = byPath.get(path);
      if (shared == null) {
        endIdle(now);
        shared =
            byPath.computeIfAbsent(path, absent -> new SharedAppender(appenders, namespace, path));
      }
      Appender appender = shared.acquire(now, rebindNanos);
      if (appender == null) {
        byPath.remove(path, shared);
        continue;
      }
      try {
        return appender.append(bytes);
      } finally {
        shared.release(appender);
      }
    }
  }

  private void endIdle(long nowNanos) {
    byPath.values().removeIf(each -> each.endIfIdle(nowNanos - rebindNanos));
  }

  /** A change after which paths may name other files. */
  interface PathChange<T> {
    T run() throws OnceFsException;
  }

  /**
   * Makes the change, and then drops the appenders of these paths, so that the next append looks
   * them up. They are also dropped if the outcome is unknown.
   */
  <T> T forgetAfter(PathChange<T> change, String... paths) throws OnceFsException {
    T result;
    try {
      result = change.run();
    } catch (DeadlineExceeded | OutcomeUnknown | Interrupted mayHaveHappened) {
      List.of(paths).forEach(this::forget);
      throw mayHaveHappened;
    }
    List.of(paths).forEach(this::forget);
    return result;
  }

  /** Retires the appenders of the path and of all paths below it. */
  private void forget(String path) {
    byPath.forEach(
        (each, shared) -> {
          if (each.equals(path) || each.startsWith(path + "/")) {
            shared.retire();
          }
        });
  }
}
