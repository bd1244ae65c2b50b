package io.oncefs.master.tables;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a write of the engine, and updates the cache when it commits. Changes are buffered until a
 * cursor or the commit needs them, and are then passed to the engine in key order. That helps
 * because the commands of an entry write the same counters and directories repeatedly.
 */
final class CachedWrite implements ByteWrite {
  private final ByteWrite engine;
  private final RowCache cache;
  private final long version;
  private final Map<RowKey, CachedRow> written = new HashMap<>();
  private final SortedMap<RowKey, CachedRow> buffered = new TreeMap<>();

  CachedWrite(ByteWrite engine, RowCache cache) {
    this.engine = engine;
    this.cache = cache;
    this.version = cache.version();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    CachedRow row = buffered.get(new RowKey(key));
    return row == null ? engine.get(key) : row.bytes();
  }

  @Override
  public <V> @Nullable V get(byte[] key, Codec<V> codec) {
    RowKey rowKey = new RowKey(key);
    CachedRow row = written.get(rowKey);
    if (row == null) {
      row = cache.find(rowKey, version);
    }
    if (row == null) {
      row = CachedRow.of(engine.get(key));
      cache.put(rowKey, row, version);
    }
    return row.value(codec);
  }

  @Override
  public ByteCursor cursor() {
    flush();
    return engine.cursor();
  }

  @Override
  public ByteCursor cursor(byte[] lower, byte[] upper) {
    flush();
    return engine.cursor(lower, upper);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    buffer(new RowKey(key), CachedRow.of(value));
  }

  @Override
  public void delete(byte[] key) {
    buffer(new RowKey(key), CachedRow.ABSENT);
  }

  private void buffer(RowKey key, CachedRow row) {
    written.put(key, row);
    buffered.put(key, row);
  }

  private void flush() {
    buffered.forEach(
        (key, row) -> {
          byte[] value = row.bytes();
          if (value == null) {
            engine.delete(key.bytes());
          } else {
            engine.put(key.bytes(), value);
          }
        });
    buffered.clear();
  }

  @Override
  public void commit(AppliedPosition position) {
    flush();
    cache.change(written, () -> engine.commit(position));
  }

  @Override
  public void close() {
    engine.close();
  }
}
