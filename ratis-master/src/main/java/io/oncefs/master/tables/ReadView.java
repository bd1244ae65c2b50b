package io.oncefs.master.tables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed rows of all tables as of one point in time. Later entries do not affect it.
 *
 * <p>It is thread-safe, but its cursors are not. It pins storage, so close it promptly, after its
 * cursors.
 */
public interface ReadView extends AutoCloseable {
  /** Returns the position of the last entry that the view includes. */
  AppliedPosition position();

  <K, V> Rows<K, V> rows(TableSpec<K, V> spec);

  /**
   * Returns the next rows of all tables, in the order of their stored keys. None are left if the
   * result is empty.
   *
   * @param after the last row of the previous call; null to begin
   * @param bytes the size at which no further row is added
   */
  List<RawRow> rawRows(@Nullable RawRow after, int bytes);

  @Override
  void close();
}
