package io.oncefs.client.flow;

import io.oncefs.runtime.FaultHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Represents the application's code that runs when a future completes. That code may create further
 * futures and wait for them, or for their callbacks. While it runs, those futures therefore
 * complete in a nested queue. In the callback's own queue they would deadlock.
 */
public final class Callback {
  private static final ThreadLocal<@Nullable Callback> RUNNING = new ThreadLocal<>();

  /**
   * Whether this is a queue's shared stand-in for callbacks that create no future, as most do not.
   */
  private final boolean placeholder;

  private final AtomicReference<@Nullable CompletionQueue> nestedQueue = new AtomicReference<>();

  /** The callback whose nested queue runs this one, if any. */
  private volatile @Nullable Callback parent;

  private volatile boolean finished;

  private Callback(@Nullable Callback parent, boolean placeholder) {
    this.parent = parent;
    this.placeholder = placeholder;
  }

  /** Creates the stand-in that a queue passes to {@link #run}. */
  static Callback placeholder(@Nullable Callback parent) {
    return new Callback(parent, true);
  }

  /** Completes a future, and thereby runs its callbacks. */
  static void run(Runnable completion, Callback placeholder) {
    Callback before = RUNNING.get();
    RUNNING.set(placeholder);
    try {
      completion.run();
    } finally {
      Callback ended = RUNNING.get();
      if (ended != null && ended != placeholder) {
        ended.end();
      }
      RUNNING.set(before);
    }
  }

  /** Whether the current thread is running a callback. */
  public static boolean isRunning() {
    return RUNNING.get() != null;
  }

  /** Returns the callback that the current thread is running, or null if there is none. */
  public static @Nullable Callback current() {
    Callback running = RUNNING.get();
    if (running != null && running.placeholder) {
      running = new Callback(running.parent, false);
      RUNNING.set(running);
    }
    return running;
  }

  /** Unlinks finished ancestors, so that a long chain of callbacks does not leak memory. */
  private void end() {
    Callback next = parent;
    parent = next == null ? null : next.running();
    finished = true;
  }

  /** Returns this callback or its nearest ancestor that is still running. */
  private @Nullable Callback running() {
    Callback found = this;
    while (found != null && found.finished) {
      found = found.parent;
    }
    return found;
  }

  /**
   * Returns the queue for a future that this callback created, or null if no running callback can
   * be waiting for it. Once a nested queue is in use, all later futures go there too, to keep their
   * order.
   */
  public @Nullable CompletionQueue nestedQueue(Executor threads, FaultHandler faults) {
    Callback running = running();
    if (running != null && nestedQueue.get() == null) {
      nestedQueue.compareAndSet(
          null,
          running == this
              ? new CompletionQueue(threads, faults, this)
              : running.nestedQueue(threads, faults));
    }
    return nestedQueue.get();
  }
}
