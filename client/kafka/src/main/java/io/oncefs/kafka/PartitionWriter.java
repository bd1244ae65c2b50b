package io.oncefs.kafka;

import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one Kafka partition to its directory, and keeps the consumer in step with the files.
 *
 * <p>The files decide where to resume, and the consumer's committed offsets do not. Records are
 * appended only while the consumer is known to be at or before the end of the files, and those that
 * the files already have are skipped.
 *
 * <p>A batch passes through {@link #write}, {@link #sync} and {@link #complete}. If any partition
 * of the task fails before the last step, the worker delivers the batch again.
 */
final class PartitionWriter {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionWriter.class);

  private static final long PROBE_INTERVAL_MILLIS = 60_000;

  /** What is known about the position of the consumer. */
  private enum Phase {
    /** Nothing. */
    UNKNOWN,
    /** It was sent to the probe, and has delivered no record yet. */
    AT_PROBE,
    /** It was sent to the end of the files, and has delivered no record yet. */
    AT_END,
    /** It continues where the last batch ended. */
    FOLLOWING
  }

  /**
   * @param offset the lowest offset that the consumer may deliver next
   * @param seek whether the consumer has yet to be sent there
   * @param expected the record at that offset, if it is the probe
   */
  private record Position(Phase phase, long offset, boolean seek, @Nullable ProbeRecord expected) {
    static final Position UNKNOWN = new Position(Phase.UNKNOWN, 0, false, null);

    static Position seekTo(ProbeRecord probe) {
      return new Position(Phase.AT_PROBE, probe.offset(), true, probe);
    }

    static Position seekTo(long end) {
      return new Position(Phase.AT_END, end, true, null);
    }

    static Position following(long offset) {
      return new Position(Phase.FOLLOWING, offset, false, null);
    }
  }

  private final OnceFs client;
  private final SinkTaskContext context;
  private final RecordEncoder encoder;
  private final TopicPartition partition;
  private final PartitionDirectory directory;
  private final long rollBytes;
  private final long rollMillis;

  private Position position = Position.UNKNOWN;
  private Position afterBatch = Position.UNKNOWN;
  private @Nullable Segment segment;
  private long durableOffset;
  private @Nullable SinkRecord lastAppended;
  private long probeDueMillis = Long.MIN_VALUE;

  PartitionWriter(
      OnceFs client,
      SinkConfig config,
      SinkTaskContext context,
      RecordEncoder encoder,
      TopicPartition partition) {
    this.client = client;
    this.context = context;
    this.encoder = encoder;
    this.partition = partition;
    this.directory = new PartitionDirectory(client, config, partition);
    this.rollBytes = config.rollBytes();
    this.rollMillis = config.rollMillis();
  }

  /** Sends this partition's records of a batch, or drops them if the consumer has to seek. */
  void write(List<SinkRecord> records, long nowMillis) throws OnceFsException {
    Segment current = segment();
    long resume = directory.resumeOffset(current);
    afterBatch = plan(records, resume);
    if (resume < 0 && !records.isEmpty()) {
      directory.saveStartOffset(records.get(0).originalKafkaOffset());
    }
    if (!afterBatch.seek()) {
      for (SinkRecord each : records) {
        if (each.originalKafkaOffset() >= current.nextOffset()) {
          append(current, each, nowMillis);
          current = rollIfDue(current, nowMillis);
        }
      }
    }
    rollIfDue(current, nowMillis).send();
  }

  /** Waits until the records of the batch are durable. */
  void sync(long nowMillis) throws OnceFsException {
    Segment current = Objects.requireNonNull(segment);
    current.sync();
    durableOffset = current.nextOffset();
    if (lastAppended != null && nowMillis >= probeDueMillis) {
      directory.saveProbe(ProbeRecord.of(lastAppended));
      lastAppended = null;
      probeDueMillis = nowMillis + PROBE_INTERVAL_MILLIS;
    }
  }

  /** Ends a batch that the worker will not deliver again. Only then is it safe to seek. */
  void complete() {
    position = afterBatch;
    if (position.seek()) {
      context.offset(partition, position.offset());
    }
  }

  /** Returns whether everything before the consumer's position is stored or was left out. */
  boolean isCommittable() {
    return !position.seek()
        && (position.phase() == Phase.AT_END || position.phase() == Phase.FOLLOWING);
  }

  /** Releases the open file without waiting. The next batch reads the state of the files again. */
  void release() {
    if (segment != null) {
      segment.abort();
      segment = null;
    }
    lastAppended = null;
  }

  /**
   * Returns the consumer's position after these records, given where the files end, if anywhere.
   */
  private Position plan(List<SinkRecord> records, long end) {
    SinkRecord first = records.isEmpty() ? null : records.get(0);
    boolean wentBack = first != null && first.originalKafkaOffset() < position.offset();
    Phase phase = position.phase();
    if (end >= 0 && (phase == Phase.UNKNOWN || (phase == Phase.FOLLOWING && wentBack))) {
      ProbeRecord probe = directory.probe();
      return probe == null ? Position.seekTo(end) : Position.seekTo(probe);
    }
    if (first == null) {
      return phase == Phase.UNKNOWN
          ? Position.following(0)
          : new Position(phase, position.offset(), false, position.expected());
    }
    if (end >= 0 && phase != Phase.FOLLOWING) {
      ProbeRecord expected = position.expected();
      if (wentBack || (expected != null && expected.isContradictedBy(first))) {
        throw new ConnectException(
            partition
                + " no longer has the records that "
                + directory.path()
                + " holds: the topic was recreated or truncated. Move that directory away and reset"
                + " the connector's offsets, or use another directory.");
      }
      if (phase == Phase.AT_PROBE) {
        return Position.seekTo(end);
      }
    }
    return Position.following(records.get(records.size() - 1).originalKafkaOffset() + 1);
  }

  private void append(Segment current, SinkRecord record, long nowMillis) throws OnceFsException {
    byte[] bytes;
    try {
      bytes = encoder.encode(record);
      if (bytes.length > current.recordBytesMax()) {
        throw new DataException(
            "it has " + bytes.length + " bytes, but the limit is " + current.recordBytesMax());
      }
    } catch (DataException invalid) {
      reject(record, invalid);
      return;
    }
    if (bytes.length > 0) {
      current.append(record.originalKafkaOffset(), bytes, nowMillis);
      lastAppended = record;
    }
  }

  private void reject(SinkRecord record, DataException cause) {
    DataException failure =
        new DataException(
            "cannot write offset "
                + record.originalKafkaOffset()
                + " of "
                + partition
                + ": "
                + cause.getMessage(),
            cause);
    ErrantRecordReporter reporter = context.errantRecordReporter();
    if (reporter == null) {
      throw failure;
    }
    // Once a later record is stored, this one is never delivered again.
    try {
      reporter.report(record, failure).get();
    } catch (ExecutionException failed) {
      failure.addSuppressed(failed.getCause());
      throw failure;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw failure;
    }
  }

  private Segment rollIfDue(Segment current, long nowMillis) throws OnceFsException {
    if (!current.hasReached(rollBytes, rollMillis, nowMillis)) {
      return current;
    }
    sync(nowMillis);
    client.finish(current.file().path());
    LOG.info("finished {}", current.file().path());
    current.abort();
    segment = null;
    return segment();
  }

  private Segment segment() throws OnceFsException {
    if (segment != null) {
      return segment;
    }
    Segment opened = directory.openLast();
    boolean lost = opened.nextOffset() < durableOffset;
    durableOffset = opened.nextOffset();
    if (lost) {
      opened.abort();
      position = Position.UNKNOWN;
      probeDueMillis = Long.MIN_VALUE;
      throw new NotFound("the last file of " + directory.path() + " was removed");
    }
    segment = opened;
    return opened;
  }
}
