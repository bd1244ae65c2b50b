package io.oncefs.client;

import java.util.Locale;

/** Says how the bytes of a file are divided into records. */
public enum RecordFormat {
  /**
   * Lines that end with LF or CRLF, which is not part of the value. The last line of a {@linkplain
   * OnceFs#finish(String) finished} file needs no ending. A UTF-8 byte order mark at the start of a
   * file is left out.
   */
  LINES,

  /** A 4-byte big-endian length before each value, as the Kafka sink writes it. */
  LENGTH_PREFIXED;

  /**
   * Returns the format {@code lines} or {@code length-prefixed}.
   *
   * @throws IllegalArgumentException for any other name
   */
  public static RecordFormat named(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "lines" -> LINES;
      case "length-prefixed" -> LENGTH_PREFIXED;
      default ->
          throw new IllegalArgumentException(
              "a record format is lines or length-prefixed; got '" + name + "'");
    };
  }
}
