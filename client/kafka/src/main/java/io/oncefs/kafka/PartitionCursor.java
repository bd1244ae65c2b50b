package io.oncefs.kafka;

import io.oncefs.client.OnceFsException;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the consumer of one partition in step with its files.
 *
 * <p>The files decide where to resume, and the consumer's committed offsets do not. Records are
 * admitted only if they continue an unbroken series of successful batches that began with a seek to
 * the end of the files. After a failure they are dropped and fetched again. The worker's own
 * redelivery is not used, because a rebalance removes records from it by their transformed topic.
 */
final class PartitionCursor {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionCursor.class);

  private static final long FINGERPRINT_INTERVAL_MILLIS = 60_000;
  private static final long PASSED_INTERVAL_MILLIS = 10_000;

  /** What is known about the position of the consumer. */
  private enum Phase {
    /** The position is unknown. The offset is where the last successful batch ended, or -1. */
    UNKNOWN,
    /** The worker must seek to the offset before it polls again. */
    SEEKING,
    /** The consumer continues at the offset. Every earlier record is stored or was skipped. */
    FOLLOWING
  }

  private record Position(Phase phase, long offset) {
    static final Position UNKNOWN = new Position(Phase.UNKNOWN, -1);
  }

  private final SinkTaskContext context;
  private final TopicPartition partition;
  private final PartitionLog log;
  private final PartitionDirectory directory;
  private final boolean skipsExpired;

  private Position position = Position.UNKNOWN;
  private Position afterBatch = Position.UNKNOWN;
  private long fingerprintDueMillis = Long.MIN_VALUE;
  private long passedDueMillis = Long.MIN_VALUE;

  /** Pauses the partition until the first seek, so that no stored record is converted again. */
  PartitionCursor(
      SinkTaskContext context,
      TopicPartition partition,
      PartitionLog log,
      PartitionDirectory directory,
      boolean skipsExpired) {
    this.skipsExpired = skipsExpired;
    this.context = context;
    this.partition = partition;
    this.log = log;
    this.directory = directory;
    context.pause(partition);
  }

  /** Begins a batch. Returns whether its records may be appended to the last file. */
  boolean admit(List<SinkRecord> records, Segment last, long nowMillis) throws OnceFsException {
    checkTopicId(last);
    afterBatch = position.phase() == Phase.UNKNOWN ? locate(last) : follow(records, last);
    if (afterBatch.phase() != Phase.FOLLOWING) {
      return false;
    }
    if (!records.isEmpty() && nowMillis >= fingerprintDueMillis) {
      renewFingerprint(records.get(records.size() - 1));
      fingerprintDueMillis = nowMillis + FINGERPRINT_INTERVAL_MILLIS;
    }
    // Otherwise a restart would take expired markers, tombstones and filtered records for a loss.
    if (records.isEmpty()
        && afterBatch.offset() > directory.resumeOffset(last)
        && nowMillis >= passedDueMillis) {
      directory.savePassed(last, afterBatch.offset());
      passedDueMillis = nowMillis + PASSED_INTERVAL_MILLIS;
    }
    return true;
  }

  /** Ends a batch that succeeded in all partitions of the task. */
  void complete() {
    position = afterBatch;
    if (position.phase() == Phase.SEEKING) {
      context.offset(partition, position.offset());
      context.resume(partition);
    }
  }

  /** Ends a batch that failed. The next one that succeeds seeks to the end of the files. */
  void reset() {
    position = new Position(Phase.UNKNOWN, position.offset());
  }

  /** Returns whether everything before the consumer's position is stored or was left out. */
  boolean isCommittable() {
    return position.phase() == Phase.FOLLOWING;
  }

  private Position locate(Segment last) throws OnceFsException {
    if (directory.resumeOffset(last) < 0) {
      // Until the first seek, the consumer stays where its group or its reset policy put it.
      directory.saveStartOffset(position.offset() < 0 ? log.position() : position.offset());
    }
    long resume = directory.resumeOffset(last);
    checkTopic(resume);
    reportExpired(resume, log.startOffset());
    return new Position(Phase.SEEKING, resume);
  }

  private Position follow(List<SinkRecord> records, Segment last) throws OnceFsException {
    long expected = position.offset();
    long end =
        log.knownPosition()
            .orElse(
                records.isEmpty()
                    ? expected
                    : records.get(records.size() - 1).originalKafkaOffset() + 1);
    long first = records.isEmpty() ? end : records.get(0).originalKafkaOffset();
    if (first < expected) {
      return locate(last);
    }
    // Compaction, transactions and filters leave gaps too, but not before the start of the log.
    long start = first > expected ? log.startOffset() : expected;
    if (start > expected) {
      checkTopic(expected);
      reportExpired(expected, Math.min(start, first));
      if (first > start) {
        // With auto.offset.reset=latest, the consumer has also skipped records that still exist.
        return new Position(Phase.SEEKING, start);
      }
    }
    return new Position(Phase.FOLLOWING, end);
  }

  private void renewFingerprint(SinkRecord record) throws OnceFsException {
    Fingerprint taken = Fingerprint.take(log, record.originalKafkaOffset(), record.timestamp());
    // The old fingerprint vouches for the new one only if it is checked afterwards.
    checkFingerprint();
    if (taken != null && !taken.equals(directory.fingerprint())) {
      directory.saveFingerprint(taken);
    }
  }

  /** A directory without an id gets one, once the other checks have vouched for the topic. */
  private void checkTopicId(Segment last) throws OnceFsException {
    String id = log.topicId();
    if (id == null || id.equals(directory.topicId())) {
      return;
    } else if (!directory.topicId().isEmpty()) {
      throw new ConnectException(
          recreated().getMessage()
              + " If the topic has moved to another Kafka cluster with the same offsets, run"
              + " `oncefs attr rm "
              + directory.path()
              + " "
              + PartitionDirectory.TOPIC_ID_ATTRIBUTE
              + "` instead.");
    }
    checkTopic(directory.resumeOffset(last));
    directory.saveTopicId(id);
  }

  private void checkTopic(long resume) {
    if (log.endOffset() < resume) {
      throw recreated();
    }
    checkFingerprint();
  }

  private void checkFingerprint() {
    Fingerprint saved = directory.fingerprint();
    if (saved != null && saved.isContradictedBy(log)) {
      throw recreated();
    }
  }

  private ConnectException recreated() {
    return new ConnectException(
        partition
            + " no longer has the records that "
            + directory.path()
            + " holds: the topic was recreated or truncated. Move that directory away and reset"
            + " the connector's offsets, or use another directory.");
  }

  private void reportExpired(long start, long end) throws OnceFsException {
    if (start >= end) {
      return;
    }
    String loss =
        String.format(
            Locale.ROOT,
            "offsets %d to %d of %s expired in Kafka before they were copied to %s",
            start,
            end - 1,
            partition,
            directory.path());
    if (directory.saveExpired(new OffsetRange(start, end))) {
      LOG.error("{}", loss);
    }
    if (!skipsExpired) {
      throw new ConnectException(
          loss
              + "; to continue without them, move the connector's offset to "
              + end
              + ", or set "
              + SinkConfig.OFFSET_RESET
              + "=earliest");
    }
  }
}
