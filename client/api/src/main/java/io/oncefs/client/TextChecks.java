package io.oncefs.client;

import java.util.Objects;

/** Rejects text that UTF-8 cannot encode unchanged. The masters check all other rules for paths. */
final class TextChecks {
  private TextChecks() {}

  /**
   * Returns the path if UTF-8 can encode it. An unpaired surrogate would be sent as a question
   * mark, and so name another file.
   */
  static String path(String path) throws InvalidArgument {
    boolean wellFormed =
        Objects.requireNonNull(path, "path")
            .codePoints()
            .noneMatch(each -> each >= Character.MIN_SURROGATE && each <= Character.MAX_SURROGATE);
    if (!wellFormed) {
      throw new InvalidArgument(
          "the path is not valid Unicode: it has an unpaired surrogate where '?' is shown: '"
              + printable(path)
              + "'");
    }
    return path;
  }

  private static String printable(String path) {
    StringBuilder printable = new StringBuilder();
    path.codePoints()
        .limit(80)
        .map(each -> Character.getType(each) == Character.SURROGATE ? '?' : each)
        .forEach(printable::appendCodePoint);
    return printable.toString();
  }
}
