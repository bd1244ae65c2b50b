package io.oncefs.ops.text;

/** Says how many there are, to people: "1 file", "2 files". */
public final class Counted {
  private Counted() {}

  /**
   * So many of something.
   *
   * @param one what it is called, which takes an s if there are more
   */
  public static String of(long count, String one) {
    return of(count, one, one + "s");
  }

  /** The same where more changes, such as "chunk has" and "chunks have". */
  public static String of(long count, String one, String more) {
    return count + " " + (count == 1 ? one : more);
  }
}
