package io.oncefs.client;

import io.oncefs.client.flow.ByteBudget;
import io.oncefs.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The appenders behind {@link OnceFs#append}: one random-id writer per path, closed when it has not
 * been used for a while. For any thread.
 *
 * <p>If the file was deleted, or its writer has ended, an append that
 *
 * <ul>
 *   <li>is on record has succeeded, also if the record lies in the trash by now;
 *   <li>certainly was not written is made once more, by a new writer, to what the path leads to
 *       now;
 *   <li>may have been written fails with {@link OutcomeUnknown}: made again it could be there
 *       twice, as soon as the deleted file is taken back.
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
      // Each of them says that it was not written, and never will be.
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
      Appender appender = shared.take(now, rebindNanos);
      if (appender == null) {
        byPath.remove(path, shared);
        continue;
      }
      try {
        return appender.append(bytes);
      } finally {
        shared.give(appender);
      }
    }
  }

  private void endIdle(long nowNanos) {
    byPath.values().removeIf(each -> each.endIfIdle(nowNanos - rebindNanos));
  }

  /** Changes where paths lead. */
  interface PathChange<T> {
    T run() throws OnceFsException;
  }

  /**
   * Makes the change, then forgets what these paths led to, also if nobody knows whether it was
   * made: the next append looks.
   */
  <T> T forgetAfter(PathChange<T> change, String... paths) throws OnceFsException {
    T done;
    try {
      done = change.run();
    } catch (DeadlineExceeded | OutcomeUnknown | Interrupted mayHaveHappened) {
      List.of(paths).forEach(this::forget);
      throw mayHaveHappened;
    }
    List.of(paths).forEach(this::forget);
    return done;
  }

  /** The path, and whatever lies under it, leads somewhere else from now on. */
  private void forget(String path) {
    byPath.forEach(
        (each, shared) -> {
          if (each.equals(path) || each.startsWith(path + "/")) {
            shared.retire();
          }
        });
  }
}
