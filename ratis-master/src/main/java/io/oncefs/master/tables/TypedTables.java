package io.oncefs.master.tables;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Implements typed tables on a {@link ByteStore}. It is the part of a {@link TableStore} that all
 * engines share.
 */
public final class TypedTables implements TableStore {
  private final ByteStore bytes;
  private final Map<String, TableSpec<?, ?>> specs = new ConcurrentHashMap<>();
  private volatile @Nullable OpenEntry current;

  public TypedTables(ByteStore bytes) {
    this.bytes = bytes;
  }

  @Override
  public <K, V> Table<K, V> table(TableSpec<K, V> spec) {
    TableSpec<?, ?> known = specs.putIfAbsent(spec.name(), spec);
    if (known != null && !known.equals(spec)) {
      throw new IllegalArgumentException("two specs for the table '" + spec.name() + "'");
    }
    return new TypedTable<>(spec, this::openEntry);
  }

  private OpenEntry openEntry() {
    OpenEntry open = current;
    if (open == null) {
      throw new IllegalStateException("no entry is being applied; readers use a view");
    }
    return open;
  }

  @Override
  public void apply(AppliedPosition position, Runnable body) {
    requireIdle();
    if (!applied().isBehind(position)) {
      throw new IllegalStateException(position + " does not follow " + applied());
    }
    OpenEntry entry = new OpenEntry(bytes.begin());
    current = entry;
    try {
      body.run();
      entry.requireNoCursor();
      entry.write().commit(position);
    } finally {
      current = null;
      entry.close();
    }
  }

  @Override
  public void load(AppliedPosition position, List<RawRow> rows) {
    apply(position, () -> rows.forEach(each -> openEntry().write().put(each.key(), each.value())));
  }

  private void requireIdle() {
    if (current != null) {
      throw new IllegalStateException("an entry is being applied");
    }
  }

  @Override
  public AppliedPosition applied() {
    return bytes.applied();
  }

  @Override
  public ReadView view() {
    OpenEntry open = current;
    if (open != null && open.isOwnedByCurrentThread()) {
      throw new IllegalStateException("an entry reads its tables, not a view");
    }
    return new TypedView(bytes.view());
  }

  @Override
  public void checkpoint(Path directory) {
    requireIdle();
    bytes.checkpoint(directory);
  }

  @Override
  public void verify() {
    bytes.verify();
  }

  @Override
  public void restore(Path checkpoint) {
    requireIdle();
    bytes.restore(checkpoint);
  }

  @Override
  public void close() {
    bytes.close();
  }

  private record TypedView(ByteView bytes) implements ReadView {
    @Override
    public AppliedPosition position() {
      return bytes.position();
    }

    @Override
    public <K, V> Rows<K, V> rows(TableSpec<K, V> spec) {
      return new TypedRows<>(bytes, spec, new KeySpace<>(spec.name(), spec.keys()));
    }

    @Override
    public List<RawRow> rawRows(@Nullable RawRow after, int limit) {
      List<RawRow> rows = new ArrayList<>();
      // Keys that begin with a zero belong to the engine.
      byte[] from =
          after == null ? new byte[] {1} : Arrays.copyOf(after.key(), after.key().length + 1);
      try (ByteCursor cursor = bytes.cursor()) {
        long size = 0;
        for (boolean found = cursor.seek(from); found && size < limit; found = cursor.next()) {
          RawRow row = new RawRow(cursor.key(), cursor.value());
          rows.add(row);
          size += row.key().length + row.value().length;
        }
      }
      return rows;
    }

    @Override
    public void close() {
      bytes.close();
    }
  }
}
