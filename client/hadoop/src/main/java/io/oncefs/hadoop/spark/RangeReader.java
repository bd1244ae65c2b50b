package io.oncefs.hadoop.spark;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRecord;
import io.oncefs.client.RecordReader;
import io.oncefs.hadoop.BasicOnceFsFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.util.SerializableConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the ranges of one task on an executor. */
final class RangeReader implements PartitionReader<InternalRow> {
  private static final Logger LOG = LoggerFactory.getLogger(RangeReader.class);

  /** Is sent to the executors. */
  record Factory(StreamOptions options, Broadcast<SerializableConfiguration> conf)
      implements PartitionReaderFactory {
    @Override
    public PartitionReader<InternalRow> createReader(InputPartition partition) {
      try {
        return new RangeReader(
            options, options.fileSystem(conf.value().value()), (RangePartition) partition);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  private final StreamOptions options;

  /** A file system releases its client once nothing refers to it. */
  @SuppressWarnings({"UnusedVariable", "FieldCanBeLocal"})
  private final BasicOnceFsFileSystem fs;

  private final RecordReader reader;

  /** The end offsets that have not been reached, by file key. */
  private final Map<String, Long> remaining = new HashMap<>();

  private Iterator<InputRecord> polled = Collections.emptyIterator();
  private @Nullable InputRecord current;
  private String path = "";
  private UTF8String encodedPath = UTF8String.fromString("");

  private RangeReader(StreamOptions options, BasicOnceFsFileSystem fs, RangePartition partition)
      throws IOException {
    this.options = options;
    this.fs = fs;
    this.reader = options.open(fs).reader();
    for (RangePartition.Range each : partition.ranges()) {
      InputPosition from = InputPosition.parse(each.from());
      reader.assign(from, each.endOffset());
      remaining.put(from.fileKey(), each.endOffset());
    }
  }

  @Override
  public boolean next() throws IOException {
    while (!polled.hasNext() && !remaining.isEmpty()) {
      List<InputRecord> records = reader.poll(Duration.ZERO);
      List<InputPosition> ended = reader.takeEnded();
      polled = records.iterator();
      // After an empty poll, whatever has not ended is shorter than it was.
      for (InputPosition each : records.isEmpty() && ended.isEmpty() ? reader.positions() : ended) {
        checkEnd(each);
      }
    }
    current = polled.hasNext() ? polled.next() : null;
    return current != null;
  }

  private void checkEnd(InputPosition reached) throws IOException {
    long planned = Objects.requireNonNull(remaining.remove(reached.fileKey()));
    if (reached.offset() < planned) {
      String loss =
          "the records of '"
              + reached.name()
              + "' in "
              + options.path()
              + " end at offset "
              + reached.offset()
              + " instead of "
              + planned
              + "; the file was truncated or removed after the batch was planned";
      if (options.failOnDataLoss()) {
        throw new IOException(loss);
      }
      LOG.warn("{}", loss);
    }
  }

  @Override
  public InternalRow get() {
    InputRecord record = Objects.requireNonNull(current);
    if (!record.path().equals(path)) {
      path = record.path();
      encodedPath = UTF8String.fromString(path);
    }
    return new GenericInternalRow(new Object[] {encodedPath, record.offset(), record.value()});
  }

  /** The file system is shared, so it stays open. */
  @Override
  public void close() {}
}
