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

  /** Leaves the note durably. It counts by being there, whatever is in it. */
  public static void leave(Path store, String why) throws StoreFailed {
    Path note = store.resolve(FILE);
    try {
      Files.writeString(note, why, StandardCharsets.UTF_8);
      StoreProperties.sync(note);
      StoreProperties.sync(store);
    } catch (IOException unwritten) {
      throw new StoreFailed(note + " cannot be written", unwritten);
    }
  }

  public static void check(Path store, StoreProperties properties) throws StoreUnusable {
    Path note = store.resolve(FILE);
    if (!Files.exists(note)) {
      return;
    }
    String why;
    try {
      why = Files.readString(note, StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      why = "see " + note + ", which cannot be read: " + unreadable.getMessage();
    }
    throw new StoreUnusable(
        store
            + " holds a copy of store "
            + properties.store()
            + ", which the masters refused ("
            + why
            + "). It may lack acknowledged data, so it will not start."
            + " If the other directory is the copy, stop that server, remove "
            + note
            + " and start this one. Otherwise: "
            + RecoveryHints.quarantine(properties.cluster(), store),
        null);
  }
}
