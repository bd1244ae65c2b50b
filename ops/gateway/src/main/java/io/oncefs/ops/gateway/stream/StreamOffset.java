package io.oncefs.ops.gateway.stream;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in a stream. It names its file by the id that all sites share, the file's truncations
 * and the revision of the bytes before it, so it never points into other bytes than those that its
 * holder has read. Its text sorts correctly, and leaves out revision 0.
 */
public record StreamOffset(long file, long truncations, long position, long revision) {
  private static final Pattern TEXT =
      Pattern.compile(
          "([0-7][0-9a-f]{15})_([0-9a-f]{8})([0-7][0-9a-f]{15})(?:_([0-7][0-9a-f]{15}))?");

  /** Parses the text of {@link #toString}. */
  static StreamOffset parse(String text) throws StreamError {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw StreamError.badRequest("an offset is -1, now, or a value of Stream-Next-Offset");
    }
    return new StreamOffset(
        Long.parseLong(parts.group(1), 16),
        Long.parseLong(parts.group(2), 16),
        Long.parseLong(parts.group(3), 16),
        parts.group(4) == null ? 0 : Long.parseLong(parts.group(4), 16));
  }

  /** Returns another position in the same revision. */
  StreamOffset at(long newPosition) {
    return new StreamOffset(file, truncations, newPosition, revision);
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(file)
        + "_"
        + hex.toHexDigits((int) truncations)
        + hex.toHexDigits(position)
        + (revision == 0 ? "" : "_" + hex.toHexDigits(revision));
  }
}
