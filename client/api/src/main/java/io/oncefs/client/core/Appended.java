package io.oncefs.client.core;

/**
 * Where an append is, for ever.
 *
 * @param offset file offset of its first byte
 * @param duplicate whether it was there before this attempt
 * @param truncated whether a truncation has cut off some or all of its bytes; the offset is then
 *     {@link #UNKNOWN_OFFSET} if its record is gone too
 */
public record Appended(
    long sequence, long offset, int length, boolean duplicate, boolean truncated) {
  public static final long UNKNOWN_OFFSET = -1;

  public Appended(long sequence, long offset, int length, boolean duplicate) {
    this(sequence, offset, length, duplicate, false);
  }
}
