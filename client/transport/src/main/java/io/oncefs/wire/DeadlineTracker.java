package io.oncefs.wire;

import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Checks every few milliseconds for overdue calls, while any call is pending. A timer for each call
 * would cost more than the call.
 */
public final class DeadlineTracker {
  /** The most by which a timeout is reported late. */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A stream or connection that has pending calls. */
  public interface Watched {
    /**
     * Fails the overdue calls.
     *
     * @return whether to check again. If not, the next call must call {@link #watch}.
     */
    boolean expire(long nowNanos);
  }

  private final Clock clock;
  private final EventLoop loop;
  private final Set<Watched> watched = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean ticking = new AtomicBoolean();

  DeadlineTracker(Clock clock, EventLoop loop) {
    this.clock = clock;
    this.loop = loop;
  }

  /** Checks it at every tick, until {@link Watched#expire} returns false. */
  public void watch(Watched waiting) {
    watched.add(waiting);
    if (ticking.compareAndSet(false, true)) {
      loop.after(TICK_NANOS, this::tick);
    }
  }

  private void tick() {
    long now = clock.nanos();
    for (Watched each : List.copyOf(watched)) {
      // Remove the entry first, so that a concurrent call to watch() is not lost.
      watched.remove(each);
      if (each.expire(now)) {
        watched.add(each);
      }
    }
    ticking.set(false);
    if (!watched.isEmpty() && ticking.compareAndSet(false, true)) {
      loop.after(TICK_NANOS, this::tick);
    }
  }
}
