package io.oncefs.hadoop.spark;

import io.oncefs.client.InputPosition;
import io.oncefs.client.RecordInput;
import io.oncefs.client.RecordReader;
import io.oncefs.hadoop.BasicOnceFsFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.connector.read.streaming.Offset;
import org.apache.spark.sql.connector.read.streaming.ReadLimit;
import org.apache.spark.sql.connector.read.streaming.SupportsTriggerAvailableNow;
import org.apache.spark.util.SerializableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Divides an input into batches on the driver. A batch ends between two records in every file, so
 * the driver finds those places, and the executors read the records.
 */
final class RecordStream implements MicroBatchStream, SupportsTriggerAvailableNow {
  private final StreamOptions options;
  private final String checkpointLocation;
  private final JavaSparkContext spark;
  private final Configuration conf;
  private final Broadcast<SerializableConfiguration> sharedConf;

  /** A file system releases its client once nothing refers to it. */
  @SuppressWarnings({"UnusedVariable", "FieldCanBeLocal"})
  private final BasicOnceFsFileSystem fs;

  private final RecordInput input;

  /** It is at {@link #latest}. */
  private @Nullable RecordReader reader;

  private @Nullable StreamOffset latest;
  private boolean stopsAtEnd;

  RecordStream(StreamOptions options, String checkpointLocation) {
    SparkSession session = SparkSession.active();
    this.options = options;
    this.checkpointLocation = checkpointLocation;
    this.spark = JavaSparkContext.fromSparkContext(session.sparkContext());
    this.conf = session.sessionState().newHadoopConf();
    this.sharedConf = spark.broadcast(new SerializableConfiguration(conf));
    try {
      this.fs = options.fileSystem(conf);
      this.input = options.open(fs);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
    }
  }

  @Override
  public Offset initialOffset() {
    try {
      return InitialOffset.getOrCreate(checkpointLocation, conf, input);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
    }
  }

  /** The end is fixed when the first batch is planned, because only then is the start known. */
  @Override
  public void prepareForTriggerAvailableNow() {
    stopsAtEnd = true;
  }

  @Override
  public Offset latestOffset() {
    throw new UnsupportedOperationException("Spark calls latestOffset(Offset, ReadLimit) instead");
  }

  @Override
  public Offset latestOffset(Offset startOffset, ReadLimit limit) {
    StreamOffset start = (StreamOffset) startOffset;
    boolean limited = limit instanceof TriggerLimit;
    try {
      RecordReader current = readerAt(start);
      current.skip(
          limited ? options.maxBytesPerTrigger() : Long.MAX_VALUE,
          limited ? options.maxRecordsPerTrigger() : Long.MAX_VALUE);
      List<InputPosition> ended = current.takeEnded();
      List<InputPosition> files = current.positions();
      StreamOffset end =
          ended.isEmpty() && Set.copyOf(files).equals(Set.copyOf(start.files()))
              ? start
              : new StreamOffset(files, ended);
      requireSameFiles(start, end);
      latest = end;
      reader = current;
      return end;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
    }
  }

  /** Stands for the limits of the options. {@code Trigger.Once} passes another limit instead. */
  private record TriggerLimit() implements ReadLimit {}

  @Override
  public ReadLimit getDefaultReadLimit() {
    return new TriggerLimit();
  }

  private RecordReader readerAt(StreamOffset start) throws IOException {
    RecordReader current = reader;
    reader = null;
    if (current == null || !start.equals(latest)) {
      current = input.follow(start.files());
      if (stopsAtEnd) {
        current.stopAtEnd();
      }
    }
    return current;
  }

  /** After a failover every file has a new key, and would be read again from its start. */
  private void requireSameFiles(StreamOffset start, StreamOffset end) {
    Set<String> keys = end.ends().map(InputPosition::fileKey).collect(Collectors.toSet());
    if (!start.files().stream().map(InputPosition::fileKey).allMatch(keys::contains)) {
      throw new IllegalStateException(
          "the checkpoint is for the originals of the files in "
              + options.path()
              + "; a query cannot continue on a mirror");
    }
  }

  @Override
  public InputPartition[] planInputPartitions(Offset start, Offset end) {
    return RangePartition.plan(
        (StreamOffset) start,
        (StreamOffset) end,
        spark.defaultParallelism(),
        !options.failOnDataLoss());
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return new RangeReader.Factory(options, sharedConf);
  }

  @Override
  public Offset deserializeOffset(String json) {
    return StreamOffset.parse(json);
  }

  /** Spark's checkpoint is the only record of the position. */
  @Override
  public void commit(Offset end) {}

  /** The file system is shared, so it stays open. */
  @Override
  public void stop() {}

  @Override
  public String toString() {
    return "OnceFS[" + options.path() + "]";
  }
}
