package io.oncefs.runtime;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a small read may run on the network thread that brings it. That is cheaper than a
 * hand-over while the store answers from memory, but a read that waits for the disk delays
 * everything else. So slow inline reads may take at most one part in {@link #PARTS} of the time,
 * and {@link #AT_ONCE_NANOS} at a stretch, and no other begins while one is slow. A read that was
 * merely preempted does not count.
 */
public final class InlineReadPolicy {
  /** A read of more takes long in any case. */
  private static final int SMALL_BYTES_MAX = 64 << 10;

  private static final long QUICK_NANOS_MAX = 1_000_000L;
  private static final int PARTS = 50;
  private static final long AT_ONCE_NANOS = 20_000_000L;

  private final Clock clock;

  /** When all that slow reads took will have been made up for. */
  private final AtomicLong evenNanos;

  /** Reads that run here and now, and when the first of them began. */
  private final AtomicInteger running = new AtomicInteger();

  private volatile long begunNanos;

  public InlineReadPolicy(Clock clock) {
    this.clock = clock;
    this.evenNanos = new AtomicLong(clock.nanos());
  }

  /** Runs a read of so many bytes here and now, if it may; returns whether it is answered then. */
  public boolean runs(int bytes, BooleanSupplier read) {
    long began = clock.nanos();
    if (bytes > SMALL_BYTES_MAX || evenNanos.get() - began > PARTS * AT_ONCE_NANOS) {
      return false;
    }
    if (running.get() > 0 && began - begunNanos > QUICK_NANOS_MAX) {
      return false;
    }
    boolean answered = run(began, read);
    long now = clock.nanos();
    long took = now - began;
    if (took > QUICK_NANOS_MAX) {
      evenNanos.getAndUpdate(even -> (even - now > 0 ? even : now) + PARTS * took);
    }
    return answered;
  }

  private boolean run(long began, BooleanSupplier read) {
    if (running.getAndIncrement() == 0) {
      begunNanos = began;
    }
    try {
      return read.getAsBoolean();
    } finally {
      running.decrementAndGet();
    }
  }
}
