package io.oncefs.common;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * An immutable range of bytes, possibly part of a larger array. Its creator must not change the
 * array afterwards, so slices can be passed on without copying.
 */
public final class Slice {
  /** The empty slice. */
  public static final Slice EMPTY = new Slice(new byte[0], 0, 0);

  private final byte[] array;
  private final int offset;
  private final int length;

  private Slice(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /** Wraps the whole array, which the caller must not change afterwards. */
  public static Slice of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Slice(bytes, 0, bytes.length);
  }

  /** Wraps part of the array, which the caller must not change afterwards. */
  public static Slice of(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    return new Slice(bytes, offset, length);
  }

  /** Copies part of an array that the caller keeps using. */
  public static Slice copyOf(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    return of(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  /** Copies what remains of the buffer and advances it. */
  public static Slice copyOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return of(bytes);
  }

  /** Returns the number of bytes. */
  public int length() {
    return length;
  }

  public byte at(int index) {
    Objects.checkIndex(index, length);
    return array[offset + index];
  }

  /** Returns a part of this slice, without copying. */
  public Slice slice(int from, int count) {
    Objects.checkFromIndexSize(from, count, length);
    return new Slice(array, offset + from, count);
  }

  /** Returns a read-only view, without copying. */
  public ByteBuffer buffer() {
    return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
  }

  /**
   * Returns the backing array, for APIs that take an array, an offset and a length. It must not be
   * changed.
   */
  public byte[] array() {
    return array;
  }

  /** Returns the offset of this slice in {@link #array}. */
  public int arrayOffset() {
    return offset;
  }

  public void copyTo(byte[] target, int targetOffset) {
    System.arraycopy(array, offset, target, targetOffset, length);
  }

  /** Returns a copy of the bytes. */
  public byte[] toBytes() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /** Returns the CRC32C of the bytes, which is the end-to-end checksum of all data. */
  public int crc32c() {
    CRC32C crc = new CRC32C();
    crc.update(array, offset, length);
    return (int) crc.getValue();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Slice that
        && Arrays.equals(
            array, offset, offset + length, that.array, that.offset, that.offset + that.length);
  }

  @Override
  public int hashCode() {
    return crc32c();
  }

  @Override
  public String toString() {
    return length + " bytes";
  }
}
