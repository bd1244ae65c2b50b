package io.oncefs.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.connect.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Asks Kafka about the offsets of one partition, without reading records. Used only on the task's
 * thread. A question that Kafka does not answer in time throws {@link RetriableException}.
 */
final class PartitionLog {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final WorkerConsumer worker;
  private final Consumer<?, ?> consumer;
  private final TopicPartition partition;

  PartitionLog(WorkerConsumer worker, TopicPartition partition) {
    this.worker = worker;
    this.consumer = worker.consumer();
    this.partition = partition;
  }

  /** Returns the id of the topic that the consumer reads, or null if Kafka has reported none. */
  @Nullable String topicId() {
    return worker.topicId(partition.topic());
  }

  /** Returns the lowest offset that has not expired. */
  long startOffset() {
    return only(ask(() -> consumer.beginningOffsets(List.of(partition), TIMEOUT)));
  }

  /** Returns the offset after the last one that the consumer may read. */
  long endOffset() {
    return only(ask(() -> consumer.endOffsets(List.of(partition), TIMEOUT)));
  }

  /** Returns the first record whose timestamp is at least this one, or null if there is none. */
  @Nullable OffsetAndTimestamp firstSince(long timestamp) {
    return ask(() -> consumer.offsetsForTimes(Map.of(partition, timestamp), TIMEOUT))
        .get(partition);
  }

  /** Returns the offset at which the consumer continues. */
  long position() {
    return ask(() -> consumer.position(partition, TIMEOUT));
  }

  /** Returns the position without waiting, or nothing while the consumer looks it up. */
  OptionalLong knownPosition() {
    return ask(() -> {
      try {
        return OptionalLong.of(consumer.position(partition, Duration.ZERO));
      } catch (TimeoutException unknown) {
        return OptionalLong.empty();
      }
    });
  }

  private long only(Map<TopicPartition, Long> offsets) {
    Long offset = offsets.get(partition);
    if (offset == null) {
      throw new RetriableException("Kafka did not report the offsets of " + partition);
    }
    return offset;
  }

  private <T> T ask(Supplier<T> question) {
    try {
      return question.get();
    } catch (WakeupException forTheWorker) {
      // The worker learns from this exception that it must pause or stop the task.
      consumer.wakeup();
      throw new RetriableException("the worker interrupted the task", forTheWorker);
    } catch (org.apache.kafka.common.errors.RetriableException failed) {
      throw new RetriableException(
          "cannot read the offsets of " + partition + ": " + failed.getMessage(), failed);
    }
  }
}
