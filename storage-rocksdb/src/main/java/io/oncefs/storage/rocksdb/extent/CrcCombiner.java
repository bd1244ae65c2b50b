package io.oncefs.storage.rocksdb.extent;

/**
 * Computes the CRC32C of consecutive parts from the parts' checksums. Appending zeros is linear in
 * a CRC's bits, so it is a matrix over GF(2), as in zlib's {@code crc32_combine}.
 */
final class CrcCombiner {
  /** Castagnoli's polynomial, lowest bit first. */
  private static final int POLYNOMIAL = 0x82F63B78;

  /** Lengths are below 2 to the power of this. */
  private static final int POWERS = 31;

  /** {@code ZEROS[i]} is the matrix that appends 2 to the power of {@code i} zero bytes. */
  private static final int[][] ZEROS = new int[POWERS][];

  static {
    int[] bit = new int[Integer.SIZE];
    bit[0] = POLYNOMIAL;
    for (int i = 1; i < Integer.SIZE; i++) {
      bit[i] = 1 << (i - 1);
    }
    int[] eightBits = squared(squared(squared(bit)));
    for (int i = 0; i < POWERS; i++) {
      ZEROS[i] = i == 0 ? eightBits : squared(ZEROS[i - 1]);
    }
  }

  private CrcCombiner() {}

  /** Returns the CRC of both parts together. */
  static int joined(int first, int second, int secondLength) {
    return shift(first, secondLength) ^ second;
  }

  /** Returns the CRC of the second part, given that of both together. */
  static int second(int first, int joined, int secondLength) {
    return shift(first, secondLength) ^ joined;
  }

  /** Returns a part's contribution to the combined CRC if this many bytes follow it. */
  private static int shift(int crc, int length) {
    int moved = crc;
    for (int i = 0; length >> i != 0; i++) {
      if ((length >> i & 1) != 0) {
        moved = times(ZEROS[i], moved);
      }
    }
    return moved;
  }

  private static int[] squared(int[] matrix) {
    int[] square = new int[Integer.SIZE];
    for (int i = 0; i < Integer.SIZE; i++) {
      square[i] = times(matrix, matrix[i]);
    }
    return square;
  }

  private static int times(int[] matrix, int vector) {
    int sum = 0;
    for (int rest = vector; rest != 0; rest &= rest - 1) {
      sum ^= matrix[Integer.numberOfTrailingZeros(rest)];
    }
    return sum;
  }
}
