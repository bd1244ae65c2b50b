package io.oncefs.master.tables.rocksdb;

import io.oncefs.common.LogHeaders;
import io.oncefs.master.tables.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Detects and records damage to a database's files. Opening a database reads few blocks, so a
 * corrupt block that is found later is recorded in a marker file. Otherwise every start would run
 * until it reached that block, and fail there.
 */
final class Damage {
  private static final String MARKER = "DAMAGED";

  private Damage() {}

  static RocksDBException of(String message) {
    return new RocksDBException(
        message, new Status(Status.Code.Corruption, Status.SubCode.None, message));
  }

  /** Whether damage is the reason why a database did not open. */
  static boolean preventedOpen(RocksDBException failure) {
    return has(failure, Status.Code.Corruption) || has(failure, Status.Code.InvalidArgument);
  }

  private static boolean has(RocksDBException failure, Status.Code code) {
    Status status = failure.getStatus();
    return status != null && status.getCode() == code;
  }

  /** Writes the marker file if an open database has failed because of corruption. */
  static void recordIfCorrupt(Path directory, RocksDBException failure) {
    if (has(failure, Status.Code.Corruption)) {
      try {
        DurableFiles.write(
            directory.resolve(MARKER), failure.toString().getBytes(StandardCharsets.UTF_8));
      } catch (IOException writeFailure) {
        failure.addSuppressed(writeFailure);
      }
    }
  }

  /**
   * Checks before opening that there is no marker file, and that {@link LogHeaders} finds no
   * damage.
   */
  static void requireNone(Path directory) throws RocksDBException {
    Path marker = directory.resolve(MARKER);
    try {
      String damage =
          Files.exists(marker) ? Files.readString(marker) : LogHeaders.damage(directory);
      if (damage != null) {
        throw of(damage);
      }
    } catch (IOException unreadable) {
      throw new RocksDBException(directory + " cannot be read: " + unreadable);
    }
  }
}
