package io.oncefs.master.tables;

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

  @Override
  void close();
}
