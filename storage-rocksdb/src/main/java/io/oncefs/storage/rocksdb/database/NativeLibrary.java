package io.oncefs.storage.rocksdb.database;

import io.oncefs.chunk.store.StoreUnusable;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library. If it is not on the Java library path, it is unpacked from the
 * jar into the directory that {@code ROCKSDB_SHAREDLIB_DIR} names, or else into the store's
 * directory. It has a fixed name there, so killed processes leave at most one copy.
 */
public final class NativeLibrary {
  private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private NativeLibrary() {}

  /** Loads it for a short-lived process, which deletes the unpacked copy when it exits. */
  public static void load() throws StoreUnusable {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | UnsatisfiedLinkError refused) {
      throw unusable(refused);
    }
  }

  /**
   * Loads it for a server, which may be killed.
   *
   * @param directory the store's directory, which this process has locked
   */
  public static void load(Path directory) throws StoreUnusable {
    if (System.getenv(DIRECTORY_VARIABLE) == null) {
      try {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
      } catch (IOException | RuntimeException | UnsatisfiedLinkError refused) {
        throw unusable(refused);
      }
    }
    load();
  }

  private static StoreUnusable unusable(Throwable refused) {
    return new StoreUnusable(
        "RocksDB's native library cannot be loaded: "
            + refused.getMessage()
            + ". Set "
            + DIRECTORY_VARIABLE
            + " to a directory of yours on a file system that is not mounted noexec, and start"
            + " again",
        refused);
  }
}
