package io.oncefs.client.flow;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Back-pressure: at most so many bytes are unacknowledged. One record larger than the budget may go
 * alone. It may be a part of a larger one, which then has to have room too. Nobody passes one who
 * waits, or a large record would wait for ever among small ones. For any thread.
 */
public final class ByteBudget {
  /** What a record costs beside its bytes. */
  private static final int OVERHEAD_BYTES = 128;

  private final AtomicLong used = new AtomicLong();
  private final long max;
  private final @Nullable ByteBudget whole;

  /** Only who has to wait takes the lock, and who gives back while somebody waits. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Queue<Thread> line = new ArrayDeque<>();
  private final Condition freed = lock.newCondition();
  private final AtomicInteger waiting = new AtomicInteger();

  public ByteBudget(long max) {
    this(max, null);
  }

  /** A part of another one. */
  public ByteBudget(long max, @Nullable ByteBudget whole) {
    this.max = max;
    this.whole = whole;
  }

  /** Takes the bytes if they are free; never waits. */
  public boolean tryTake(int bytes) {
    if (!tryAtOnce(bytes)) {
      return false;
    }
    boolean taken = whole == null || whole.tryTake(bytes);
    if (!taken) {
      giveOwn(bytes);
    }
    return taken;
  }

  private boolean tryAtOnce(int bytes) {
    return waiting.get() == 0 && tryOwn(bytes);
  }

  private boolean tryOwn(int bytes) {
    long cost = cost(bytes);
    long before = used.get();
    while (before == 0 || before + cost <= max) {
      if (used.compareAndSet(before, before + cost)) {
        return true;
      }
      before = used.get();
    }
    return false;
  }

  /** Takes the bytes, waiting for them at most so long; false if it took too long. */
  public boolean take(int bytes, long waitNanos) throws InterruptedException {
    long left = tryAtOnce(bytes) ? waitNanos : awaitOwn(bytes, waitNanos);
    if (left < 0 || whole == null) {
      return left >= 0;
    }
    boolean taken = false;
    try {
      taken = whole.take(bytes, left);
    } finally {
      if (!taken) {
        giveOwn(bytes);
      }
    }
    return taken;
  }

  /** Returns what is left of the wait; less than nothing if it took too long. */
  private long awaitOwn(int bytes, long waitNanos) throws InterruptedException {
    lock.lockInterruptibly();
    waiting.incrementAndGet();
    Thread self = Thread.currentThread();
    line.add(self);
    try {
      long left = waitNanos;
      while (line.peek() != self || !tryOwn(bytes)) {
        if (left <= 0) {
          return -1;
        }
        left = freed.awaitNanos(left);
      }
      return Math.max(0, left);
    } finally {
      line.remove(self);
      waiting.decrementAndGet();
      freed.signalAll();
      lock.unlock();
    }
  }

  /** Gives bytes back. */
  public void give(int bytes) {
    if (whole != null) {
      whole.give(bytes);
    }
    giveOwn(bytes);
  }

  private void giveOwn(int bytes) {
    used.addAndGet(-cost(bytes));
    // Whoever began to wait before this is seen here; whoever begins later sees the bytes.
    if (waiting.get() > 0) {
      lock.lock();
      try {
        freed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  public long max() {
    return max;
  }

  private static long cost(int bytes) {
    return (long) bytes + OVERHEAD_BYTES;
  }

  /** A wait no longer than can be counted in nanoseconds. */
  public static long nanos(java.time.Duration duration) {
    try {
      return Objects.requireNonNull(duration, "duration").toNanos();
    } catch (ArithmeticException tooLong) {
      return TimeUnit.DAYS.toNanos(36_500);
    }
  }
}
