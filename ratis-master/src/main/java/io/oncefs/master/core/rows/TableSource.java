package io.oncefs.master.core.rows;

import io.oncefs.master.tables.Table;
import io.oncefs.master.tables.TableSpec;

/** Supplies writable tables while an entry is applied, usually as {@code store::table}. */
@FunctionalInterface
public interface TableSource {
  <K, V> Table<K, V> table(TableSpec<K, V> spec);
}
