package io.oncefs.ops.text;

/** Formats a count with its noun, such as "1 file" or "2 files". */
public final class Counted {
  private Counted() {}

  /** Formats a count with a noun whose plural adds an s. */
  public static String of(long count, String singular) {
    return of(count, singular, singular + "s");
  }

  /** Formats a count with explicit forms, such as "chunk has" and "chunks have". */
  public static String of(long count, String singular, String plural) {
    return count + " " + (count == 1 ? singular : plural);
  }
}
