package io.oncefs.kafka;

import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a partition by a record that is newer than all records before it. If Kafka later has
 * an earlier record that is as new, or a newer one at this offset, the topic was recreated.
 * Resuming by offset would then skip records that were never stored.
 */
record Fingerprint(long offset, long timestamp) {
  /**
   * Takes the fingerprint from Kafka, because a transform may have changed a record's timestamp.
   *
   * @param offset the offset of a record that was just consumed; the fingerprint is not after it
   * @param timestamp the timestamp of that record, as a hint for finding a recent fingerprint
   * @return null if Kafka has no such record any more
   */
  static @Nullable Fingerprint take(PartitionLog log, long offset, @Nullable Long timestamp) {
    OffsetAndTimestamp found =
        timestamp == null || timestamp < 0 ? null : log.firstSince(timestamp);
    if (found == null || found.offset() > offset) {
      found = log.firstSince(0);
    }
    return found == null || found.offset() > offset
        ? null
        : new Fingerprint(found.offset(), found.timestamp());
  }

  /** A later offset is no contradiction, because Kafka may have compacted or expired the record. */
  boolean isContradictedBy(PartitionLog log) {
    OffsetAndTimestamp found = log.firstSince(timestamp);
    return found != null
        && (found.offset() < offset
            || (found.offset() == offset && found.timestamp() != timestamp));
  }
}
