package io.oncefs.master.tables.memory;

import io.oncefs.master.tables.CachedStore;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.TypedTables;
import java.util.function.Supplier;

/**
 * Creates tables in memory. They survive a simulated crash, because the restarted master is given
 * the same store.
 */
public final class MemoryTables {
  private static final long CACHED_BYTES = 64 << 10;

  private MemoryTables() {}

  /**
   * Holds tables and a function that serializes their contents. Equal rows give equal images,
   * however they were written.
   */
  public record Imaged(TableStore tables, Supplier<byte[]> image) {}

  /** Returns an empty store that can be compared with others. */
  public static Imaged imaged() {
    MemoryStore store = new MemoryStore();
    return new Imaged(new TypedTables(store), store::image);
  }

  /**
   * Returns an empty store with a row cache like a master's, but so small that rows are evicted.
   */
  public static TableStore create() {
    return observed().tables();
  }

  /**
   * Holds the tables of {@link #create}, and views of them that bypass the row cache. An observer
   * that reads every row would otherwise evict the rows that the master has cached.
   */
  public record Observed(TableStore tables, Supplier<ReadView> uncached) {}

  /** Returns an empty store for a master that is watched after every entry. */
  public static Observed observed() {
    MemoryStore store = new MemoryStore();
    return new Observed(
        new TypedTables(new CachedStore(store, CACHED_BYTES)), new TypedTables(store)::view);
  }
}
