package io.oncefs.master.tables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a table, whose rows are sorted by their encoded keys. */
public interface Rows<K, V> {
  @Nullable V get(K key);

  /**
   * Returns the result of {@link #get} for each key, in order. It is cheaper than separate calls,
   * especially for neighbouring keys. An entry that is being applied keeps the rows, so that it can
   * read them again cheaply.
   */
  List<@Nullable V> getAll(List<K> keys);

  /**
   * Scans the rows with {@code from <= key < toExclusive} in ascending order. A null bound means no
   * bound.
   *
   * <p>Close the cursor, because it holds native memory. The table must not be written while the
   * cursor is open.
   */
  Cursor<K, V> scan(@Nullable K from, @Nullable K toExclusive);

  /** Scans the same rows as {@link #scan}, in descending order. */
  Cursor<K, V> scanDown(@Nullable K from, @Nullable K toExclusive);
}
