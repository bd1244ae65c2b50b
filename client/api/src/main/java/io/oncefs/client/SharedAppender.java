package io.oncefs.client;

import io.oncefs.common.FileId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The appender that the calls for one path share, as long as the path leads to the same file. */
final class SharedAppender {
  private final AppenderFactory appenders;
  private final NamespaceClient namespace;
  private final String path;
  private final Map<Appender, Integer> users = new HashMap<>();
  private @Nullable Appender current;
  private long boundNanos;
  private long takenNanos;
  private @Nullable Look look;
  private boolean ended;

  /** Whoever holds the monitor waits for the masters. */
  private volatile boolean opening;

  /** A question where the path leads, since then, for an appender that was bound. */
  private record Look(Appender bound, long sinceNanos, CompletableFuture<Optional<FileId>> found) {}

  SharedAppender(AppenderFactory appenders, NamespaceClient namespace, String path) {
    this.appenders = appenders;
    this.namespace = namespace;
    this.path = path;
  }

  /**
   * Takes the appender, to be given back; looks the path up if that was not done lately. While it
   * is used all the time nobody waits for the answer: the masters may be without a leader, and
   * appends need none.
   *
   * @param rebindNanos how old what is known of the path may become
   * @return null if this has ended and another one must be made
   */
  @Nullable Appender take(long nowNanos, long rebindNanos) throws OnceFsException {
    Look first = lookFirst(nowNanos, rebindNanos);
    if (first != null) {
      ExceptionMapper.await(first.found());
    }
    return take(nowNanos);
  }

  /** Has the path looked up, if it is time; returns what the caller has to wait for. */
  private synchronized @Nullable Look lookFirst(long nowNanos, long rebindNanos) {
    follow();
    if (current == null || nowNanos - boundNanos <= rebindNanos) {
      return null;
    }
    if (look == null) {
      look = new Look(current, nowNanos, namespace.find(path));
    }
    return nowNanos - takenNanos > 2 * rebindNanos ? look : null;
  }

  private synchronized @Nullable Appender take(long nowNanos) throws OnceFsException {
    if (ended) {
      return null;
    }
    follow();
    Appender taken = current;
    if (taken == null) {
      taken = open();
      current = taken;
      boundNanos = nowNanos;
    }
    takenNanos = nowNanos;
    users.merge(taken, 1, Integer::sum);
    return taken;
  }

  private Appender open() throws OnceFsException {
    opening = true;
    try {
      return appenders.at(path).open();
    } finally {
      opening = false;
    }
  }

  /** Hears of the last look, and retires the bound appender if the path leads somewhere else. */
  private void follow() {
    Look last = look;
    if (last == null || !last.found().isDone()) {
      return;
    }
    look = null;
    if (last.bound() != current || last.found().isCompletedExceptionally()) {
      return;
    }
    if (last.found().join().equals(Optional.of(last.bound().file()))) {
      boundNanos = last.sinceNanos();
    } else {
      retire();
    }
  }

  /** Gives it back; the last user of a retired one closes it. */
  synchronized void give(Appender taken) {
    boolean stillUsed =
        users.computeIfPresent(taken, (appender, count) -> count == 1 ? null : count - 1) != null;
    if (!stillUsed && taken != current) {
      taken.end();
    }
  }

  /** The next call looks the path up and begins with a new writer. */
  synchronized void retire() {
    Appender old = current;
    current = null;
    if (old != null && !users.containsKey(old)) {
      old.end();
    }
  }

  /** Ends this if nobody used it since; whether it has ended. Waits for nobody who opens it. */
  boolean endIfIdle(long sinceNanos) {
    return !opening && endIfUnused(sinceNanos);
  }

  private synchronized boolean endIfUnused(long sinceNanos) {
    if (users.isEmpty() && takenNanos < sinceNanos) {
      ended = true;
      retire();
    }
    return ended;
  }
}
