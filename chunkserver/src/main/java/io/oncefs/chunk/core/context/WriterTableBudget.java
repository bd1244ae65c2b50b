package io.oncefs.chunk.core.context;

/**
 * Limits the memory of the writer tables of all chunks that a server leads. Each primary accounts
 * for its own.
 *
 * <p>Under pressure, idle chunks with large tables are sealed; their tables are on disk, and the
 * next append opens a new tail. Beyond the budget, a new large table is refused, so that the file
 * continues on another server. Busy large tables and idle small ones are then sealed too.
 */
public interface WriterTableBudget {
  /** Counts nothing, and has room for everything. */
  WriterTableBudget UNBOUNDED =
      new WriterTableBudget() {
        @Override
        public void add(long bytes) {}

        @Override
        public WriterTableLimits limits() {
          return WriterTableLimits.DEFAULT;
        }

        @Override
        public boolean hasRoom(long bytes) {
          return true;
        }

        @Override
        public boolean isExceeded() {
          return false;
        }

        @Override
        public boolean isFarExceeded() {
          return false;
        }

        @Override
        public boolean isTight() {
          return false;
        }
      };

  /** Records a change in the memory used. It is negative if a table shrank or was released. */
  void add(long bytes);

  WriterTableLimits limits();

  /** Whether a table of this size may be loaded. A small one always may. */
  boolean hasRoom(long bytes);

  /** Whether the tables use more than the budget. */
  boolean isExceeded();

  /** Whether the tables use more than one and a half times the budget. */
  boolean isFarExceeded();

  /** Whether the tables use nearly all of the budget. */
  boolean isTight();
}
