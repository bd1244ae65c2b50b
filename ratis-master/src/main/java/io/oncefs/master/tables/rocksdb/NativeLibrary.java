package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.TableStoreException;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library. If it is not on the Java library path, it is unpacked from the
 * jar into the directory that {@code ROCKSDB_SHAREDLIB_DIR} names, or else into the tables'
 * directory. It has a fixed name there, so a killed master leaves at most one copy, which the next
 * start replaces.
 */
final class NativeLibrary {
  private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private NativeLibrary() {}

  /**
   * Loads the library. Call it before any other use of RocksDB.
   *
   * @param directory the tables' directory, which must exist
   */
  static void load(Path directory) {
    try {
      if (System.getenv(DIRECTORY_VARIABLE) == null) {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
      }
      RocksDB.loadLibrary();
    } catch (IOException | RuntimeException | UnsatisfiedLinkError refused) {
      throw new TableStoreException(
          "RocksDB's native library cannot be loaded. Set "
              + DIRECTORY_VARIABLE
              + " to a directory of yours on a file system that is not mounted noexec, and start"
              + " again",
          refused);
    }
  }
}
