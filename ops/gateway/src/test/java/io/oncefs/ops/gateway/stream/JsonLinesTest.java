package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the conversion of JSON bodies with a complete parser. */
class JsonLinesTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final List<String> SCALARS =
      List.of(
          "1",
          "-0.10e+3",
          "123456789012345678901234567890",
          "null",
          "true",
          "\"\"",
          "\"a, b]\"",
          "\"\\\\\"",
          "\"\\\" {\\n\"",
          "\"größe 😀\"");

  private static String value(Random random, int depth) {
    String blank = List.of("", " ", "\r\n\t").get(random.nextInt(3));
    int kind = depth == 0 ? 0 : random.nextInt(3);
    Stream<String> members =
        IntStream.range(0, kind == 0 ? 0 : random.nextInt(4))
            .mapToObj(i -> (kind == 2 ? "\"k," + i + "\" :" : "") + value(random, depth - 1));
    String joined = members.collect(Collectors.joining(","));
    return blank
        + (kind == 0
            ? SCALARS.get(random.nextInt(SCALARS.size()))
            : kind == 1 ? "[" + joined + blank + "]" : "{" + joined + "}")
        + blank;
  }

  @Test
  void eachMessageOfARandomBodyIsOneLine() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      String body = value(random, 3);
      JsonNode parsed = MAPPER.readTree(body);
      JsonNode messages = parsed.isArray() ? parsed : MAPPER.createArrayNode().add(parsed);
      byte[] lines = JsonLines.fromBody(((i % 10 == 0 ? "\uFEFF" : "") + body).getBytes(UTF_8));
      assertEquals(messages.size(), new String(lines, UTF_8).lines().count(), body);
      assertEquals(messages, MAPPER.readTree(JsonLines.toArray(lines)), body);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        " ",
        "1 2",
        "{}\n{}",
        "[1,]",
        "[1",
        "\"a\nb\"",
        "\"open",
        "\"\\x\"",
        "01",
        "1]",
        "{'a':1}"
      })
  void anythingElseIsRefused(String body) {
    assertEquals(
        400,
        assertThrows(StreamError.class, () -> JsonLines.fromBody(body.getBytes(UTF_8))).status());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void otherEncodingsAreRefused(int length) {
    String body = "\"" + "ö".repeat(length) + "\"";
    assertThrows(
        StreamError.class, () -> JsonLines.fromBody(body.getBytes(StandardCharsets.ISO_8859_1)));
    assertThrows(
        StreamError.class, () -> JsonLines.fromBody(body.getBytes(StandardCharsets.UTF_16LE)));
  }
}
