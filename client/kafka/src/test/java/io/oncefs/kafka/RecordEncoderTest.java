package io.oncefs.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

class RecordEncoderTest {
  private static String encode(Format format, Schema schema, Object value) {
    SinkRecord record =
        new SinkRecord("t", 1, null, "k", schema, value, 7, 99L, TimestampType.CREATE_TIME);
    SinkRecord routed = record.newRecord("renamed", 0, null, "k", schema, value, 99L);
    return new String(new RecordEncoder(format).encode(routed), UTF_8);
  }

  @Test
  void jsonIsOneLineWithNumbersAndNullsAsTheyAre() {
    Schema schema =
        SchemaBuilder.struct()
            .field("text", Schema.STRING_SCHEMA)
            .field("price", Decimal.schema(2))
            .field("note", SchemaBuilder.string().optional().defaultValue("none"));
    Struct value = new Struct(schema).put("text", "ü\n\"").put("price", new BigDecimal("1.25"));
    assertEquals(
        "{\"text\":\"ü\\n\\\"\",\"price\":1.25,\"note\":null}\n",
        encode(Format.JSON, schema, value));
  }

  @Test
  void anEnvelopeNamesTheRecordsPlaceInKafka() {
    assertEquals(
        "{\"topic\":\"t\",\"partition\":1,\"offset\":7,\"timestamp\":99,\"key\":\"k\",\"value\":[1]}\n",
        encode(Format.ENVELOPE, null, List.of(1)));
  }

  @Test
  void rawValuesAreStoredUnchanged() {
    assertEquals("ü\"\n", encode(Format.RAW, null, "ü\""));
    assertEquals("\n", encode(Format.RAW, null, new byte[0]));
    ByteBuffer slice = ByteBuffer.wrap("xa\nx".getBytes(UTF_8), 1, 2);
    assertEquals("\0\0\0\2a\n", encode(Format.LENGTH_PREFIXED, null, slice));
    assertThrows(DataException.class, () -> encode(Format.RAW, null, Map.of()));
  }

  @Test
  void onlyAnEnvelopeKeepsATombstone() {
    assertTrue(encode(Format.ENVELOPE, null, null).endsWith("\"key\":\"k\",\"value\":null}\n"));
    for (Format each : List.of(Format.JSON, Format.RAW, Format.LENGTH_PREFIXED)) {
      assertEquals("", encode(each, null, null));
    }
  }
}
