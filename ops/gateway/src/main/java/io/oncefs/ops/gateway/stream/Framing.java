package io.oncefs.ops.gateway.stream;

/** Says where a response may end, so that it splits no message and no character. */
public enum Framing {
  BYTES,
  /** Text in UTF-8 that is sent as events, each of which is decoded on its own. */
  TEXT,
  LINES;

  /** Returns the framing of a stream's responses, or of its server-sent events. */
  public static Framing of(ContentType type, boolean events) {
    return type.isJson() ? LINES : events && type.isText() ? TEXT : BYTES;
  }

  /**
   * Returns how many leading bytes can be sent.
   *
   * @param more whether further bytes are committed already
   */
  int completeLength(byte[] bytes, boolean more) {
    int end = bytes.length;
    if (this == LINES) {
      while (end > 0 && bytes[end - 1] != '\n') {
        end--;
      }
    } else if (this == TEXT && end > 0) {
      if (more && bytes[end - 1] == '\r') {
        return end - 1;
      }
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
