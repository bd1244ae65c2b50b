package io.oncefs.hadoop.spark;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRange;
import io.oncefs.client.InputRecord;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.RecordReader;
import io.oncefs.hadoop.BasicOnceFsFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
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

  /** How many files are read at a time. Each may hold a buffer. */
  private static final int OPEN_FILES_MAX = 16;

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

  /** A file system releases its client once nothing refers to it. */
  @SuppressWarnings({"UnusedVariable", "FieldCanBeLocal"})
  private final BasicOnceFsFileSystem fs;

  private final RecordReader reader;

  /** The files that have not been assigned to the reader yet. */
  private final Iterator<List<RangePartition.Range>> waiting;

  /** The unread ranges of the open files, by file key. The reader has the first range of each. */
  private final Map<String, Deque<InputRange>> open = new HashMap<>();

  private Iterator<InputRecord> polled = Collections.emptyIterator();
  private @Nullable InputRecord current;
  private String path = "";
  private UTF8String encodedPath = UTF8String.fromString("");

  private RangeReader(StreamOptions options, BasicOnceFsFileSystem fs, RangePartition partition)
      throws IOException {
    this.fs = fs;
    this.reader = options.open(fs).reader();
    this.waiting = partition.files().iterator();
  }

  @Override
  public boolean next() throws IOException {
    while (!polled.hasNext() && (waiting.hasNext() || !open.isEmpty())) {
      openFiles();
      try {
        polled = reader.poll(Duration.ZERO).iterator();
      } catch (OnceFsException failed) {
        throw new IOException(StreamOptions.explain(failed), failed);
      }
      reader.takeEnded().forEach(this::onEnded);
    }
    current = polled.hasNext() ? polled.next() : null;
    return current != null;
  }

  private void openFiles() {
    while (waiting.hasNext() && open.size() < OPEN_FILES_MAX) {
      Deque<InputRange> ranges = new ArrayDeque<>();
      waiting.next().forEach(each -> ranges.add(each.parse()));
      assignFirst(ranges);
    }
  }

  private void assignFirst(Deque<InputRange> ranges) {
    reader.assign(ranges.element());
    open.put(ranges.element().from().fileKey(), ranges);
  }

  /** A range ends early only if the options exclude its file, or allow skipping its bytes. */
  private void onEnded(InputPosition reached) {
    Deque<InputRange> ranges = Objects.requireNonNull(open.remove(reached.fileKey()));
    InputRange planned = ranges.remove();
    if (reached.offset() < planned.to().offset()) {
      LOG.warn(
          "skipping the bytes of {} from offset {} to {}: the file was excluded or changed after"
              + " the batch was planned",
          planned.path(),
          Math.max(reached.offset(), planned.from().offset()),
          planned.to().offset());
    }
    if (!ranges.isEmpty()) {
      assignFirst(ranges);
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
