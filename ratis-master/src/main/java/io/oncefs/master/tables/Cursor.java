package io.oncefs.master.tables;

/**
 * Iterates over rows: {@code while (cursor.next()) use(cursor.key(), cursor.value())}.
 *
 * <p>It starts before the first row. {@code key} and {@code value} decode the current row, and
 * throw {@link IllegalStateException} if there is none. Not thread-safe.
 */
public interface Cursor<K, V> extends AutoCloseable {
  /** Moves to the next row. Returns false at the end, and on every later call. */
  boolean next();

  K key();

  V value();

  @Override
  void close();
}
