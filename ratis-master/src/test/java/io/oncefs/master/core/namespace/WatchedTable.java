package io.oncefs.master.core.namespace;

import io.oncefs.master.tables.Cursor;
import io.oncefs.master.tables.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Wraps a table, and records the start key of each scan. */
record WatchedTable<K, V>(Table<K, V> table, List<@Nullable Object> scannedFrom)
    implements Table<K, V> {
  @Override
  public @Nullable V get(K key) {
    return table.get(key);
  }

  @Override
  public List<@Nullable V> getAll(List<K> keys) {
    return table.getAll(keys);
  }

  @Override
  public Cursor<K, V> scan(@Nullable K from, @Nullable K toExclusive) {
    scannedFrom.add(from);
    return table.scan(from, toExclusive);
  }

  @Override
  public Cursor<K, V> scanDown(@Nullable K from, @Nullable K toExclusive) {
    return table.scanDown(from, toExclusive);
  }

  @Override
  public void put(K key, V value) {
    table.put(key, value);
  }

  @Override
  public void delete(K key) {
    table.delete(key);
  }
}
