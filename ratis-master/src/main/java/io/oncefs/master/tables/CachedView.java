package io.oncefs.master.tables;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a view of the engine, and uses the cache as long as no later entry has been applied. */
final class CachedView implements ByteView {
  private final ByteView engine;
  private final RowCache cache;
  private final long version;
  private volatile boolean closed;

  /**
   * @param version the cache version that corresponds to the view
   */
  CachedView(ByteView engine, RowCache cache, long version) {
    this.engine = engine;
    this.cache = cache;
    this.version = version;
  }

  @Override
  public AppliedPosition position() {
    return engine.position();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return engine.get(key);
  }

  @Override
  public <V> @Nullable V get(byte[] key, Codec<V> codec) {
    RowKey rowKey = new RowKey(key);
    CachedRow row = find(rowKey);
    if (row == null) {
      row = cacheRow(rowKey, engine.get(key));
    }
    return row.value(codec);
  }

  @Override
  public <V> List<@Nullable V> getAll(List<byte[]> keys, Codec<V> codec) {
    CachedRow[] rows = new CachedRow[keys.size()];
    List<RowKey> missing = new ArrayList<>();
    for (int i = 0; i < rows.length; i++) {
      RowKey rowKey = new RowKey(keys.get(i));
      rows[i] = find(rowKey);
      if (rows[i] == null) {
        missing.add(rowKey);
      }
    }
    if (!missing.isEmpty()) {
      Iterator<RowKey> missingKeys = missing.iterator();
      Iterator<byte @Nullable []> found =
          engine.getAll(missing.stream().map(RowKey::bytes).toList()).iterator();
      for (int i = 0; i < rows.length; i++) {
        if (rows[i] == null) {
          rows[i] = cacheRow(missingKeys.next(), found.next());
        }
      }
    }
    List<@Nullable V> values = new ArrayList<>(rows.length);
    Arrays.asList(rows).forEach(row -> values.add(row.value(codec)));
    return values;
  }

  private @Nullable CachedRow find(RowKey key) {
    if (closed) {
      throw new IllegalStateException("the view is closed");
    }
    return cache.find(key, version);
  }

  private CachedRow cacheRow(RowKey key, byte @Nullable [] bytes) {
    CachedRow row = CachedRow.of(bytes);
    cache.put(key, row, version);
    return row;
  }

  @Override
  public ByteCursor cursor() {
    return engine.cursor();
  }

  @Override
  public ByteCursor cursor(byte[] lower, byte[] upper) {
    return engine.cursor(lower, upper);
  }

  @Override
  public void close() {
    closed = true;
    engine.close();
  }
}
