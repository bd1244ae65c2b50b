package io.oncefs.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Converts records to the bytes that a {@link Format} stores. */
final class RecordEncoder {
  private static final byte[] NEWLINE = {'\n'};
  private static final byte[] NULL = "null".getBytes(UTF_8);

  private final Format format;
  private final JsonConverter json = new JsonConverter();

  RecordEncoder(Format format) {
    this.format = format;
    json.configure(
        Map.of(
            "schemas.enable", "false",
            "decimal.format", "NUMERIC",
            "replace.null.with.default", "false"),
        false);
  }

  /**
   * Returns the record's bytes. A tombstone has none, except in an envelope.
   *
   * @throws DataException if the format cannot represent the record
   */
  byte[] encode(SinkRecord record) {
    if (record.value() == null && format != Format.ENVELOPE) {
      return new byte[0];
    }
    return switch (format) {
      case JSON -> join(toJson(record.valueSchema(), record.value()), NEWLINE);
      case ENVELOPE -> envelope(record);
      case RAW -> join(toBytes(record.value()), NEWLINE);
      case LENGTH_PREFIXED -> {
        byte[] value = toBytes(record.value());
        yield join(ByteBuffer.allocate(Integer.BYTES).putInt(value.length).array(), value);
      }
    };
  }

  private byte[] envelope(SinkRecord record) {
    // Kafka's topic names need no escaping.
    String head =
        "{\"topic\":\""
            + record.originalTopic()
            + "\",\"partition\":"
            + record.originalKafkaPartition()
            + ",\"offset\":"
            + record.originalKafkaOffset()
            + ",\"timestamp\":"
            + record.timestamp()
            + ",\"key\":";
    return join(
        head.getBytes(UTF_8),
        toJson(record.keySchema(), record.key()),
        ",\"value\":".getBytes(UTF_8),
        toJson(record.valueSchema(), record.value()),
        "}\n".getBytes(UTF_8));
  }

  private byte[] toJson(@Nullable Schema schema, @Nullable Object value) {
    if (value == null) {
      return NULL;
    }
    return json.fromConnectData("", schema, value instanceof ByteBuffer ? toBytes(value) : value);
  }

  private byte[] toBytes(Object value) {
    if (value instanceof byte[] bytes) {
      return bytes;
    } else if (value instanceof String text) {
      return text.getBytes(UTF_8);
    } else if (value instanceof ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.duplicate().get(bytes);
      return bytes;
    }
    throw new DataException(
        "format "
            + format.setting()
            + " needs strings or bytes, but the value is a "
            + value.getClass().getSimpleName()
            + "; set value.converter to ByteArrayConverter, or use format json");
  }

  private static byte[] join(byte[]... parts) {
    int length = 0;
    for (byte[] each : parts) {
      length += each.length;
    }
    ByteBuffer joined = ByteBuffer.allocate(length);
    for (byte[] each : parts) {
      joined.put(each);
    }
    return joined.array();
  }
}
