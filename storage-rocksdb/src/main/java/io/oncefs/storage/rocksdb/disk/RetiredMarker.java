package io.oncefs.storage.rocksdb.disk;

import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreUnusable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Manages the file {@code retired}. It is written when the masters refuse this store in favour of a
 * copy, and makes later starts refuse it. Otherwise its generation would grow with each start until
 * the masters accepted it.
 */
public final class RetiredMarker {
  static final String FILE = "retired";

  private RetiredMarker() {}

  /** Writes the marker durably. Only its existence matters; the text is for people. */
  public static void write(Path store, String reason) throws StoreFailed {
    Path marker = store.resolve(FILE);
    try {
      Files.writeString(marker, reason, StandardCharsets.UTF_8);
      StoreProperties.sync(marker);
      StoreProperties.sync(store);
    } catch (IOException unwritten) {
      throw new StoreFailed(marker + " cannot be written", unwritten);
    }
  }

  public static void check(Path store, StoreProperties properties) throws StoreUnusable {
    Path marker = store.resolve(FILE);
    if (!Files.exists(marker)) {
      return;
    }
    String reason;
    try {
      reason = Files.readString(marker, StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      reason = "see " + marker + ", which cannot be read: " + unreadable.getMessage();
    }
    throw new StoreUnusable(
        store
            + " holds a copy of store "
            + properties.store()
            + ", which the masters refused ("
            + reason
            + "). It may lack acknowledged data, so it will not start."
            + " If the other directory is the copy, stop that server, remove "
            + marker
            + " and start this one. Otherwise: "
            + RecoveryHints.quarantine(properties.cluster(), store),
        null);
  }
}
