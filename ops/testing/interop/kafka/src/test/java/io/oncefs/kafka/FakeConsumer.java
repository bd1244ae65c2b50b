package io.oncefs.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.connect.sink.SinkRecord;

/** A consumer of {@link FakeLog}s. */
final class FakeConsumer extends MockConsumer<byte[], byte[]> {
  final Map<TopicPartition, Long> positions = new HashMap<>();

  /** The value of {@code auto.offset.reset}. */
  String resetPolicy = "earliest";

  /** The exception that the next call to a broker throws; null if the call succeeds. */
  RuntimeException nextFailure;

  int wakeups;

  // The task finds these two by their types.
  final IsolationLevel isolation = IsolationLevel.READ_COMMITTED;
  final Metadata metadata =
      new Metadata(0, 0, 0, new LogContext(), new ClusterResourceListeners()) {
        @Override
        public Map<String, Uuid> topicIds() {
          Map<String, Uuid> ids = new HashMap<>();
          logs.forEach((partition, log) -> ids.put(partition.topic(), log.topicId));
          return ids;
        }
      };

  private final Map<TopicPartition, FakeLog> logs;

  FakeConsumer(Map<TopicPartition, FakeLog> logs) {
    super("none");
    this.logs = logs;
  }

  void reset(TopicPartition partition) {
    FakeLog log = logs.get(partition);
    if (resetPolicy.equals("none")) {
      throw new OffsetOutOfRangeException(Map.of(partition, positions.get(partition)));
    }
    positions.put(partition, resetPolicy.equals("earliest") ? log.start : log.end);
  }

  List<SinkRecord> fetch(TopicPartition partition, int max) {
    FakeLog log = logs.get(partition);
    if (positions.get(partition) < log.start || positions.get(partition) > log.end) {
      reset(partition);
    }
    List<SinkRecord> rest = new ArrayList<>(log.records.tailMap(positions.get(partition)).values());
    positions.put(partition, rest.size() > max ? rest.get(max - 1).kafkaOffset() + 1 : log.end);
    return rest.subList(0, Math.min(max, rest.size()));
  }

  @Override
  public synchronized long position(TopicPartition partition, Duration timeout) {
    return positions.get(partition);
  }

  @Override
  public Map<TopicPartition, Long> beginningOffsets(
      Collection<TopicPartition> partitions, Duration timeout) {
    return offsets(partitions, log -> log.start);
  }

  @Override
  public Map<TopicPartition, Long> endOffsets(
      Collection<TopicPartition> partitions, Duration timeout) {
    return offsets(partitions, log -> log.end);
  }

  @Override
  public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
      Map<TopicPartition, Long> timestamps, Duration timeout) {
    throwNextFailure();
    Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>();
    timestamps.forEach((partition, since) ->
        logs.get(partition).records.values().stream()
            .filter(each -> each.timestamp() != null && each.timestamp() >= since)
            .findFirst()
            .ifPresent(each ->
                found.put(
                    partition, new OffsetAndTimestamp(each.kafkaOffset(), each.timestamp()))));
    return found;
  }

  @Override
  public synchronized void wakeup() {
    wakeups++;
  }

  private Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, ToLongFunction<FakeLog> offset) {
    throwNextFailure();
    return partitions.stream()
        .collect(Collectors.toMap(each -> each, each -> offset.applyAsLong(logs.get(each))));
  }

  private void throwNextFailure() {
    RuntimeException failure = nextFailure;
    nextFailure = null;
    if (failure != null) {
      throw failure;
    }
  }
}
