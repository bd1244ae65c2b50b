package io.oncefs.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * The offset and timestamp of a recently stored record, kept as an attribute of the partition's
 * directory. If Kafka has another record at that offset, the topic was recreated, and resuming by
 * offset would skip records that were never stored.
 */
record ProbeRecord(long offset, long timestamp) {
  static final String ATTRIBUTE = "kafka.probe";

  private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) (-?\\d{1,18})");

  static ProbeRecord of(SinkRecord record) {
    return new ProbeRecord(
        record.originalKafkaOffset(), Objects.requireNonNullElse(record.timestamp(), -1L));
  }

  /** Returns null if the attributes hold no probe. */
  static @Nullable ProbeRecord from(Map<String, byte[]> attributes) {
    Matcher text = TEXT.matcher(new String(attributes.getOrDefault(ATTRIBUTE, new byte[0]), UTF_8));
    return text.matches()
        ? new ProbeRecord(Long.parseLong(text.group(1)), Long.parseLong(text.group(2)))
        : null;
  }

  byte[] encode() {
    return (offset + " " + timestamp).getBytes(UTF_8);
  }

  /**
   * Returns whether the first record after a seek to the probe shows that the topic is another one.
   * A later offset does not, because Kafka may have compacted or expired the probe.
   */
  boolean isContradictedBy(SinkRecord first) {
    ProbeRecord found = of(first);
    return found.offset < offset || (found.offset == offset && found.timestamp != timestamp);
  }
}
