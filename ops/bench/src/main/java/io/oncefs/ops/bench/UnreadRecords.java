package io.oncefs.ops.bench;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;

/**
 * Tracks when each record was appended until a tailer has read it. One thread appends and one
 * reads.
 */
final class UnreadRecords {
  private final AtomicLongArray submittedNanos;
  private final int size;
  private long submitted;
  private long seen;

  /**
   * @param max the maximum number of unread records, which the caller must enforce
   * @param size the size of each record in bytes
   */
  UnreadRecords(int max, int size) {
    this.submittedNanos = new AtomicLongArray(max);
    this.size = size;
  }

  /** Records a new append. The appending thread calls this before it appends. */
  void submitted(long now) {
    submittedNanos.set((int) (submitted % submittedNanos.length()), now);
    submitted++;
  }

  /**
   * Marks records as read. Only the reading thread calls this.
   *
   * @param length the bytes read so far; a record is read once its last byte is
   * @param latencies receives the latency of each newly read record
   * @return the number of newly read records
   */
  int seen(long length, long now, LongConsumer latencies) {
    int newlyRead = (int) (length / size - seen);
    for (int i = 0; i < newlyRead; i++) {
      latencies.accept(now - submittedNanos.get((int) (seen % submittedNanos.length())));
      seen++;
    }
    return newlyRead;
  }
}
