package io.oncefs.master.core.rows;

import io.oncefs.master.tables.Cursor;
import java.util.ArrayList;
import java.util.List;

/** Runs short scans with a row limit. */
public final class Scans {
  private Scans() {}

  /**
   * Returns the keys of at most {@code max} rows. Closes the cursor, so that the table can be
   * written.
   */
  public static <K> List<K> keys(Cursor<K, ?> cursor, int max) {
    List<K> keys = new ArrayList<>();
    try (cursor) {
      while (keys.size() < max && cursor.next()) {
        keys.add(cursor.key());
      }
    }
    return keys;
  }

  /** Returns the values of at most {@code max} rows, and closes the cursor. */
  public static <V> List<V> values(Cursor<?, V> cursor, int max) {
    List<V> values = new ArrayList<>();
    try (cursor) {
      while (values.size() < max && cursor.next()) {
        values.add(cursor.value());
      }
    }
    return values;
  }
}
