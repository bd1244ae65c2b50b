package io.oncefs.master.tables;

import java.util.regex.Pattern;

/**
 * Defines a table's name and encodings.
 *
 * <p>The name is part of the disk format, so renaming a table loses its rows.
 *
 * @param name lower-case letters, digits and {@code -}, at most 64 characters, unique in a store
 * @param cached whether rows are cached in memory after they are read
 */
public record TableSpec<K, V>(String name, KeyCodec<K> keys, Codec<V> values, boolean cached) {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,63}");

  public TableSpec(String name, KeyCodec<K> keys, Codec<V> values) {
    this(name, keys, values, true);
  }

  public TableSpec {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("table name '" + name + "' does not match " + NAME);
    }
  }

  /** Returns this table without caching, for rows that are seldom read twice. */
  public TableSpec<K, V> uncached() {
    return new TableSpec<>(name, keys, values, false);
  }
}
