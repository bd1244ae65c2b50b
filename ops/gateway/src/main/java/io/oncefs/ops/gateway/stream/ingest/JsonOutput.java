package io.oncefs.ops.gateway.stream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes JSON text in UTF-8. Values of any length are written in small steps. */
abstract class JsonOutput {
  /** The member that has a record as it was sent, if the other members lack a part of it. */
  static final String ORIGINAL = "oncefs.base64";

  private static final int STEP_BYTES = 8 << 10;

  /** A multiple of 3, so that only the last step has padding. */
  private static final int BASE64_STEP_BYTES = 3 << 10;

  private static final int ESCAPE_BYTES = 6;
  private static final byte[] QUOTE = {'"'};
  private static final byte[][] ESCAPES =
      IntStream.rangeClosed(0, '\\')
          .mapToObj(each -> escapeOf(each).getBytes(UTF_8))
          .toArray(byte[][]::new);

  /** Collects a short text in memory. */
  static final class Buffer extends JsonOutput {
    private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
    private final String what;
    private final int bytesMax;

    Buffer(String what, int bytesMax) {
      this.what = what;
      this.bytesMax = bytesMax;
    }

    @Override
    void write(byte[] bytes, int from, int to) throws OtlpFault {
      if (collected.size() + to - from > bytesMax) {
        throw new OtlpFault(413, what + " has at most " + bytesMax + " bytes as JSON");
      }
      collected.write(bytes, from, to - from);
    }

    byte[] toBytes() {
      return collected.toByteArray();
    }
  }

  /** Keeps a text if it is short, and otherwise discards it. */
  static final class Draft extends JsonOutput {
    private static final int BYTES_MAX = 64 << 10;

    private final ByteArrayOutputStream collected = new ByteArrayOutputStream(512);
    private boolean whole = true;

    @Override
    void write(byte[] bytes, int from, int to) {
      whole &= to - from <= BYTES_MAX - collected.size();
      if (whole) {
        collected.write(bytes, from, to - from);
      }
    }

    /** Returns null if the text was too long. */
    byte @Nullable [] toBytes() {
      return whole ? collected.toByteArray() : null;
    }
  }

  /** How often invalid text has become U+FFFD. */
  private int replacements;

  /** Returns a number that grows whenever invalid text is replaced. */
  final int replacements() {
    return replacements;
  }

  /** Writes bytes as a string in Base64. */
  final void writeBase64(byte[] bytes, int from, int to) throws IOException {
    write(QUOTE);
    for (int at = from; at < to; at += BASE64_STEP_BYTES) {
      write(
          Base64.getEncoder()
              .encode(Arrays.copyOfRange(bytes, at, Math.min(to, at + BASE64_STEP_BYTES))));
    }
    write(QUOTE);
  }

  /** Writes a range unchanged. */
  abstract void write(byte[] bytes, int from, int to) throws IOException;

  final void write(byte[] bytes) throws IOException {
    write(bytes, 0, bytes.length);
  }

  final void write(String json) throws IOException {
    write(json.getBytes(UTF_8));
  }

  /** Writes text as a string. Invalid UTF-8 becomes U+FFFD. */
  final void writeString(byte[] text, int from, int to) throws IOException {
    write(QUOTE);
    int start = from;
    for (int at = from; at < to; at++) {
      byte next = text[at];
      if (next == '"' || next == '\\' || (next >= 0 && next < ' ')) {
        writeRepaired(text, start, at);
        write(ESCAPES[next]);
        start = at + 1;
      }
    }
    writeRepaired(text, start, to);
    write(QUOTE);
  }

  /**
   * Writes a valid value without the white space between its tokens. Invalid UTF-8 becomes U+FFFD,
   * and so does half of a surrogate pair, on which table readers fail.
   */
  final void writeValue(byte[] json, int from, int to) throws IOException {
    int start = from;
    boolean quoted = false;
    boolean escaped = false;
    int pairEnd = from;
    for (int at = from; at < to; at++) {
      byte next = json[at];
      if (next == '\\' && !escaped && at >= pairEnd && Character.isSurrogate(escapedAt(json, at))) {
        if (Character.isSurrogatePair(escapedAt(json, at), escapedAt(json, at + ESCAPE_BYTES))) {
          pairEnd = at + 2 * ESCAPE_BYTES;
        } else {
          writeRepaired(json, start, at);
          write("\uFFFD");
          replacements++;
          start = at + ESCAPE_BYTES;
        }
      }
      if (quoted) {
        quoted = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (JsonScanner.isBlank(next)) {
        writeRepaired(json, start, at);
        start = at + 1;
      } else {
        quoted = next == '"';
      }
    }
    writeRepaired(json, start, to);
  }

  /** Returns the character of a hexadecimal escape in a valid string, or 0 if none begins here. */
  private static char escapedAt(byte[] json, int at) {
    return json[at] == '\\' && json[at + 1] == 'u'
        ? (char) HexFormat.fromHexDigits(new String(json, at + 2, 4, UTF_8))
        : 0;
  }

  private void writeRepaired(byte[] text, int from, int to) throws IOException {
    int at = from;
    while (at < to && text[at] >= 0) {
      at++;
    }
    write(text, from, at);
    while (at < to) {
      int end = to - at <= STEP_BYTES ? to : characterStart(text, at + STEP_BYTES);
      byte[] valid = new String(text, at, end - at, UTF_8).getBytes(UTF_8);
      replacements += Arrays.equals(valid, 0, valid.length, text, at, end) ? 0 : 1;
      write(valid);
      at = end;
    }
  }

  /** Returns where text can be cut without splitting a character, up to 3 bytes before an index. */
  static int characterStart(byte[] text, int index) {
    for (int at = index; at >= index - 3; at--) {
      if ((text[at] & 0xC0) != 0x80) {
        return at;
      }
    }
    return index;
  }

  private static String escapeOf(int character) {
    int known = "\"\\\b\f\n\r\t".indexOf(character);
    return known >= 0
        ? "\\" + "\"\\bfnrt".charAt(known)
        : "\\u" + HexFormat.of().withUpperCase().toHexDigits((short) character);
  }
}
