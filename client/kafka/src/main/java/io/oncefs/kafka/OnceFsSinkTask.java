package io.oncefs.kafka;

import io.oncefs.client.AppenderStopped;
import io.oncefs.client.DeadlineExceeded;
import io.oncefs.client.FileFinished;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.client.WriterFenced;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;

/**
 * Writes the partitions that are assigned to one task. {@link #put} returns only when its records
 * are durable, so the task holds nothing that a rebalance or a crash could lose.
 */
public final class OnceFsSinkTask extends SinkTask {
  /** How often the worker calls {@link #put} on idle topics, so that files roll on time. */
  private static final long IDLE_POLL_MILLIS = 1_000;

  private final InstantSource clock;
  private final Map<TopicPartition, PartitionWriter> writers = new LinkedHashMap<>();
  private @Nullable Started started;

  private record Started(
      SinkConfig config, OnceFs client, RecordEncoder encoder, WorkerConsumer consumer) {}

  private interface Step {
    void run(TopicPartition partition, PartitionWriter writer) throws OnceFsException;
  }

  /** Called by the Connect worker. */
  public OnceFsSinkTask() {
    this(InstantSource.system());
  }

  OnceFsSinkTask(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  public String version() {
    return OnceFsSinkConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> settings) {
    SinkConfig config = new SinkConfig(settings);
    WorkerConsumer consumer = WorkerConsumer.of(context);
    if (consumer.isolation() != IsolationLevel.READ_COMMITTED && !config.namesIsolation()) {
      throw new ConnectException(
          "the consumer would copy the records of aborted transactions; set "
              + SinkConfig.ISOLATION
              + "=read_committed in the connector, or read_uncommitted if you want them");
    }
    started = new Started(config, config.connect(), new RecordEncoder(config.format()), consumer);
    context.timeout(IDLE_POLL_MILLIS);
  }

  /** Leaves opening the files to {@link #put}, because the worker retries only that method. */
  @Override
  public void open(Collection<TopicPartition> partitions) {
    close(partitions);
    Started task = Objects.requireNonNull(started);
    for (TopicPartition each : partitions) {
      PartitionLog log = new PartitionLog(task.consumer(), each);
      writers.put(
          each,
          new PartitionWriter(task.client(), task.config(), context, task.encoder(), each, log));
    }
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    // A transform may change the topic, but offsets are unique only in the original one.
    Map<TopicPartition, List<SinkRecord>> batches = new HashMap<>();
    for (SinkRecord each : records) {
      batches
          .computeIfAbsent(
              new TopicPartition(each.originalTopic(), each.originalKafkaPartition()),
              partition -> new ArrayList<>())
          .add(each);
    }
    long now = clock.millis();
    forEachWriter(
        (partition, writer) -> writer.write(batches.getOrDefault(partition, List.of()), now));
    forEachWriter((partition, writer) -> writer.sync());
    writers.values().forEach(PartitionWriter::complete);
    context.timeout(IDLE_POLL_MILLIS);
  }

  private void forEachWriter(Step step) {
    writers.forEach((partition, writer) -> {
      try {
        step.run(partition, writer);
      } catch (OnceFsException failed) {
        String message = "cannot write " + partition + " to OnceFS: " + failed.getMessage();
        throw abandonBatch(
            isTransient(failed)
                ? new RetriableException(message, failed)
                : new ConnectException(message, failed));
      } catch (RuntimeException failed) {
        throw abandonBatch(failed);
      }
    });
  }

  /** The worker may deliver only a part of the batch again, so every partition has to seek. */
  private RuntimeException abandonBatch(RuntimeException failure) {
    writers.values().forEach(PartitionWriter::release);
    context.timeout(Objects.requireNonNull(started).config().retryBackoffMillis());
    return failure;
  }

  /**
   * A fenced task retries too, because it may be the owner and the other task a zombie. A zombie
   * loses its partitions while it waits.
   */
  private static boolean isTransient(OnceFsException failure) {
    if (failure instanceof AppenderStopped && failure.getCause() instanceof OnceFsException cause) {
      return isTransient(cause);
    }
    return failure.isRetriable()
        || failure instanceof OutcomeUnknown
        || failure instanceof DeadlineExceeded
        || failure instanceof WriterFenced
        || failure instanceof FileFinished
        || failure instanceof NotFound;
  }

  /** The committed offsets only show the lag, and where to start if a partition has no files. */
  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> consumed) {
    Map<TopicPartition, OffsetAndMetadata> stored = new HashMap<>(consumed);
    stored
        .keySet()
        .removeIf(each -> writers.get(each) == null || !writers.get(each).isCommittable());
    return stored;
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    for (TopicPartition each : partitions) {
      PartitionWriter writer = writers.remove(each);
      if (writer != null) {
        writer.release();
      }
    }
  }

  @Override
  public void stop() {
    if (started != null) {
      started.client().close();
    }
  }
}
