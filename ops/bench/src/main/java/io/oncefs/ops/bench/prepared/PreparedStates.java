package io.oncefs.ops.bench.prepared;

import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/** Caches prepared tables in a directory, so that later runs can reuse them. */
public final class PreparedStates {
  /** Used only while the tables are written. The masters have their own settings. */
  private static final RocksMemory MEMORY = new RocksMemory(64L << 20, 64L << 20, 1L << 20);

  private final Path directory;

  public PreparedStates(Path directory) {
    this.directory = directory;
  }

  /**
   * Opens the tables of a population, and first generates them if they are missing or incomplete.
   *
   * @param name the cache key
   */
  public TableStore open(String name, Population population, LongConsumer progress)
      throws IOException {
    Path finished = directory.resolve(name);
    if (!Files.exists(finished)) {
      Path unfinished = directory.resolve(name + ".unfinished");
      DurableFiles.deleteTree(unfinished);
      Files.createDirectories(directory);
      try (TableStore tables = RocksTables.open(unfinished, MEMORY)) {
        new PreparedTables(tables, population).write(progress);
      }
      // Otherwise each master would compact them during the measurement.
      RocksTables.compact(unfinished, MEMORY);
      DurableFiles.publish(unfinished, finished);
    }
    TableStore tables = RocksTables.open(finished, MEMORY);
    if (tables.applied().equals(AppliedPosition.NOTHING)) {
      tables.close();
      throw new IOException(finished + " is damaged; remove it and start again");
    }
    return tables;
  }
}
