package io.oncefs.master.tables;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads one table from raw rows, and decodes its keys and values. */
final class TypedRows<K, V> implements Rows<K, V> {
  private final ByteReader bytes;
  private final KeySpace<K> keys;
  private final Codec<V> values;
  private final boolean cached;

  TypedRows(ByteReader bytes, TableSpec<K, V> spec, KeySpace<K> keys) {
    this.bytes = bytes;
    this.keys = keys;
    this.values = spec.values();
    this.cached = spec.cached();
  }

  @Override
  public @Nullable V get(K key) {
    byte[] stored = keys.stored(key);
    if (cached) {
      return bytes.get(stored, values);
    }
    byte[] row = bytes.get(stored);
    return row == null ? null : values.decode(row);
  }

  @Override
  public List<@Nullable V> getAll(List<K> wanted) {
    List<byte[]> stored = wanted.stream().map(keys::stored).toList();
    if (cached) {
      return bytes.getAll(stored, values);
    }
    List<@Nullable V> found = new ArrayList<>(stored.size());
    for (byte @Nullable [] row : bytes.getAll(stored)) {
      found.add(row == null ? null : values.decode(row));
    }
    return found;
  }

  @Override
  public Cursor<K, V> scan(@Nullable K from, @Nullable K toExclusive) {
    return cursor(from, toExclusive, false);
  }

  @Override
  public Cursor<K, V> scanDown(@Nullable K from, @Nullable K toExclusive) {
    return cursor(from, toExclusive, true);
  }

  private Cursor<K, V> cursor(@Nullable K from, @Nullable K toExclusive, boolean descending) {
    byte[] lower = keys.lower(from);
    byte[] upper = keys.upper(toExclusive);
    return new TypedCursor<>(bytes.cursor(lower, upper), keys, values, lower, upper, descending);
  }
}
