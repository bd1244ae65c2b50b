package io.oncefs.client;

import java.util.Objects;

/** Rejects text that UTF-8 cannot encode unchanged. The masters check all other rules for paths. */
final class TextChecks {
  private TextChecks() {}

  /**
   * The path, which has a form in UTF-8. Half a surrogate pair has none: it would become a question
   * mark on its way, and the path that of another file.
   */
  static String path(String path) throws InvalidArgument {
    boolean whole =
        Objects.requireNonNull(path, "path")
            .codePoints()
            .noneMatch(each -> each >= Character.MIN_SURROGATE && each <= Character.MAX_SURROGATE);
    if (!whole) {
      throw new InvalidArgument(
          "the path is not valid Unicode: it has an unpaired surrogate where '?' is shown: '"
              + shown(path)
              + "'");
    }
    return path;
  }

  private static String shown(String path) {
    StringBuilder shown = new StringBuilder();
    path.codePoints()
        .limit(80)
        .map(each -> Character.getType(each) == Character.SURROGATE ? '?' : each)
        .forEach(shown::appendCodePoint);
    return shown.toString();
  }
}
