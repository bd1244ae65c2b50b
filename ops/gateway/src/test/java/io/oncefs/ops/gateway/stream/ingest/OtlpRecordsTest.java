package io.oncefs.ops.gateway.stream.ingest;

import static io.oncefs.ops.gateway.stream.ingest.Bodies.convert;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.lines;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.pick;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.refusal;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.oncefs.ops.gateway.stream.StreamError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Builds random requests in both encodings, together with the lines that they must give. */
class OtlpRecordsTest {
  private static final JsonMapper JACKSON =
      new JsonMapper(
          JsonFactory.builder()
              .streamWriteConstraints(
                  StreamWriteConstraints.builder().maxNestingDepth(1_000).build())
              .build());
  private static final String PROTOBUF = "application/x-protobuf";
  private static final String JSON = "application/json";

  /** A message in both encodings. */
  private static final class Message {
    final ByteArrayOutputStream binary = new ByteArrayOutputStream();
    final Map<String, Object> json = new LinkedHashMap<>();

    Message add(int number, String name, Field.Builder field, Object value) {
      binary.writeBytes(
          UnknownFieldSet.newBuilder().addField(number, field.build()).build().toByteArray());
      json.put(name, value);
      return this;
    }

    Message add(int number, String name, byte[] bytes, Object value) {
      return add(
          number, name, Field.newBuilder().addLengthDelimited(ByteString.copyFrom(bytes)), value);
    }

    Message add(int number, String name, String text) {
      return add(number, name, text.getBytes(UTF_8), text);
    }

    Message add(int number, String name, Message child) {
      return add(number, name, child.binary.toByteArray(), child.json);
    }

    Message add(int number, String name, List<Message> children) {
      children.forEach(each -> add(number, name, each));
      json.put(name, children.stream().map(each -> each.json).toList());
      return this;
    }

    byte[] encode(String type) {
      return type.equals(JSON) ? JACKSON.writeValueAsBytes(json) : binary.toByteArray();
    }
  }

  /** Fills an AnyValue, and returns what it means. */
  private static Object fill(Message any, Random random, int depth) {
    long number = random.nextLong();
    String text = text(random, random.nextInt(random.nextInt(50) == 0 ? 4_000 : 9));
    return switch (random.nextInt(depth > 2 ? 6 : 8)) {
      case 0 -> {
        any.add(1, "stringValue", text);
        yield text;
      }
      case 1 -> {
        any.add(2, "boolValue", Field.newBuilder().addVarint(number > 0 ? 1 : 0), number > 0);
        yield number > 0;
      }
      case 2 -> {
        any.add(
            3,
            "intValue",
            Field.newBuilder().addVarint(number),
            random.nextBoolean() ? number : "" + number);
        yield number;
      }
      case 3 -> {
        double real = Double.parseDouble(pick(random, "0", "-1.5", "1e300", "NaN", "-Infinity"));
        any.add(
            4, "doubleValue", Field.newBuilder().addFixed64(Double.doubleToLongBits(real)), real);
        yield real;
      }
      case 4 -> {
        byte[] bytes = text.getBytes(UTF_8);
        any.add(7, "bytesValue", bytes, bytes);
        yield bytes;
      }
      case 5 -> null;
      case 6 -> {
        List<Message> elements = messages(random);
        List<Object> values = elements.stream().map(each -> fill(each, random, depth + 1)).toList();
        any.add(5, "arrayValue", new Message().add(1, "values", elements));
        yield values;
      }
      default -> {
        Message list = new Message();
        Object values = pairs(list, 1, "values", random, depth + 1);
        any.add(6, "kvlistValue", list);
        yield values;
      }
    };
  }

  private static List<Message> messages(Random random) {
    return Stream.generate(Message::new).limit(random.nextInt(100) % 4).toList();
  }

  private static Map<String, Object> pairs(
      Message owner, int number, String name, Random random, int depth) {
    Map<String, Object> values = new HashMap<>();
    List<Message> pairs = messages(random);
    for (Message pair : pairs) {
      Message any = new Message();
      String key = values.size() + text(random, 3);
      values.put(key, fill(any, random, depth));
      pair.add(2, "value", any).add(1, "key", key);
    }
    owner.add(number, name, pairs);
    return values;
  }

  private static JsonNode fillRecord(Message record, Map<String, Object> shared, Random random) {
    Map<String, Object> line = new HashMap<>(shared);
    line.put("attributes", pairs(record, 6, "attributes", random, 0));
    line.values().removeIf(Map.of()::equals);
    Message body = new Message();
    line.put("body", fill(body, random, 0));
    record.add(5, "body", body).add(3, "severityText", "");
    if (random.nextBoolean()) {
      record
          .add(
              11,
              "observedTimeUnixNano",
              Field.newBuilder().addFixed64(1_500_000_000),
              "1500000000")
          .add(
              2,
              "severityNumber",
              Field.newBuilder().addVarint(10),
              random.nextBoolean() ? 10 : "SEVERITY_NUMBER_INFO2")
          .add(10, "spanId", HexFormat.of().parseHex("00ff00ff00ff00ff"), "00FF00FF00FF00FF");
      String time = "1970-01-01T00:00:01.500000000Z";
      line.putAll(
          Map.of(
              "time",
              time,
              "observed_time",
              time,
              "severity_number",
              10,
              "span_id",
              "00ff00ff00ff00ff"));
    }
    return JACKSON.readTree(JACKSON.writeValueAsString(line));
  }

  /** The resource and the scope follow their records, which both encodings allow. */
  private static Message randomRequest(Random random, List<JsonNode> expected) {
    List<Message> resources = messages(random);
    for (Message resourceLogs : resources) {
      Message resource = new Message();
      Object attributes = pairs(resource, 1, "attributes", random, 0);
      List<Message> scopes = messages(random);
      for (Message scopeLogs : scopes) {
        String name = text(random, 4);
        Message scope = new Message().add(1, "name", name);
        Map<String, Object> shared =
            Map.of(
                "resource",
                attributes,
                "scope_name",
                name,
                "scope_attributes",
                pairs(scope, 3, "attributes", random, 0));
        List<Message> records = messages(random);
        records.forEach(each -> expected.add(fillRecord(each, shared, random)));
        scopeLogs.add(2, "logRecords", records).add(1, "scope", scope);
      }
      resourceLogs.add(2, "scopeLogs", scopes).add(1, "resource", resource);
    }
    return new Message().add(1, "resourceLogs", resources);
  }

  private static Message request(Message resource, List<Message> records) {
    return new Message()
        .add(
            1,
            "resourceLogs",
            List.of(
                new Message()
                    .add(1, "resource", resource)
                    .add(2, "scopeLogs", List.of(new Message().add(2, "logRecords", records)))));
  }

  @Test
  void bothEncodingsGiveTheLinesOfTheModel() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      List<JsonNode> expected = new ArrayList<>();
      Message request = randomRequest(new Random(seed), expected);
      for (List<String> lines :
          List.of(
              lines(request.encode(PROTOBUF), PROTOBUF),
              lines(request.encode(JSON), JSON),
              lines(
                  JACKSON.writerWithDefaultPrettyPrinter().writeValueAsString(request.json),
                  JSON))) {
        assertEquals(expected, lines.stream().map(JACKSON::readTree).toList(), "seed " + seed);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PROTOBUF, JSON})
  void aDamagedRequestIsRefusedOrGivesValidJson(String type) throws IOException {
    for (int seed = 0; seed < 1_000; seed++) {
      Random random = new Random(seed);
      byte[] body = randomRequest(random, new ArrayList<>()).encode(type);
      if (body.length > 0) {
        body[random.nextInt(body.length)] ^= (byte) (1 << random.nextInt(8));
      }
      try {
        for (String line : lines(body, type)) {
          assertFalse(JACKSON.readTree(line).isMissingNode(), "seed " + seed);
        }
      } catch (StreamError refused) {
        assertEquals(400, refused.status(), "seed " + seed);
      }
    }
  }

  @Test
  void otherMessagesAreRefusedAndNotDropped() {
    // A span begins with its trace id, and a metric with its name.
    assertEquals(
        400,
        refusal(
            request(new Message(), List.of(new Message().add(1, "name", "requests")))
                .encode(PROTOBUF),
            PROTOBUF,
            null));
    assertEquals(400, refusal(new Message().add(2, "other", "x").encode(PROTOBUF), PROTOBUF, null));
    for (String body :
        List.of(
            "{\"resourceSpans\":[]}",
            "{\"resourceMetrics\":[]}",
            "{\"resourceLogs\":[1]}",
            "{\"resourceLogs\":[{\"scope_logs\":[]}]}")) {
      assertEquals(400, refusal(body.getBytes(UTF_8), JSON, null), body);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PROTOBUF, JSON})
  void deepValuesAndLinesThatMultiplyAreRefused(String type) {
    Message deep = new Message();
    for (int i = 0; i <= 100; i++) {
      deep = new Message().add(5, "arrayValue", new Message().add(1, "values", List.of(deep)));
    }
    assertEquals(
        400,
        refusal(
            request(new Message(), List.of(new Message().add(5, "body", deep))).encode(type),
            type,
            null));
    Message resource =
        new Message()
            .add(1, "attributes", List.of(new Message().add(1, "key", "k".repeat(200_000))));
    assertEquals(
        413,
        refusal(
            request(resource, Collections.nCopies(2_000, new Message())).encode(type), type, null));
  }

  private static Message withBody(Message any) {
    return new Message().add(5, "body", any);
  }

  private static Message pair(String key, String value) {
    return new Message()
        .add(1, "key", key)
        .add(2, "value", new Message().add(1, "stringValue", value));
  }

  @ParameterizedTest
  @ValueSource(strings = {PROTOBUF, JSON})
  void aFaultLeavesOutOnlyItsRecord(String type) throws IOException {
    Message deep = new Message();
    for (int i = 0; i < 150; i++) {
      deep =
          new Message()
              .add(
                  6,
                  "kvlistValue",
                  new Message().add(1, "values", List.of(new Message().add(2, "value", deep))));
    }
    // The fault of the last one comes after more text than a draft holds.
    List<Message> faulty =
        List.of(
            withBody(deep),
            new Message().add(1, "timeUnixNano", "yesterday"),
            withBody(new Message().add(1, "stringValue", "x".repeat(100_000)))
                .add(8, "flags", "many"));
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      List<JsonNode> expected = new ArrayList<>();
      List<Message> records = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        boolean good = i == 5 || random.nextBoolean();
        records.add(good ? new Message() : faulty.get(random.nextInt(faulty.size())));
        if (good) {
          expected.add(fillRecord(records.get(i), Map.of(), random));
        }
      }
      ConvertedBody body = convert(request(new Message(), records).encode(type), type, null);
      assertEquals(
          expected, lines(body, 8 << 20).stream().map(JACKSON::readTree).toList(), "seed " + seed);
      assertEquals(10 - expected.size(), body.counts().rejected(), "seed " + seed);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PROTOBUF, JSON})
  void extremeNumbersAndRepeatedKeysGiveTheSameLine(String type) throws IOException {
    Message record =
        withBody(
                new Message()
                    .add(
                        4,
                        "intValue",
                        Field.newBuilder().addFixed64(Double.doubleToLongBits(25e18)),
                        new BigInteger("25000000000000000000")))
            .add(1, "timeUnixNano", Field.newBuilder().addFixed64(-1), "36893488147419103231")
            .add(
                6,
                "attributes",
                List.of(pair("a", "1"), pair("a_1", "2"), pair("a", "3"), pair("a", "4")));
    assertEquals(
        List.of(
            "{\"time\":\"2554-07-21T23:34:33.709551615Z\",\"body\":2.5E19,"
                + "\"attributes\":{\"a_2\":\"1\",\"a_1\":\"2\",\"a_3\":\"3\",\"a\":\"4\"}}"),
        lines(request(new Message(), List.of(record)).encode(type), type));
  }

  @Test
  void keysThatDifferOnlyInTheirEscapesAreRepeated() throws IOException {
    String request =
        new String(
            request(
                    new Message(),
                    List.of(
                        new Message()
                            .add(6, "attributes", List.of(pair("a", "1"), pair("?", "2")))))
                .encode(JSON),
            UTF_8);
    assertEquals(
        List.of("{\"body\":null,\"attributes\":{\"a_1\":\"1\",\"a\":\"2\"}}"),
        lines(request.replace("?", "\\u0061"), JSON));
  }

  @Test
  void eachOfSeveralRequestsInOneBodyGivesItsRecords() throws IOException {
    String one =
        new String(
            request(new Message(), List.of(withBody(new Message().add(1, "stringValue", "x"))))
                .encode(JSON),
            UTF_8);
    List<String> expected = Collections.nCopies(2, "{\"body\":\"x\"}");
    for (String body : List.of(one + one, one + "\n" + one + "\n", "[" + one + "," + one + "]")) {
      assertEquals(expected, lines(body, JSON));
    }
    byte[] damaged = String.join("\n", one, one.substring(0, 30), one).getBytes(UTF_8);
    for (String type : List.of(JSON, "application/x-ndjson", "text/plain")) {
      ConvertedBody body = convert(damaged, type, null, "/v1/logs");
      assertEquals(expected, lines(body, 1_000));
      assertEquals(1, body.counts().rejected());
    }
    assertEquals(400, refusal("{\n\"resourceLogs\": [\n".getBytes(UTF_8), JSON, null));
  }

  private static JsonNode onlyLine(Message request, String type) throws IOException {
    List<String> lines = Bodies.lines(request.encode(type), type);
    assertEquals(1, lines.size());
    return JACKSON.readTree(lines.get(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {JSON, PROTOBUF})
  void aPartWithUnknownFieldsIsAlsoStoredAsItWasSent(String type) throws IOException {
    Message plain = new Message().add(99, "message", "card declined");
    Message record = new Message().add(5, "body", plain);
    JsonNode line = onlyLine(request(plain, List.of(record)), type);

    assertEquals(
        Base64.getEncoder().encodeToString(record.encode(type)),
        line.get("oncefs.base64").asString());
    assertEquals(
        Base64.getEncoder().encodeToString(plain.encode(type)),
        line.get("oncefs.resource_base64").asString());
    assertEquals(
        type.equals(JSON) ? "{\"message\":\"card declined\"}" : "null",
        line.get("body").toString());
  }

  @Test
  void aRecordWithInvalidTextIsAlsoStoredAsItWasSent() throws IOException {
    byte[] latin1 = {'K', (byte) 0xF6};
    for (Message record :
        List.of(
            new Message().add(5, "body", new Message().add(1, "stringValue", latin1, "")),
            new Message().add(6, "attributes", List.of(new Message().add(1, "key", latin1, ""))))) {
      assertEquals(
          Base64.getEncoder().encodeToString(record.encode(PROTOBUF)),
          onlyLine(request(new Message(), List.of(record)), PROTOBUF)
              .get("oncefs.base64")
              .asString());
    }
  }

  @Test
  void recordsAtTheWrongLevelAreReported() throws IOException {
    String record = "{\"body\":{\"stringValue\":\"a\"}}";
    for (String each :
        List.of(
            "{\"logRecords\":[%s]}",
            "%s",
            "{\"scopeLogs\":[%s]}",
            "{\"scopeLogs\":[{\"records\":[%s]}]}",
            "{\"scopeLogs\":[{\"scope\":{\"logRecords\":[%s]}}]}",
            "{\"resource\":{\"scopeLogs\":[{\"logRecords\":[%s]}]}}")) {
      String request = "{\"resourceLogs\":[" + each.formatted(record) + "]}";
      assertEquals(400, Bodies.refusal(request.getBytes(UTF_8), JSON, null), each);
    }
    String mixed =
        "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[%1$s]}],\"logRecords\":[%1$s]}]}"
            .formatted(record);
    assertEquals(
        new RecordCounts(1, 0, 0, 1), Bodies.convert(mixed.getBytes(UTF_8), JSON, null).counts());
  }
}
