package io.oncefs.ops.gateway.stream;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the buffers of all responses, without ever waiting. One reservation may overdraw it, so
 * that the largest record fits into any heap.
 */
public final class MemoryBudget {
  /** Buffers of this size are always granted. The number of connections bounds their sum. */
  private static final int UNCOUNTED_BYTES = 4 << 10;

  /** How many copies of a buffer exist while it is converted and sent. */
  private static final int COPIES = 4;

  private final AtomicLong free;

  public MemoryBudget(long bytes) {
    this.free = new AtomicLong(bytes);
  }

  /** Returns the size for a buffer that may be smaller. It shrinks as the budget is used up. */
  int affordable(int wanted) {
    return (int) Math.min(wanted, Math.max(UNCOUNTED_BYTES, free.get() / COPIES / 8));
  }

  /** Returns an empty share for one request. */
  public Share newShare() {
    return new Share();
  }

  /** The memory of one request. */
  public final class Share {
    private final AtomicLong held = new AtomicLong();

    /** Replaces what is held with the memory for converting a buffer. */
    void require(int bytes) throws StreamError {
      if (free.get() + held.get() <= 0) {
        throw StreamError.unavailable("the gateway has too many large responses in progress");
      }
      reserve(bytes);
    }

    /** Like {@link #require}, for a size that is {@linkplain #affordable affordable}. */
    void reserve(int bytes) {
      hold(bytes <= UNCOUNTED_BYTES ? 0 : (long) bytes * COPIES);
    }

    /** Sets how much is held, such as the size of a converted buffer, or 0 at the end. */
    public void hold(long bytes) {
      free.addAndGet(held.getAndSet(bytes) - bytes);
    }
  }
}
