package io.oncefs.chunk.tier;

import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.ErasureCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Computes fragments of a stripe from any others that suffice. The code is systematic, with a
 * Cauchy matrix over GF(256) and the polynomial 0x11D, so its parity equals that of Hadoop and
 * ISA-L.
 */
final class ReedSolomon {
  private static final int POLYNOMIAL = 0x11D;

  /** The inputs of one block fit into the first-level cache together. */
  private static final int BLOCK_WORDS = 256;

  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
  private static final long REDUCTION = 0x1D1D_1D1D_1D1D_1D1DL;

  private static final int[] POWERS = new int[255];
  private static final int[] LOGARITHMS = new int[256];

  static {
    int value = 1;
    for (int i = 0; i < POWERS.length; i++) {
      POWERS[i] = value;
      LOGARITHMS[value] = i;
      value = value < 0x80 ? value << 1 : (value << 1) ^ POLYNOMIAL;
    }
  }

  private ReedSolomon() {}

  /**
   * Returns the wanted fragments, in order.
   *
   * @param known the same range of exactly {@code code.data()} fragments, by index
   */
  static List<Slice> compute(
      ErasureCode code, SortedMap<Integer, Slice> known, List<Integer> wanted) {
    Checks.argument(
        known.size() == code.data(),
        "%s needs %s fragments, not %s",
        code.name(),
        code.data(),
        known.size());
    int[][] toData =
        invert(known.keySet().stream().map(each -> row(code, each)).toArray(int[][]::new));
    int[][] factors =
        wanted.stream().map(each -> times(row(code, each), toData)).toArray(int[][]::new);
    return combine(factors, List.copyOf(known.values()));
  }

  /** Returns the factors by which the data fragments add up to a fragment. */
  private static int[] row(ErasureCode code, int index) {
    int[] row = new int[code.data()];
    Arrays.setAll(
        row, column -> index >= code.data() ? inverse(index ^ column) : index == column ? 1 : 0);
    return row;
  }

  private static int times(int one, int other) {
    return one == 0 || other == 0 ? 0 : POWERS[(LOGARITHMS[one] + LOGARITHMS[other]) % 255];
  }

  private static int[] times(int[] row, int[][] matrix) {
    int[] product = new int[row.length];
    for (int i = 0; i < row.length; i++) {
      addMultiple(product, row[i], matrix[i]);
    }
    return product;
  }

  private static int inverse(int value) {
    return POWERS[(255 - LOGARITHMS[value]) % 255];
  }

  private static void addMultiple(int[] sum, int factor, int[] row) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] ^= times(factor, row[i]);
    }
  }

  /**
   * Inverts a matrix by Gauss-Jordan elimination. Any distinct rows of the code are independent.
   */
  private static int[][] invert(int[][] matrix) {
    int size = matrix.length;
    int[][] rows = new int[size][];
    for (int i = 0; i < size; i++) {
      rows[i] = Arrays.copyOf(matrix[i], 2 * size);
      rows[i][size + i] = 1;
    }
    for (int column = 0; column < size; column++) {
      for (int below = column + 1; rows[column][column] == 0; below++) {
        addMultiple(rows[column], 1, rows[below]);
      }
      int[] pivot = new int[2 * size];
      addMultiple(pivot, inverse(rows[column][column]), rows[column]);
      for (int[] each : rows) {
        addMultiple(each, each[column], pivot);
      }
      rows[column] = pivot;
    }
    return Stream.of(rows)
        .map(each -> Arrays.copyOfRange(each, size, 2 * size))
        .toArray(int[][]::new);
  }

  /** Returns one sum of multiples of the inputs for each row of factors. */
  private static List<Slice> combine(int[][] factors, List<Slice> inputs) {
    int length = inputs.get(0).length();
    byte[][] outputs = new byte[factors.length][roundUp(length)];
    long[][] words = new long[inputs.size()][BLOCK_WORDS];
    long[] sum = new long[BLOCK_WORDS];
    for (int offset = 0; offset < length; offset += BLOCK_WORDS * Long.BYTES) {
      int bytes = Math.min(BLOCK_WORDS * Long.BYTES, length - offset);
      int count = roundUp(bytes) / Long.BYTES;
      for (int i = 0; i < words.length; i++) {
        Slice block = inputs.get(i).slice(offset, bytes);
        ByteBuffer whole =
            bytes % Long.BYTES == 0
                ? block.buffer()
                : ByteBuffer.wrap(Arrays.copyOf(block.toBytes(), roundUp(bytes)));
        whole.order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(words[i], 0, count);
      }
      for (int i = 0; i < factors.length; i++) {
        sumBlock(factors[i], words, sum);
        ByteBuffer.wrap(outputs[i], offset, roundUp(bytes))
            .order(ByteOrder.LITTLE_ENDIAN)
            .asLongBuffer()
            .put(sum, 0, count);
      }
    }
    return Stream.of(outputs).map(each -> Slice.of(each, 0, length)).toList();
  }

  private static int roundUp(int bytes) {
    return (bytes + Long.BYTES - 1) & -Long.BYTES;
  }

  /**
   * Uses Horner's rule on the bits of the factors, which needs only loops that the JIT compiler
   * vectorizes.
   */
  private static void sumBlock(int[] factors, long[][] words, long[] sum) {
    Arrays.fill(sum, 0);
    for (int bit = 0x80; bit > 0; bit >>= 1) {
      for (int i = 0; i < factors.length; i++) {
        if ((factors[i] & bit) != 0) {
          add(sum, words[i]);
        }
      }
      if (bit > 1) {
        doubleEachByte(sum);
      }
    }
  }

  private static void add(long[] sum, long[] words) {
    for (int i = 0; i < BLOCK_WORDS; i++) {
      sum[i] ^= words[i];
    }
  }

  private static void doubleEachByte(long[] words) {
    for (int i = 0; i < BLOCK_WORDS; i++) {
      long high = words[i] & HIGH_BITS;
      words[i] = ((words[i] ^ high) << 1) ^ (((high << 1) - (high >>> 7)) & REDUCTION);
    }
  }
}
