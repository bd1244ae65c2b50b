package io.oncefs.client.core;

/**
 * The final location of an append.
 *
 * @param offset the file offset of its first byte
 * @param duplicate whether it was stored before this attempt
 * @param truncated whether a truncation has cut off some or all of its bytes. The offset is {@link
 *     #UNKNOWN_OFFSET} if its idempotency record is gone too.
 */
public record Appended(
    long sequence, long offset, int length, boolean duplicate, boolean truncated) {
  public static final long UNKNOWN_OFFSET = -1;

  public Appended(long sequence, long offset, int length, boolean duplicate) {
    this(sequence, offset, length, duplicate, false);
  }
}
