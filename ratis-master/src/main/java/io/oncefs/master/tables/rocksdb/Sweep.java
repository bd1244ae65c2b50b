package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.ByteCursor;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up many rows in one pass of a cursor. A separate lookup would consult the filters and
 * indexes of every candidate table file, whereas neighbouring rows are one step apart.
 */
final class Sweep {
  /** The most steps toward the next key, after which a seek is cheaper. */
  private static final int STEPS_MAX = 3;

  private final ByteCursor cursor;
  private byte @Nullable [] currentKey;
  private boolean exhausted;

  private Sweep(ByteCursor cursor) {
    this.cursor = cursor;
  }

  /** Returns the values of these keys in their order, with null for a missing row. */
  static List<byte @Nullable []> over(ByteCursor cursor, List<byte[]> keys) {
    byte[][] values = new byte[keys.size()][];
    Sweep sweep = new Sweep(cursor);
    IntStream.range(0, keys.size())
        .boxed()
        .sorted(Comparator.comparing(keys::get, Arrays::compareUnsigned))
        .forEach(i -> values[i] = sweep.advanceTo(keys.get(i)) ? cursor.value() : null);
    return Arrays.asList(values);
  }

  /**
   * Advances to this key, which must not be below the previous one. Returns whether its row exists.
   */
  private boolean advanceTo(byte[] key) {
    int steps = 0;
    while (currentKey != null && steps < STEPS_MAX && Arrays.compareUnsigned(currentKey, key) < 0) {
      afterMove(cursor.next());
      steps++;
    }
    if (!exhausted && (currentKey == null || Arrays.compareUnsigned(currentKey, key) < 0)) {
      afterMove(cursor.seek(key));
    }
    return currentKey != null && Arrays.equals(currentKey, key);
  }

  private void afterMove(boolean onRow) {
    currentKey = onRow ? cursor.key() : null;
    exhausted = !onRow;
  }
}
