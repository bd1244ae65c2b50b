package io.oncefs.common;

/**
 * A point in a chunk's sequence of batches. Every message that names an LSN also carries the length
 * and the digest there, so that a mix-up cannot pass unnoticed.
 *
 * @param lsn the number of batches before this point, including batch 0 with the writer table
 * @param length the bytes of the chunk before this point
 * @param digest the running digest of everything before this point
 */
public record Position(long lsn, long length, Digest digest) {
  /** The position of a chunk that holds nothing, not even batch 0. */
  public static final Position ZERO = new Position(0, 0, Digest.NONE);

  public Position {
    Checks.argument(lsn >= 0 && length >= 0, "a position is not negative: %s, %s", lsn, length);
  }

  @Override
  public String toString() {
    return "lsn " + lsn + " (" + length + " bytes, " + digest + ")";
  }
}
