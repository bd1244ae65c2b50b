package io.oncefs.master.tables;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads raw rows, which are sorted by their keys as unsigned bytes. */
public interface ByteReader {
  byte @Nullable [] get(byte[] key);

  /**
   * Returns the decoded value of a row. A row is always read with its table's codec, and decoded
   * values are immutable, so an engine may cache them.
   */
  default <V> @Nullable V get(byte[] key, Codec<V> codec) {
    byte[] value = get(key);
    return value == null ? null : codec.decode(value);
  }

  /** Returns the result of {@link #get(byte[])} for each key, in order. */
  default List<byte @Nullable []> getAll(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      values.add(get(key));
    }
    return values;
  }

  /** Returns the result of {@link #get(byte[], Codec)} for each key, in order. */
  default <V> List<@Nullable V> getAll(List<byte[]> keys, Codec<V> codec) {
    List<@Nullable V> values = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      values.add(get(key, codec));
    }
    return values;
  }

  /** Returns an unpositioned cursor, which the caller must close. */
  ByteCursor cursor();

  /**
   * Returns a cursor for the rows from {@code lower} to just before {@code upper}. The bounds are a
   * hint, so it may still return other rows.
   */
  default ByteCursor cursor(byte[] lower, byte[] upper) {
    return cursor();
  }
}
