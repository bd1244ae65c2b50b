package io.oncefs.client.consume;

/**
 * Bytes that a reader has passed without delivering them.
 *
 * @param length {@link #UNKNOWN} if the bytes are gone, so that they cannot be counted
 * @param action what the reader did about the problem
 */
public record Skip(
    String path, long offset, long length, Cause cause, String problem, String action) {
  public static final long UNKNOWN = -1;

  /** Why the bytes were not delivered. */
  public enum Cause {
    /** They were trimmed before they were read. */
    TRIMMED,
    /** The reader's position has not survived a truncation, a restore or a failover. */
    POSITION_LOST,
    /** The file ends before the offset up to which it was to be read. */
    SHORTENED,
    /** The file was restored from a snapshot or a copy, so they may have been read already. */
    RESTORED,
    /** The file was removed, or may no longer be read. */
    FILE_LOST,
    /** They are not a record. */
    MALFORMED
  }

  public String message() {
    return problem + "; " + action;
  }

  /**
   * The sum of some skips.
   *
   * @param bytes the total of the lengths that are known
   * @param last the message of the last one; empty if there is none
   */
  public record Totals(long count, long bytes, String last) {
    public static final Totals NONE = new Totals(0, 0, "");

    public Totals plus(Skip skip) {
      return plus(new Totals(1, Math.max(0, skip.length()), skip.message()));
    }

    Totals plus(Totals later) {
      return later.count == 0
          ? this
          : new Totals(count + later.count, bytes + later.bytes, later.last);
    }
  }
}
