package io.oncefs.master.tables;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps a table's keys to stored keys of the form {@code name 00 key}. A name has no byte below
 * {@code 2D}, so tables do not interleave. Keys that begin with {@code 00} are reserved for the
 * storage engine.
 */
final class KeySpace<K> {
  private static final byte SEPARATOR = 0x00;
  private static final byte AFTER_SEPARATOR = 0x01;

  private final byte[] prefix;
  private final byte[] end;
  private final KeyCodec<K> codec;

  KeySpace(String table, KeyCodec<K> codec) {
    byte[] name = table.getBytes(StandardCharsets.US_ASCII);
    this.prefix = Arrays.copyOf(name, name.length + 1);
    prefix[name.length] = SEPARATOR;
    this.end = prefix.clone();
    end[name.length] = AFTER_SEPARATOR;
    this.codec = codec;
  }

  byte[] stored(K key) {
    byte[] encoded = codec.encode(key);
    byte[] stored = Arrays.copyOf(prefix, prefix.length + encoded.length);
    System.arraycopy(encoded, 0, stored, prefix.length, encoded.length);
    return stored;
  }

  K key(byte[] stored) {
    return codec.decode(Arrays.copyOfRange(stored, prefix.length, stored.length));
  }

  /** Returns the inclusive lower bound of a scan. */
  byte[] lower(@Nullable K from) {
    return from == null ? prefix : stored(from);
  }

  /** Returns the exclusive upper bound of a scan. */
  byte[] upper(@Nullable K toExclusive) {
    return toExclusive == null ? end : stored(toExclusive);
  }
}
