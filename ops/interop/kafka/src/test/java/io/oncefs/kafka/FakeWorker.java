package io.oncefs.kafka;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Drives one task as a Connect worker does, one poll at a time. It never loses its partitions, so
 * two of them are each other's zombie.
 */
final class FakeWorker implements SinkTaskContext, AutoCloseable {
  private final OnceFsSinkTask task;
  private final Map<TopicPartition, NavigableMap<Long, SinkRecord>> logs;
  private final Map<TopicPartition, Long> positions = new HashMap<>();
  private final Map<TopicPartition, Long> seeks = new HashMap<>();
  private final List<SinkRecord> batch = new ArrayList<>();
  private ErrantRecordReporter reporter;

  FakeWorker(
      Map<String, String> settings,
      Map<TopicPartition, NavigableMap<Long, SinkRecord>> logs,
      long committedOffset,
      InstantSource clock) {
    this.logs = logs;
    logs.keySet().forEach(each -> positions.put(each, committedOffset));
    task = new OnceFsSinkTask(clock);
    task.initialize(this);
    task.start(settings);
    task.open(logs.keySet());
  }

  /** Delivers up to so many records of each partition, or the batch that failed before. */
  void poll(int max) {
    positions.putAll(seeks);
    seeks.clear();
    if (batch.isEmpty()) {
      logs.forEach(
          (partition, log) -> {
            if (positions.get(partition) > log.lastKey() + 1) {
              positions.put(partition, 0L);
            }
            for (SinkRecord each :
                log.tailMap(positions.get(partition)).values().stream().limit(max).toList()) {
              batch.add(each);
              positions.put(partition, each.kafkaOffset() + 1);
            }
          });
    }
    task.put(List.copyOf(batch));
    batch.clear();
  }

  /** Polls like a worker that retries. Returns whether all records are done. */
  boolean step(int max) {
    try {
      poll(max);
    } catch (RetriableException retried) {
      return false;
    }
    return seeks.isEmpty()
        && logs.keySet().stream().allMatch(each -> positions.get(each) > logs.get(each).lastKey());
  }

  void drain() {
    for (int polls = 0; !step(1_000); polls++) {
      assertTrue(polls < 20, "the task makes no progress");
    }
  }

  /** Returns the partitions whose positions the task would let the worker commit. */
  Set<TopicPartition> committable() {
    Map<TopicPartition, OffsetAndMetadata> consumed = new HashMap<>();
    positions.forEach(
        (partition, offset) -> consumed.put(partition, new OffsetAndMetadata(offset)));
    return task.preCommit(consumed).keySet();
  }

  @Override
  public void offset(TopicPartition partition, long offset) {
    seeks.put(partition, offset);
  }

  @Override
  public void offset(Map<TopicPartition, Long> offsets) {
    seeks.putAll(offsets);
  }

  void reportErrorsTo(ErrantRecordReporter deadLetterQueue) {
    reporter = deadLetterQueue;
  }

  @Override
  public ErrantRecordReporter errantRecordReporter() {
    return reporter;
  }

  @Override
  public void timeout(long millis) {}

  @Override
  public Set<TopicPartition> assignment() {
    return logs.keySet();
  }

  @Override
  public Map<String, String> configs() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void pause(TopicPartition... partitions) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void resume(TopicPartition... partitions) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void requestCommit() {
    throw new UnsupportedOperationException();
  }

  @Override
  public PluginMetrics pluginMetrics() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {
    task.close(logs.keySet());
    task.stop();
  }
}
