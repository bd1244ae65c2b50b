package io.oncefs.client.flow;

import io.oncefs.runtime.FaultHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What hangs on a future, while that completes. It may ask for other futures and wait for them, and
 * for what hangs on those: so all that complete while it runs do so beside it. Behind it they would
 * wait for each other.
 */
public final class Callback {
  private static final ThreadLocal<@Nullable Callback> RUNNING = new ThreadLocal<>();

  /** Stands for all of some turns that have asked for nothing, as most never do. */
  private final boolean silent;

  private final AtomicReference<@Nullable CompletionQueue> beside = new AtomicReference<>();

  /** What this runs beside, as long as that runs. */
  private volatile @Nullable Callback outer;

  private volatile boolean over;

  private Callback(@Nullable Callback outer, boolean silent) {
    this.outer = outer;
    this.silent = silent;
  }

  /** For {@link #run}. */
  static Callback silent(@Nullable Callback outer) {
    return new Callback(outer, true);
  }

  /** Completes a future, and so runs what hangs on it. */
  static void run(Runnable completion, Callback silent) {
    Callback before = RUNNING.get();
    RUNNING.set(silent);
    try {
      completion.run();
    } finally {
      Callback ended = RUNNING.get();
      if (ended != null && ended != silent) {
        ended.end();
      }
      RUNNING.set(before);
    }
  }

  /** Whether this thread runs what hangs on a future. */
  public static boolean isRunning() {
    return RUNNING.get() != null;
  }

  /** Who asks for a future on this thread; null if nothing that hangs on another one does. */
  public static @Nullable Callback asking() {
    Callback running = RUNNING.get();
    if (running != null && running.silent) {
      running = new Callback(running.outer, false);
      RUNNING.set(running);
    }
    return running;
  }

  /** What has ended is let go, however long a chain of callbacks goes on. */
  private void end() {
    Callback next = outer;
    outer = next == null ? null : next.running();
    over = true;
  }

  /** This, or the next one out that still runs. */
  private @Nullable Callback running() {
    Callback found = this;
    while (found != null && found.over) {
      found = found.outer;
    }
    return found;
  }

  /**
   * Where a future that this has asked for completes, when its outcome is here; null if nobody runs
   * any more who may wait for it. Once one is beside this, all that follow are behind that one.
   */
  public @Nullable CompletionQueue beside(Executor threads, FaultHandler faults) {
    Callback running = running();
    if (running != null && beside.get() == null) {
      beside.compareAndSet(
          null,
          running == this
              ? new CompletionQueue(threads, faults, this)
              : running.beside(threads, faults));
    }
    return beside.get();
  }
}
