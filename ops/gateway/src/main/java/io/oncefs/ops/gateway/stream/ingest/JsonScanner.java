package io.oncefs.ops.gateway.stream.ingest;

import java.util.HexFormat;

/**
 * Finds the ends of JSON values in UTF-8, and checks their grammar. It allocates nothing, and
 * throws nothing for invalid text, because a body can have millions of invalid lines. It does not
 * check the encoding of strings.
 *
 * <p>Each method takes the index of a first byte and an exclusive limit. It returns the index after
 * what it has scanned, or a negative number.
 */
final class JsonScanner {
  static final int INVALID = -1;

  /** The depth that the readers of a JSON stream accept. */
  static final int DEPTH_MAX = 500;

  private final byte[] bytes;
  private boolean verbatim;
  private boolean tooDeep;

  JsonScanner(byte[] bytes) {
    this.bytes = bytes;
  }

  static boolean isBlank(byte character) {
    return character == ' ' || character == '\n' || character == '\r' || character == '\t';
  }

  /**
   * Whether the last value was all ASCII, and had no white space between its tokens and no escaped
   * surrogate.
   */
  boolean wasVerbatim() {
    return verbatim;
  }

  /**
   * Whether the last value was nested beyond {@link #DEPTH_MAX}. The grammar of the deeper levels
   * was not checked.
   */
  boolean wasTooDeep() {
    return tooDeep;
  }

  int valueEnd(int from, int to) {
    verbatim = true;
    tooDeep = false;
    return value(from, to, 0);
  }

  /** Whether a value is valid, and nested at most so many levels deep. */
  boolean isShallow(int from, int to, int levels) {
    tooDeep = false;
    return value(from, to, DEPTH_MAX - levels) >= 0 && !tooDeep;
  }

  int skipBlanks(int from, int to) {
    int at = from;
    while (at < to && bytes[at] <= ' ' && isBlank(bytes[at])) {
      at++;
      verbatim = false;
    }
    return at;
  }

  /** Skips a byte order mark, if there is one. */
  int skipMark(int from, int to) {
    return has(from, to, 0xEF) && has(from + 1, to, 0xBB) && has(from + 2, to, 0xBF)
        ? from + 3
        : from;
  }

  boolean has(int at, int to, int character) {
    return at < to && bytes[at] == (byte) character;
  }

  /** Finds the end of an object or array that may be invalid, by its brackets and quotes alone. */
  int bracketsEnd(int from, int to) {
    byte opening = bytes[from];
    char closing = opening == '{' ? '}' : ']';
    int depth = 0;
    boolean quoted = false;
    int at = from;
    while (at < to) {
      byte next = bytes[at++];
      if (next == '"') {
        quoted = !quoted;
      } else if (quoted) {
        at += next == '\\' ? 1 : 0;
      } else if (next == opening) {
        depth++;
      } else if (next == closing && --depth == 0) {
        return at;
      }
    }
    return INVALID;
  }

  private int value(int from, int to, int depth) {
    if (from >= to) {
      return INVALID;
    }
    return switch (bytes[from]) {
      case '"' -> string(from, to);
      case '{' -> container(from, to, depth + 1, '}');
      case '[' -> container(from, to, depth + 1, ']');
      case 't' -> literal(from, to, "true");
      case 'f' -> literal(from, to, "false");
      case 'n' -> literal(from, to, "null");
      default -> number(from, to);
    };
  }

  private int container(int from, int to, int depth, char closing) {
    if (depth > DEPTH_MAX) {
      tooDeep = true;
      return bracketsEnd(from, to);
    }
    int at = skipBlanks(from + 1, to);
    if (has(at, to, closing)) {
      return at + 1;
    }
    while (true) {
      int start = closing == '}' ? nameAndColon(at, to) : at;
      int end = start < 0 ? INVALID : value(start, to, depth);
      if (end < 0) {
        return end;
      }
      at = skipBlanks(end, to);
      if (!has(at, to, ',')) {
        return has(at, to, closing) ? at + 1 : INVALID;
      }
      at = skipBlanks(at + 1, to);
    }
  }

  private int nameAndColon(int from, int to) {
    int end = has(from, to, '"') ? string(from, to) : INVALID;
    if (end < 0) {
      return INVALID;
    }
    int colon = skipBlanks(end, to);
    return has(colon, to, ':') ? skipBlanks(colon + 1, to) : INVALID;
  }

  private int string(int from, int to) {
    int at = from + 1;
    while (at >= 0) {
      at = skipOrdinary(at, to);
      if (at == to) {
        return INVALID;
      } else if (bytes[at] == '"') {
        return at + 1;
      } else if (bytes[at] < 0) {
        verbatim = false;
        at++;
      } else {
        at = bytes[at] == '\\' ? escape(at + 1, to) : INVALID;
      }
    }
    return INVALID;
  }

  private int skipOrdinary(int from, int to) {
    for (int at = from; at < to; at++) {
      byte next = bytes[at];
      if (next < ' ' || next == '"' || next == '\\') {
        return at;
      }
    }
    return to;
  }

  private int escape(int from, int to) {
    if (!has(from, to, 'u')) {
      return from < to && "\"\\/bfnrt".indexOf(bytes[from]) >= 0 ? from + 1 : INVALID;
    }
    for (int at = from + 1; at <= from + 4; at++) {
      if (at >= to || !HexFormat.isHexDigit(bytes[at])) {
        return INVALID;
      }
    }
    if ((bytes[from + 1] | 0x20) == 'd') {
      verbatim = false;
    }
    return from + 5;
  }

  int literal(int from, int to, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (!has(from + i, to, text.charAt(i))) {
        return INVALID;
      }
    }
    return from + text.length();
  }

  private int number(int from, int to) {
    int at = has(from, to, '-') ? from + 1 : from;
    at = has(at, to, '0') ? at + 1 : digits(at, to);
    if (at >= 0 && has(at, to, '.')) {
      at = digits(at + 1, to);
    }
    if (at >= 0 && (has(at, to, 'e') || has(at, to, 'E'))) {
      at = digits(has(at + 1, to, '+') || has(at + 1, to, '-') ? at + 2 : at + 1, to);
    }
    return at;
  }

  private int digits(int from, int to) {
    int at = from;
    while (at < to && bytes[at] >= '0' && bytes[at] <= '9') {
      at++;
    }
    return at == from ? INVALID : at;
  }
}
