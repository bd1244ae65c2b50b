package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.CachedStore;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.TypedTables;
import java.nio.file.Path;

/** Opens tables that RocksDB stores in a directory. */
public final class RocksTables {
  private RocksTables() {}

  /**
   * Opens the tables in the directory, or creates empty ones.
   *
   * <p>Damaged tables are set aside and replaced by empty ones at {@link
   * io.oncefs.master.tables.AppliedPosition#NOTHING}. The caller then restores them from a
   * checkpoint and the log.
   *
   * @throws io.oncefs.master.tables.TableStoreException if the directory cannot be used, for
   *     example because another process has the tables open
   */
  public static TableStore open(Path directory, RocksMemory memory) {
    return new TypedTables(
        new CachedStore(RocksStore.open(directory, memory), memory.rowCacheBytes()));
  }

  /**
   * Fully compacts the tables in the directory, which must not be open. Use it after a bulk load,
   * so that the next user finds nothing left to compact.
   */
  public static void compact(Path directory, RocksMemory memory) {
    RocksStore.compact(directory, memory);
  }
}
