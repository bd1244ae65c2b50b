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
 * Limits the unacknowledged bytes, to apply back-pressure. A record larger than the budget is
 * admitted when nothing else is pending. A budget may have a parent, which must have space too.
 * Waiters are served in order, so that small records cannot starve a large one. Thread-safe.
 */
public final class ByteBudget {
  /** The memory that a record needs in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 128;

  private final AtomicLong used = new AtomicLong();
  private final long max;
  private final @Nullable ByteBudget parent;

  /** This lock is taken only to wait and to wake waiters. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Queue<Thread> waiters = new ArrayDeque<>();
  private final Condition freed = lock.newCondition();
  private final AtomicInteger waiterCount = new AtomicInteger();

  public ByteBudget(long max) {
    this(max, null);
  }

  /** Creates a budget that also counts against a parent. */
  public ByteBudget(long max, @Nullable ByteBudget parent) {
    this.max = max;
    this.parent = parent;
  }

  /** Acquires the bytes if they are available, without waiting. */
  public boolean tryAcquire(int bytes) {
    if (!tryAcquireFairly(bytes)) {
      return false;
    }
    boolean acquired = parent == null || parent.tryAcquire(bytes);
    if (!acquired) {
      releaseOwn(bytes);
    }
    return acquired;
  }

  private boolean tryAcquireFairly(int bytes) {
    return waiterCount.get() == 0 && tryAcquireOwn(bytes);
  }

  private boolean tryAcquireOwn(int bytes) {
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

  /** Acquires the bytes, and waits for them if necessary. Returns false after the timeout. */
  public boolean acquire(int bytes, long waitNanos) throws InterruptedException {
    long remaining =
        tryAcquireFairly(bytes) ? waitNanos : Interrupts.await(() -> awaitOwn(bytes, waitNanos));
    if (remaining < 0 || parent == null) {
      return remaining >= 0;
    }
    boolean acquired = false;
    try {
      acquired = parent.acquire(bytes, remaining);
    } finally {
      if (!acquired) {
        releaseOwn(bytes);
      }
    }
    return acquired;
  }

  /** Returns the remaining waiting time, or -1 after the timeout. */
  private long awaitOwn(int bytes, long waitNanos) throws InterruptedException {
    lock.lockInterruptibly();
    waiterCount.incrementAndGet();
    Thread self = Thread.currentThread();
    waiters.add(self);
    try {
      long remaining = waitNanos;
      while (waiters.peek() != self || !tryAcquireOwn(bytes)) {
        if (remaining <= 0) {
          return -1;
        }
        remaining = freed.awaitNanos(remaining);
      }
      return Math.max(0, remaining);
    } finally {
      waiters.remove(self);
      waiterCount.decrementAndGet();
      freed.signalAll();
      lock.unlock();
    }
  }

  /** Releases the bytes. */
  public void release(int bytes) {
    if (parent != null) {
      parent.release(bytes);
    }
    releaseOwn(bytes);
  }

  private void releaseOwn(int bytes) {
    used.addAndGet(-cost(bytes));
    // A thread that began to wait earlier is seen here. One that begins later sees the free bytes.
    if (waiterCount.get() > 0) {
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

  /** Converts a duration to nanoseconds. One that would overflow becomes 100 years. */
  public static long nanos(java.time.Duration duration) {
    try {
      return Objects.requireNonNull(duration, "duration").toNanos();
    } catch (ArithmeticException tooLong) {
      return TimeUnit.DAYS.toNanos(36_500);
    }
  }
}
