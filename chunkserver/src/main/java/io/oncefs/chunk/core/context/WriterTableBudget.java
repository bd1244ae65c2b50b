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
        public void grown(long bytes) {}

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

  /** A table has grown by so much; less than nothing if it shrank or is gone. */
  void grown(long bytes);

  /** Which tables may be in question. */
  WriterTableLimits limits();

  /** Whether a table of this size may be taken in; a small one always may. */
  boolean hasRoom(long bytes);

  /** Whether there is too much. */
  boolean isExceeded();

  /** Whether there is half as much again as there should be. */
  boolean isFarExceeded();

  /** Whether there will soon be too much. */
  boolean isTight();
}
