package io.oncefs.master.core.rows;

import io.oncefs.master.tables.Rows;
import io.oncefs.master.tables.TableSpec;

/**
 * Supplies readable tables: {@code view::rows} for committed rows, or {@code store::table} for the
 * rows that the entry being applied sees. Queries are written once and work on both.
 */
@FunctionalInterface
public interface RowSource {
  <K, V> Rows<K, V> rows(TableSpec<K, V> spec);
}
