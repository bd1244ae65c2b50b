package io.oncefs.master.tables;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A write of the engine; the cache follows when it is committed. The engine hears of rows only when
 * it has to, for a cursor or the commit, and in the order of their keys: the commands of an entry
 * write the same counters and directories again and again.
 */
final class CachedWrite implements ByteWrite {
  private final ByteWrite engine;
  private final RowCache cache;
  private final long version;
  private final Map<RowKey, CachedRow> written = new HashMap<>();
  private final SortedMap<RowKey, CachedRow> held = new TreeMap<>();

  CachedWrite(ByteWrite engine, RowCache cache) {
    this.engine = engine;
    this.cache = cache;
    this.version = cache.version();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    CachedRow row = held.get(new RowKey(key));
    return row == null ? engine.get(key) : row.bytes();
  }

  @Override
  public <V> @Nullable V get(byte[] key, Codec<V> codec) {
    RowKey wanted = new RowKey(key);
    CachedRow row = written.get(wanted);
    if (row == null) {
      row = cache.find(wanted, version);
    }
    if (row == null) {
      row = CachedRow.of(engine.get(key));
      cache.keep(wanted, row, version);
    }
    return row.value(codec);
  }

  @Override
  public ByteCursor cursor() {
    handOver();
    return engine.cursor();
  }

  @Override
  public ByteCursor cursor(byte[] lower, byte[] upper) {
    handOver();
    return engine.cursor(lower, upper);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    hold(new RowKey(key), CachedRow.of(value));
  }

  @Override
  public void delete(byte[] key) {
    hold(new RowKey(key), CachedRow.ABSENT);
  }

  private void hold(RowKey key, CachedRow row) {
    written.put(key, row);
    held.put(key, row);
  }

  private void handOver() {
    held.forEach(
        (key, row) -> {
          byte[] value = row.bytes();
          if (value == null) {
            engine.delete(key.bytes());
          } else {
            engine.put(key.bytes(), value);
          }
        });
    held.clear();
  }

  @Override
  public void commit(AppliedPosition position) {
    handOver();
    cache.change(written, () -> engine.commit(position));
  }

  @Override
  public void close() {
    engine.close();
  }
}
