package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts between the bodies of a JSON stream and its file, which has one message per line. Only
 * white space between tokens is changed, so numbers and escapes stay exactly as they were sent.
 */
public final class JsonLines {
  private static final JsonFactory JSON =
      JsonFactory.builder().disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();
  private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);

  /** Longer text is decoded in steps. */
  private static final int DECODED_AT_ONCE_MAX = 64 << 10;

  private JsonLines() {}

  /** Returns a line for each element of an array, or one line for any other value. */
  static byte[] fromBody(byte[] body) throws StreamError {
    int start = skipBlanks(body, 0, body.length);
    String problem = problemOf(body, start, body.length);
    if (problem != null) {
      throw StreamError.badRequest("the body is not valid JSON: " + problem);
    }
    boolean flatten = body[start] == '[';
    byte[] lines = new byte[body.length + 1];
    int length = 0;
    int depth = 0;
    boolean quoted = false;
    boolean escaped = false;
    for (int i = flatten ? start + 1 : start; i < body.length; i++) {
      byte next = body[i];
      if (quoted) {
        quoted = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (next == '"') {
        quoted = true;
      } else if (next == '[' || next == '{') {
        depth++;
      } else if (next == ']' || next == '}') {
        depth--;
      } else if (next == ',' && depth == 0) {
        next = '\n';
      } else if (isBlank(next)) {
        continue;
      }
      if (depth >= 0) {
        lines[length++] = next;
      }
    }
    if (length > 0) {
      lines[length++] = '\n';
    }
    return Arrays.copyOf(lines, length);
  }

  /**
   * Returns lines as one array. Other clients can append anything to the file, so blank lines are
   * skipped, and a line that is not JSON becomes a string.
   */
  public static byte[] toArray(byte[] lines) {
    ByteArrayOutputStream array = new ByteArrayOutputStream(lines.length + 2);
    array.write('[');
    int lineStart = 0;
    while (lineStart < lines.length) {
      int lineEnd = lineStart;
      while (lineEnd < lines.length && lines[lineEnd] != '\n') {
        lineEnd++;
      }
      int from = skipBlanks(lines, lineStart, lineEnd);
      if (from < lineEnd) {
        int to = lines[lineEnd - 1] == '\r' ? lineEnd - 1 : lineEnd;
        if (array.size() > 1) {
          array.write(',');
        }
        if (problemOf(lines, from, to) == null) {
          array.write(lines, from, to - from);
        } else {
          array.writeBytes(quote(new String(lines, lineStart, to - lineStart, UTF_8)));
        }
      }
      lineStart = lineEnd + 1;
    }
    array.write(']');
    return array.toByteArray();
  }

  private static byte[] quote(String text) {
    StringWriter quoted = new StringWriter();
    try (JsonGenerator generator = JSON.createGenerator(ObjectWriteContext.empty(), quoted)) {
      generator.writeString(text);
    }
    return quoted.toString().getBytes(UTF_8);
  }

  /** Returns the index after a byte order mark and white space. */
  private static int skipBlanks(byte[] bytes, int from, int to) {
    int marked = from + BYTE_ORDER_MARK.length;
    int at =
        marked <= to
                && Arrays.equals(bytes, from, marked, BYTE_ORDER_MARK, 0, BYTE_ORDER_MARK.length)
            ? marked
            : from;
    while (at < to && isBlank(bytes[at])) {
      at++;
    }
    return at;
  }

  private static boolean isBlank(byte character) {
    return character == ' ' || character == '\t' || character == '\r' || character == '\n';
  }

  /** Returns null if the range is one JSON value in UTF-8. */
  private static @Nullable String problemOf(byte[] bytes, int from, int to) {
    try (JsonParser parser = parser(bytes, from, to - from)) {
      if (parser.nextToken() == null) {
        return "it has no value";
      }
      parser.skipChildren();
      return parser.nextToken() == null ? null : "it has several values; send them as an array";
    } catch (CharacterCodingException malformed) {
      return "it is not UTF-8";
    } catch (JacksonException malformed) {
      return malformed.getOriginalMessage();
    }
  }

  /** The parser gets characters, because it would guess the encoding of bytes. */
  private static JsonParser parser(byte[] bytes, int from, int length)
      throws CharacterCodingException {
    CharsetDecoder strict = UTF_8.newDecoder();
    if (length > DECODED_AT_ONCE_MAX) {
      return JSON.createParser(
          ObjectReadContext.empty(),
          new InputStreamReader(new ByteArrayInputStream(bytes, from, length), strict));
    }
    CharBuffer text = strict.decode(ByteBuffer.wrap(bytes, from, length));
    return JSON.createParser(
        ObjectReadContext.empty(), text.array(), text.arrayOffset(), text.remaining());
  }
}
