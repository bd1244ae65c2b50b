package io.oncefs.runtime;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a small read may run on the network thread that received it. That is cheaper than
 * a thread switch while the store answers from memory, but a read that waits for the disk delays
 * everything else. Slow inline reads may therefore take at most one part in {@link #PARTS} of the
 * time, and {@link #BURST_NANOS} at a stretch. No other starts while one is slow. The burst allows
 * for a read that was merely preempted.
 */
public final class InlineReadPolicy {
  /** A larger read is never quick. */
  private static final int SMALL_BYTES_MAX = 64 << 10;

  private static final long QUICK_NANOS_MAX = 1_000_000L;
  private static final int PARTS = 50;
  private static final long BURST_NANOS = 20_000_000L;

  private final Clock clock;

  /** When the time that slow reads took will be paid off. */
  private final AtomicLong paidOffNanos;

  /**
   * The number of inline reads in progress. {@link #firstStartNanos} says when the first of them
   * began.
   */
  private final AtomicInteger running = new AtomicInteger();

  private volatile long firstStartNanos;

  public InlineReadPolicy(Clock clock) {
    this.clock = clock;
    this.paidOffNanos = new AtomicLong(clock.nanos());
  }

  /**
   * Runs a read of this size on the calling thread, if that is allowed. Returns whether it was
   * answered.
   */
  public boolean tryInline(int bytes, BooleanSupplier read) {
    long began = clock.nanos();
    if (bytes > SMALL_BYTES_MAX || paidOffNanos.get() - began > PARTS * BURST_NANOS) {
      return false;
    }
    if (running.get() > 0 && began - firstStartNanos > QUICK_NANOS_MAX) {
      return false;
    }
    boolean answered = run(began, read);
    long now = clock.nanos();
    long elapsed = now - began;
    if (elapsed > QUICK_NANOS_MAX) {
      paidOffNanos.getAndUpdate(paidOff -> (paidOff - now > 0 ? paidOff : now) + PARTS * elapsed);
    }
    return answered;
  }

  private boolean run(long began, BooleanSupplier read) {
    if (running.getAndIncrement() == 0) {
      firstStartNanos = began;
    }
    try {
      return read.getAsBoolean();
    } finally {
      running.decrementAndGet();
    }
  }
}
