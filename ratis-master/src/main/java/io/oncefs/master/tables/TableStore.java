package io.oncefs.master.tables;

import java.nio.file.Path;
import java.util.List;

/**
 * Stores ordered, typed tables, with one atomic write for each applied log entry.
 *
 * <p><b>What the caller may rely on.</b> After a crash the tables hold exactly the writes of the
 * entries up to {@link #applied}, with no partial entry and no gap. A crash may lose a suffix of
 * the entries, which the replicated log then applies again. It never loses an entry that a {@link
 * #checkpoint} included.
 *
 * <p><b>What the caller must do.</b> Apply entries in log order, each once, from one thread at a
 * time. Close every view and cursor before the store.
 *
 * <p>A storage failure throws {@link TableStoreException}. The process must then stop, because it
 * is unknown what was written.
 */
public interface TableStore extends AutoCloseable {
  /**
   * Returns a table, which is created on first use. The same name always refers to the same rows.
   */
  <K, V> Table<K, V> table(TableSpec<K, V> spec);

  /**
   * Runs the body, and commits its writes atomically with the position. If the body throws, nothing
   * is written, {@link #applied} is unchanged, and the exception propagates.
   *
   * @throws IllegalStateException if the position is not ahead of {@link #applied}
   */
  void apply(AppliedPosition position, Runnable body);

  /** Like {@link #apply}, for a body that stores rows of {@link ReadView#rawRows}. */
  void load(AppliedPosition position, List<RawRow> rows);

  /**
   * Returns the position of the last applied entry; {@link AppliedPosition#NOTHING} in a new store.
   * Thread-safe.
   */
  AppliedPosition applied();

  /**
   * Returns a point-in-time view of all applied entries. Thread-safe, but must not be called within
   * {@link #apply}.
   */
  ReadView view();

  /**
   * Writes a copy of everything applied so far into a directory that does not exist yet, and forces
   * it to disk before it returns. The copy can be opened as a store. May be called by the applying
   * thread between entries.
   */
  void checkpoint(Path directory);

  /**
   * Verifies the table files, which checkpoints share. Thread-safe.
   *
   * @throws TableStoreException if a file is damaged
   */
  void verify();

  /**
   * Atomically replaces all contents with those of a checkpoint, which stays unchanged. Must be
   * called by the applying thread between entries. Existing views are not affected.
   */
  void restore(Path checkpoint);

  @Override
  void close();
}
