package io.oncefs.kafka;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * One partition of a topic. An offset without a record is a transaction marker or was compacted.
 */
final class FakeLog {
  final NavigableMap<Long, SinkRecord> records = new TreeMap<>();
  long start;
  long end;

  /** An old broker reports none, so the task must rely on its other checks. */
  Uuid topicId = Uuid.ZERO_UUID;

  /** The offset that the connector's consumer group has committed; null if there is none. */
  Long committed = 0L;

  void add(SinkRecord record) {
    records.put(record.kafkaOffset(), record);
    end = Math.max(end, record.kafkaOffset() + 1);
  }

  void expireBefore(long offset) {
    start = Math.max(start, offset);
    records.headMap(start).clear();
  }
}
