package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the buffers of all requests together. Uploads may take three quarters of the budget, so
 * that slow ones cannot block reads and listings. While half of the budget is free, an eighth of it
 * may widen the windows of a few long transfers.
 */
final class BufferBudget {
  private static final int KIB = 1 << 10;

  /** Requests that need no more than this never wait. The number of threads bounds their sum. */
  private static final int UNCOUNTED_BYTES = 64 << 10;

  private final int totalKib;
  private final int uploadsKib;
  private final Semaphore total;
  private final Semaphore uploads;
  private final Semaphore spare;
  private final Duration wait;

  BufferBudget(long bytes, Duration wait) {
    this.totalKib = (int) Math.min(Integer.MAX_VALUE, bytes / KIB);
    this.uploadsKib = totalKib / 4 * 3;
    this.total = new Semaphore(totalKib, true);
    this.uploads = new Semaphore(uploadsKib, true);
    this.spare = new Semaphore(totalKib / 8);
    this.wait = wait;
  }

  /** Waits until so many bytes are free, and returns the action that releases them. */
  Runnable reserve(long bytes, boolean upload) throws S3Error {
    if (bytes <= UNCOUNTED_BYTES) {
      return () -> {};
    }
    int kib = (int) Math.min(upload ? uploadsKib : totalKib, bytes / KIB);
    if (!upload || acquire(uploads, kib)) {
      int ofUploads = upload ? kib : 0;
      if (acquire(total, kib)) {
        return () -> {
          total.release(kib);
          uploads.release(ofUploads);
        };
      }
      uploads.release(ofUploads);
    }
    throw new S3Error(Code.SlowDown, "The gateway has too many transfers in progress.");
  }

  /**
   * Takes so many bytes without waiting, if they are spare. Returns the action that releases them,
   * or null.
   */
  @Nullable Runnable reserveSpare(int bytes) {
    int kib = bytes / KIB;
    if (!spare.tryAcquire(kib)) {
      return null;
    }
    if (total.availablePermits() - kib <= totalKib / 2 || !total.tryAcquire(kib)) {
      spare.release(kib);
      return null;
    }
    return () -> {
      total.release(kib);
      spare.release(kib);
    };
  }

  private boolean acquire(Semaphore from, int kib) {
    try {
      return from.tryAcquire(kib, wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
