package io.oncefs.storage.rocksdb.disk;

import io.oncefs.chunk.store.StoreUnusable;
import io.oncefs.common.ClusterId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;

/**
 * Manages the file {@code damaged}. It is written when a compaction meets an unreadable block, and
 * makes the next start refuse the store. Otherwise the server would restart, accept new chunks, and
 * fail at the same block again.
 */
public final class DamageMarker {
  static final String FILE = "damaged";

  private DamageMarker() {}

  /** Writes the marker durably, if the write or compaction failed because of damage. */
  public static void write(Path store, Exception failed) {
    if (failed instanceof RocksDBException && ReadErrors.isDamage(failed)) {
      try {
        Path marker = store.resolve(FILE);
        Files.writeString(marker, String.valueOf(failed.getMessage()), StandardCharsets.UTF_8);
        StoreProperties.sync(marker);
        StoreProperties.sync(store);
      } catch (IOException unwritten) {
        failed.addSuppressed(unwritten);
      }
    }
  }

  public static void check(Path store, ClusterId cluster) throws StoreUnusable {
    Path marker = store.resolve(FILE);
    if (!Files.exists(marker)) {
      return;
    }
    String found;
    try {
      found = Files.readString(marker, StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      found = "see " + marker + ", which cannot be read: " + unreadable.getMessage();
    }
    throw new StoreUnusable(
        "a table file of "
            + store
            + " is damaged ("
            + found
            + "), so the store cannot be written. "
            + RecoveryHints.quarantine(cluster, store),
        null);
  }
}
