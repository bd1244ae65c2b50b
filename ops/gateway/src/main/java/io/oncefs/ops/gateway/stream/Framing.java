package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;

/** Says where a response may end, so that it splits no message and no character. */
public enum Framing {
  BYTES,
  /** Text in UTF-8 that is sent as events, each of which is decoded on its own. */
  TEXT,
  /** Text that is sent as events, in a character set that has one byte for each character. */
  SINGLE_BYTE_TEXT,
  LINES;

  /** Returns the framing of a stream's responses, or of its server-sent events. */
  public static Framing of(ContentType type, boolean events) {
    if (type.isJson()) {
      return LINES;
    } else if (!events || !type.isText()) {
      return BYTES;
    }
    Charset charset = type.charset();
    return charset.equals(UTF_8)
        ? TEXT
        : charset.canEncode() && charset.newEncoder().maxBytesPerChar() == 1
            ? SINGLE_BYTE_TEXT
            : BYTES;
  }

  /** Returns how many leading bytes can be sent. */
  int completeLength(byte[] bytes) {
    int end = bytes.length;
    if (this == LINES) {
      while (end > 0 && bytes[end - 1] != '\n') {
        end--;
      }
    } else if (this != BYTES && end > 0 && bytes[end - 1] == '\r') {
      // The next byte tells whether this is a line break of its own, or the start of a CRLF.
      return end - 1;
    } else if (this == TEXT && end > 0) {
      int lead = end - 1;
      while (lead > Math.max(0, end - 3) && (bytes[lead] & 0xC0) == 0x80) {
        lead--;
      }
      int characterBytes = Integer.numberOfLeadingZeros(~(bytes[lead] << 24));
      return characterBytes > 1 && characterBytes <= 4 && lead + characterBytes > end ? lead : end;
    }
    return end;
  }
}
