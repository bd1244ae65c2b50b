package io.oncefs.kafka;

import java.lang.reflect.Field;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/**
 * The consumer that feeds a task. The Connect API gives a task neither the offsets and the id of a
 * topic nor the worker's address, credentials and settings, so they are found by reflection.
 */
record WorkerConsumer(Consumer<?, ?> consumer, IsolationLevel isolation, Metadata metadata) {
  static WorkerConsumer of(SinkTaskContext context) {
    Consumer<?, ?> consumer = require(context, Consumer.class);
    // Since Kafka 3.7, the consumer has a delegate for each protocol of groups.
    Consumer<?, ?> delegate = find(consumer, Consumer.class);
    Object inner = delegate == null ? consumer : delegate;
    return new WorkerConsumer(
        consumer, require(inner, IsolationLevel.class), require(inner, Metadata.class));
  }

  /**
   * The consumer fetches by this id, so it changes before any record of a recreated topic arrives.
   */
  @Nullable String topicId(String topic) {
    Uuid id = metadata.topicIds().get(topic);
    return id == null || id.equals(Uuid.ZERO_UUID) ? null : id.toString();
  }

  private static <T> T require(Object owner, Class<T> type) {
    T found = find(owner, type);
    if (found == null) {
      throw new ConnectException(
          "this Connect runtime is not supported, because "
              + owner.getClass().getName()
              + " gives no access to the task's "
              + type.getSimpleName()
              + "; use the worker of Apache Kafka");
    }
    return found;
  }

  private static <T> @Nullable T find(Object owner, Class<T> wanted) {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field each : type.getDeclaredFields()) {
        if (wanted.isAssignableFrom(each.getType()) && each.trySetAccessible()) {
          try {
            return wanted.cast(each.get(owner));
          } catch (IllegalAccessException refused) {
            throw new ConnectException("cannot read " + each, refused);
          }
        }
      }
    }
    return null;
  }
}
