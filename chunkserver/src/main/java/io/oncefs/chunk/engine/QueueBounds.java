package io.oncefs.chunk.engine;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and the bytes of a shard's unanswered requests. */
final class QueueBounds {
  private final long bytesMax;
  private final int requestsMax;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger requests = new AtomicInteger();

  QueueBounds(long bytesMax, int requestsMax) {
    this.bytesMax = bytesMax;
    this.requestsMax = requestsMax;
  }

  /** Reserves room for a request, or returns false. One request always fits into an empty queue. */
  boolean tryAcquire(long size) {
    if (requests.incrementAndGet() > requestsMax) {
      requests.decrementAndGet();
      return false;
    }
    long total = bytes.addAndGet(size);
    if (total > bytesMax && total != size) {
      release(size);
      return false;
    }
    return true;
  }

  void release(long size) {
    bytes.addAndGet(-size);
    requests.decrementAndGet();
  }

  long bytes() {
    return bytes.get();
  }

  int requests() {
    return requests.get();
  }
}
