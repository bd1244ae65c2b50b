package io.oncefs.master.tables;

/**
 * Reads and writes a table while an entry is applied. Reads see the entry's own writes over the
 * committed rows.
 *
 * <p>It may be used only within {@link TableStore#apply}, on that thread. Any other call throws
 * {@link IllegalStateException}. Readers use {@link TableStore#view}.
 */
public interface Table<K, V> extends Rows<K, V> {
  void put(K key, V value);

  /** Removes the row if there is one. */
  void delete(K key);
}
