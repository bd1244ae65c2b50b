package io.oncefs.client;

import io.oncefs.protocol.file.FileProperties;
import java.time.Duration;

/**
 * Says when the head of a file is dropped. The masters trim whole chunks in the background, so a
 * file holds somewhat more than these limits for a while, and never less. Either limit is enough
 * for a chunk to be dropped.
 *
 * @param maxAge how long appended bytes are kept, counted while the masters have a leader; zero for
 *     no limit
 * @param maxBytes how many of the newest bytes are kept; 0 for no limit
 * @param deletesEmptied whether a file whose bytes have all expired moves to the trash, together
 *     with the directories that this empties. An open appender keeps its file. A deleted file
 *     forgets its writers. It needs feature level 11.
 */
public record Retention(Duration maxAge, long maxBytes, boolean deletesEmptied) {
  /**
   * Keeps everything. It exempts a file or directory from the retention of a directory above it.
   */
  public static final Retention FOREVER = new Retention(Duration.ZERO, 0);

  /**
   * Checks the limits.
   *
   * @throws IllegalArgumentException if a limit is negative, or if the age is neither zero nor
   *     between 1 ms and 1,000 years, or if it deletes emptied files and has no age
   */
  public Retention {
    if (maxBytes < 0) {
      throw new IllegalArgumentException(
          "the size of a retention must not be negative: " + maxBytes);
    }
    if (!maxAge.isZero()
        && (maxAge.compareTo(Duration.ofMillis(1)) < 0 || maxAge.toDays() > 365_250)) {
      throw new IllegalArgumentException(
          "the age of a retention must be between 1 ms and 1,000 years: " + maxAge);
    }
    if (deletesEmptied && maxAge.isZero()) {
      throw new IllegalArgumentException(
          "only a retention with a maximum age can delete emptied files");
    }
  }

  /** Creates a retention that deletes no file. */
  public Retention(Duration maxAge, long maxBytes) {
    this(maxAge, maxBytes, false);
  }

  static Retention of(FileProperties.Retention stored) {
    return new Retention(
        Duration.ofMillis(stored.maxAgeMillis()), stored.maxBytes(), stored.deletesEmptied());
  }

  /** Returns a retention that limits only the age. */
  public static Retention ofAge(Duration maxAge) {
    return new Retention(maxAge, 0);
  }

  /** Returns a retention that limits only the size. */
  public static Retention ofBytes(long maxBytes) {
    return new Retention(Duration.ZERO, maxBytes);
  }

  /** Returns whether this retention keeps everything that another one keeps. */
  public boolean keepsAtLeast(Retention other) {
    return isAtLeast(maxAge.toMillis(), other.maxAge.toMillis())
        && isAtLeast(maxBytes, other.maxBytes);
  }

  /** Compares two limits, of which 0 stands for none. */
  private static boolean isAtLeast(long limit, long other) {
    return limit == 0 || (other > 0 && limit >= other);
  }
}
