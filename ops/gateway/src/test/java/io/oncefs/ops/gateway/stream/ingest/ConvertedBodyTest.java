package io.oncefs.ops.gateway.stream.ingest;

import static io.oncefs.ops.gateway.stream.ingest.Bodies.compress;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.convert;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.join;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.lines;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.pick;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.refusal;
import static io.oncefs.ops.gateway.stream.ingest.Bodies.text;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.ops.gateway.stream.StreamError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the conversion of JSON and text with a model that uses Jackson and strings. */
class ConvertedBodyTest {
  private static final JsonMapper JACKSON = new JsonMapper();
  private static final String JSON = "application/json";
  private static final String NDJSON = "application/x-ndjson";
  private static final String TEXT = "text/plain";

  private static String value(Random random, int depth) {
    int kind = random.nextInt(depth > 3 ? 2 : 4);
    if (kind == 0) {
      return pick(
          random,
          "0",
          "-0.10",
          "1E+2",
          "3e-7",
          "123456789012345678901234",
          "true",
          "false",
          "null",
          "\"\\u00e9\\/\\n\"");
    } else if (kind == 1) {
      return JACKSON.writeValueAsString(
          text(random, random.nextInt(random.nextInt(100) == 0 ? 12_000 : 20)));
    }
    List<String> members = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      members.add(
          (kind == 2 ? "" : "\"k" + i + "\"" + pick(random, ":", " : "))
              + value(random, depth + 1));
    }
    return (kind == 2 ? "[" : "{")
        + String.join(pick(random, ",", " ,\t"), members)
        + pick(random, "", " ")
        + (kind == 2 ? "]" : "}");
  }

  /** Returns a value that is often damaged in one byte, or cut short. */
  private static byte[] line(Random random) {
    byte[] line = (pick(random, "", "", " ", "\uFEFF") + value(random, 0)).getBytes(UTF_8);
    byte[] damage = "\"\\{}[],:0.e-+u \r\0\u0080Ãÿ".getBytes(ISO_8859_1);
    if (random.nextInt(3) == 0) {
      line[random.nextInt(line.length)] = damage[random.nextInt(damage.length)];
    }
    return random.nextInt(10) == 0 ? Arrays.copyOf(line, random.nextInt(line.length)) : line;
  }

  private static String compact(String json) {
    return json.replaceAll("(\"(?:[^\"\\\\]++|\\\\.)*+\")|[ \t\r\n]", "$1");
  }

  private static String message(String text) {
    return JACKSON.writeValueAsString(Map.of("message", text));
  }

  private static boolean isJson(String text) {
    try (var parser = JACKSON.createParser(text)) {
      parser.nextToken();
      parser.skipChildren();
      return parser.nextToken() == null;
    } catch (JacksonException invalid) {
      return false;
    }
  }

  /** Returns the object that a valid JSON value is stored as. */
  private static String object(String json) {
    String value = json.replaceAll("\\A[ \t\r\n]+|[ \t\r\n]+\\z", "");
    return value.startsWith("{")
        ? compact(value)
        : value.startsWith("\"") ? "{\"message\":" + value + "}" : message(value);
  }

  private static String withOriginal(String object, byte[] sent) {
    return object.substring(0, object.length() - 1)
        + ",\"oncefs.base64\":\""
        + Base64.getEncoder().encodeToString(sent)
        + "\"}";
  }

  private static List<String> model(byte[] body, String type) {
    List<String> records = new ArrayList<>();
    for (String each : new String(body, ISO_8859_1).split("\n", -1)) {
      byte[] sent = each.replaceAll("\\Aï»¿|\r\\z", "").getBytes(ISO_8859_1);
      String line = new String(sent, UTF_8);
      if (!line.matches("[ \t\r]*")) {
        String object =
            isJson(line) && (type.equals(NDJSON) || line.strip().startsWith("{"))
                ? object(line)
                : message(line);
        records.add(
            Arrays.equals(sent, line.getBytes(UTF_8)) ? object : withOriginal(object, sent));
      }
    }
    return records;
  }

  /** Joins pieces, and checks that only overlong records have them. */
  private static List<String> records(ConvertedBody body, int partBytesMax) throws IOException {
    List<String> records = new ArrayList<>();
    List<String> pieces = new ArrayList<>();
    for (String line : lines(body, partBytesMax)) {
      if (!line.startsWith("{\"oncefs.piece\"")) {
        records.add(line);
        continue;
      }
      JsonNode piece = JACKSON.readTree(line);
      assertEquals(pieces.size(), piece.get("oncefs.piece").asInt());
      pieces.add(piece.get("text").asString());
      if (piece.get("last").asBoolean()) {
        records.add(String.join("", pieces));
        pieces.clear();
      }
    }
    assertEquals(records.size(), body.counts().all());
    assertEquals(
        records.stream().filter(each -> each.getBytes(UTF_8).length >= partBytesMax).count(),
        body.counts().split());
    return records;
  }

  @Test
  void randomLinesAgreeWithTheModel() throws IOException {
    for (int seed = 0; seed < 1_500; seed++) {
      Random random = new Random(seed);
      List<byte[]> parts = new ArrayList<>();
      for (int i = random.nextInt(30); i > 0; i--) {
        parts.add(line(random));
        parts.add(pick(random, "\n", "\r\n", "\n \r\n\n", i == 1 ? "" : "\n").getBytes(UTF_8));
      }
      byte[] body = join(parts);
      String type = pick(random, NDJSON, TEXT);
      String encoding = pick(random, "identity", "gzip", "deflate", "zstd");
      int partBytesMax = random.nextBoolean() ? 100 + random.nextInt(200) : 64 << 10;
      assertEquals(
          model(body, type),
          records(convert(compress(body, encoding), type, encoding), partBytesMax),
          "seed " + seed);
    }
  }

  @Test
  void arraysAndSeriesOfObjectsGiveTheirValues() throws IOException {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      boolean array = seed % 2 == 0;
      List<String> values =
          Stream.generate(
                  () -> array ? value(random, 0) : "{\n \"v\": " + value(random, 0) + "\r\n}")
              .limit(random.nextInt(9))
              .toList();
      String blank = pick(random, "", "\n", "\r\n  ");
      String body =
          array
              ? "[" + blank + String.join("," + blank, values) + blank + "]"
              : String.join(blank, values);
      assertEquals(
          values.stream().map(ConvertedBodyTest::object).toList(),
          lines(pick(random, "", "\uFEFF") + blank + body + blank, JSON),
          "seed " + seed);
    }
  }

  @Test
  void halfASurrogatePairIsReplacedAndTheOriginalKept() throws IOException {
    String sent = "{\"a\":[\"\\ud83d\",\"\\uD83D\\ud83d\\uDE00\\udc80\\\\ud83d\"]}";
    assertEquals(
        List.of(
            withOriginal(
                "{\"a\":[\"\uFFFD\",\"\uFFFD\\ud83d\\uDE00\uFFFD\\\\ud83d\"]}",
                sent.getBytes(UTF_8))),
        lines(sent, NDJSON));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "; charset=us-ascii", "; charset=shift_jis"})
  void bytesThatAreInvalidInTheCharacterSetAreKept(String parameter) throws IOException {
    byte[] sent = "city=K\u00FF!".getBytes(ISO_8859_1);
    assertEquals(
        List.of(withOriginal(message("city=K\uFFFD!"), sent)), lines(sent, TEXT + parameter));
  }

  @Test
  void invalidUtf16IsRefused() {
    assertEquals(400, refusal(HexFormat.of().parseHex("fffe610000d86100"), TEXT, null));
  }

  @Test
  void anInvalidRecordDoesNotSinkItsBatch() throws IOException {
    List<String> expected = List.of("{}", message("{\"a\":NaN}"), "{}");
    for (String body : List.of("[{},{\"a\":NaN},{}]", "{}\n{\"a\":NaN}\n{}")) {
      assertEquals(expected, lines(body, JSON));
      assertEquals(
          new RecordCounts(3, 1, 0, 0), convert(body.getBytes(UTF_8), JSON, null).counts());
    }
    assertEquals(List.of(message("[1,")), lines("[1,", JSON));
    assertEquals(List.of(message("[1]"), message("[2]")), lines("[1]\n[2]", JSON));
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8,utf8,é",
    "UTF-8,ISO-8859-1,é",
    "UTF-8,utf-16,é",
    "UTF-8,nonsense,é",
    "UTF-8,us-ascii,é",
    "windows-1252,windows-1252,€",
    "UTF-16LE,utf-16le,a",
    "UTF-16,utf-8,😀",
    "x-UTF-16LE-BOM,utf-8,é",
    "X-UTF-32LE-BOM,utf-8,é",
    "Shift_JIS,shift_jis,表",
    "ISO-2022-JP,iso-2022-jp,表"
  })
  void anyCharacterSetGivesTheSameRecords(String actual, String declared, String text)
      throws IOException {
    String line = "{\"m\":\"" + text + "\"}";
    byte[] body = (line + "\r\n" + line).getBytes(Charset.forName(actual));
    for (byte[] sent : List.of(body, compress(body, "gzip"))) {
      assertEquals(List.of(line, line), lines(sent, NDJSON + "; charset=" + declared));
    }
  }

  @Test
  void deepJsonIsAMessage() throws IOException {
    String deepest = "{\"a\":".repeat(500) + "1" + "}".repeat(500);
    assertEquals(List.of(deepest), lines(deepest, NDJSON));
    String deeper = "{\"a\":" + deepest + "}";
    assertEquals(List.of(message(deeper), "{}"), lines(deeper + "\n{}", NDJSON));
    assertEquals(List.of(message(deeper), "{}"), lines("[" + deeper + ",{}]", JSON));
    String huge = "[".repeat(100_000) + "]".repeat(100_000);
    assertEquals(List.of(message(huge), "{}"), lines("[" + huge + ",{}]", JSON));
    assertEquals(List.of(message(deeper)), lines(deeper, TEXT));
  }

  @Test
  void damagedOrUnknownCompressionIsRefused() throws IOException {
    byte[] text = "one\n".getBytes(UTF_8);
    for (String encoding : List.of("gzip", "deflate", "zstd")) {
      byte[] sent = compress(text, encoding);
      for (int length = 1; length < sent.length; length++) {
        assertEquals(400, refusal(Arrays.copyOf(sent, length), TEXT, encoding));
      }
    }
    assertEquals(2, lines(join(Collections.nCopies(2, compress(text, "gzip"))), TEXT).size());
    assertEquals(
        400, refusal(join(Collections.nCopies(2, compress(text, "deflate"))), TEXT, "deflate"));
    assertEquals(415, refusal(text, TEXT, "br"));
    assertEquals(400, refusal(text, TEXT, "zstd"));
    assertEquals(415, refusal(text, "application/msgpack", null));
    assertEquals(415, refusal(text, "application/grpc", null));
  }

  @Test
  void theLimitAppliesAfterDecompression() throws IOException {
    byte[] largest =
        join(Collections.nCopies(32, compress(" ".repeat(1 << 20).getBytes(UTF_8), "gzip")));
    assertEquals(0, convert(largest, TEXT, "gzip").counts().all());
    assertEquals(413, refusal(join(List.of(largest, compress(new byte[1], "gzip"))), TEXT, "gzip"));
  }

  @Test
  void bytesBetweenMembersNeverDropRecords() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      String encoding = pick(random, "gzip", "zstd");
      List<byte[]> parts = new ArrayList<>();
      int members = 1 + random.nextInt(4);
      for (int i = 0; i < members; i++) {
        String line = "x" + text(random, random.nextInt(random.nextBoolean() ? 20 : 30_000));
        parts.add(compress((line + "\n").getBytes(UTF_8), encoding));
      }
      assertEquals(members, lines(join(parts), TEXT).size(), "seed " + seed);
      if (encoding.equals("gzip")) {
        assertEquals(members, lines(join(List.of(join(parts), new byte[9])), TEXT).size());
      }
      int at = 1 + random.nextInt(members);
      parts.add(
          at,
          (at == members ? "plain\n" : pick(random, "\n", "\0\0\0\0", "plain")).getBytes(UTF_8));
      assertEquals(400, refusal(join(parts), TEXT, encoding), "seed " + seed);
    }
  }

  @Test
  void anArchiveIsRefusedAndCompressionNeedsNoHeader() throws IOException {
    byte[] text = "one\n".getBytes(UTF_8);
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(zip)) {
      out.putNextEntry(new ZipEntry("app.log"));
      out.write(text);
    }
    assertEquals(415, refusal(zip.toByteArray(), TEXT, null));
    assertEquals(415, refusal(compress(compress(text, "zstd"), "gzip"), NDJSON, "gzip"));
    for (String encoding : List.of("gzip", "deflate", "zstd")) {
      assertEquals(List.of(message("one")), lines(compress(text, encoding), TEXT));
    }
    assertEquals(List.of(message("PK is a key")), lines("PK is a key", TEXT));
  }

  @Test
  void everyLineIsAnObject() throws IOException {
    List<String> expected =
        List.of(message("404"), message("a"), message("[1, 2]"), message("null"), "{}");
    for (String body : List.of("404\n\"a\"\n[1, 2]\nnull\n{}", "[404,\"a\",[1, 2],null,{}]")) {
      assertEquals(expected, lines(body, JSON));
    }
    assertEquals(List.of(message("404")), lines("404", NDJSON));
  }

  @Test
  void aCutInALaterFrameOrMemberIsRefused() throws IOException {
    for (String encoding : List.of("gzip", "zstd")) {
      byte[] first = compress("one\n".getBytes(UTF_8), encoding);
      byte[] second = compress(text(new Random(1), 500).getBytes(UTF_8), encoding);
      for (int length = 1; length < second.length; length++) {
        byte[] body = join(List.of(first, Arrays.copyOf(second, length)));
        assertEquals(400, refusal(body, TEXT, encoding), encoding + " " + length);
      }
    }
  }

  @Test
  void everyLevelOfZlibAndASkippableFrameNeedNoHeader() throws IOException {
    byte[] text = "one\n".getBytes(UTF_8);
    for (int level = 0; level <= 9; level++) {
      ByteArrayOutputStream sent = new ByteArrayOutputStream();
      try (DeflaterOutputStream out = new DeflaterOutputStream(sent, new Deflater(level))) {
        out.write(text);
      }
      assertEquals(List.of(message("one")), lines(sent.toByteArray(), TEXT));
    }
    assertEquals(List.of(message("x^2 is large")), lines("x^2 is large", TEXT));
    byte[] skippable = HexFormat.of().parseHex("502a4d180400000000000000");
    assertEquals(
        List.of(message("one")), lines(join(List.of(skippable, compress(text, "zstd"))), TEXT));
    byte[] tar = ("\0".repeat(257) + "ustar\0" + "00").getBytes(UTF_8);
    assertEquals(415, refusal(compress(tar, "gzip"), TEXT, null));
  }

  @Test
  void recordsThatOnlyBeginLikeOtlpAreKept() throws IOException {
    List<String> records =
        List.of(
            "{\"resourceLogs\":[{\"id\":5}],\"m\":4}",
            "{\"resourceLogs\":7}",
            "{\"resourceMetrics\":{\"cpu\":1}}");
    assertEquals(records, lines("[" + String.join(",", records) + "]", JSON));
    assertEquals(records, lines(String.join("\n", records), JSON));
  }

  @Test
  void otlpInTheWrongFormIsNeverStoredAsText() throws IOException {
    String indented = "{\n \"resourceLogs\": [\n{\"scopeLogs\":[{\"logRecords\":[{}]}]}]}\n";
    assertEquals(
        List.of("{\"body\":null}"),
        lines(convert(indented.getBytes(UTF_8), TEXT, null, "/v1/logs"), 1_000));
    Map.of(
            indented + indented.substring(0, 30),
            400,
            "{\"resource_logs\":[]}",
            400,
            "\n\004\022\002\022\000",
            415)
        .forEach((body, status) ->
            assertEquals(
                status,
                assertThrows(
                        StreamError.class,
                        () -> convert(body.getBytes(UTF_8), TEXT, null, "/v1/logs"))
                    .status(),
                body));
  }
}
