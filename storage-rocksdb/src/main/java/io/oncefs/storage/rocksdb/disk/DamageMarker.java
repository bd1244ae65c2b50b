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

  /** Leaves the note durably, if it is damage that failed a write or a merge. */
  public static void leave(Path store, Exception failed) {
    if (failed instanceof RocksDBException && ReadErrors.isDamage(failed)) {
      try {
        Path note = store.resolve(FILE);
        Files.writeString(note, String.valueOf(failed.getMessage()), StandardCharsets.UTF_8);
        StoreProperties.sync(note);
        StoreProperties.sync(store);
      } catch (IOException unwritten) {
        failed.addSuppressed(unwritten);
      }
    }
  }

  public static void check(Path store, ClusterId cluster) throws StoreUnusable {
    Path note = store.resolve(FILE);
    if (!Files.exists(note)) {
      return;
    }
    String found;
    try {
      found = Files.readString(note, StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      found = "see " + note + ", which cannot be read: " + unreadable.getMessage();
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
