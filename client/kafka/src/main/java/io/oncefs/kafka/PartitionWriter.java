package io.oncefs.kafka;

import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one Kafka partition to its directory, and skips the records that the files already have.
 *
 * <p>A batch passes through {@link #write}, {@link #sync} and {@link #complete}. If any partition
 * of the task fails before the last step, all are {@linkplain #release released}.
 */
final class PartitionWriter {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionWriter.class);

  private final OnceFs client;
  private final SinkTaskContext context;
  private final RecordEncoder encoder;
  private final TopicPartition partition;
  private final PartitionDirectory directory;
  private final PartitionCursor cursor;
  private final long rollBytes;
  private final long rollMillis;

  private @Nullable Segment segment;

  PartitionWriter(
      OnceFs client,
      SinkConfig config,
      SinkTaskContext context,
      RecordEncoder encoder,
      TopicPartition partition,
      PartitionLog log) {
    this.client = client;
    this.context = context;
    this.encoder = encoder;
    this.partition = partition;
    this.directory = new PartitionDirectory(client, config, partition);
    this.cursor = new PartitionCursor(context, partition, log, directory, config.skipsExpired());
    this.rollBytes = config.rollBytes();
    this.rollMillis = config.rollMillis();
  }

  /** Sends this partition's records of a batch, or drops them if the consumer has to seek. */
  void write(List<SinkRecord> records, long nowMillis) throws OnceFsException {
    Segment current = segment();
    if (cursor.admit(records, current, nowMillis)) {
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
  void sync() throws OnceFsException {
    Objects.requireNonNull(segment).sync();
  }

  /** Ends a batch that succeeded in all partitions of the task. */
  void complete() {
    cursor.complete();
  }

  /** Returns whether everything before the consumer's position is stored or was left out. */
  boolean isCommittable() {
    return cursor.isCommittable();
  }

  /** Releases the open file without waiting. The next batch reads the state of the files again. */
  void release() {
    if (segment != null) {
      segment.abort();
      segment = null;
    }
    cursor.reset();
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
      // If the task fails now, skipping this record must not skip the ones before it.
      if (context.errantRecordReporter() == null) {
        current.sync();
      }
      reject(record, invalid);
      return;
    }
    if (bytes.length > 0) {
      current.append(record.originalKafkaOffset(), bytes, nowMillis);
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
    current.sync();
    client.finish(current.file().path());
    LOG.info("finished {}", current.file().path());
    current.abort();
    segment = null;
    Segment next = segment();
    if (next.nextOffset() < current.nextOffset()) {
      throw new NotFound("the last file of " + directory.path() + " was removed");
    }
    return next;
  }

  private Segment segment() throws OnceFsException {
    if (segment == null) {
      segment = directory.openLast();
    }
    return segment;
  }
}
