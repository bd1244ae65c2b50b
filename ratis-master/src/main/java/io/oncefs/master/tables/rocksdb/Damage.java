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
 * What is wrong with a database's files. Opening reads few of their blocks, so who meets a bad one
 * later leaves a note: else each start would go as far as that block, and end there.
 */
final class Damage {
  private static final String NOTE = "DAMAGED";

  private Damage() {}

  static RocksDBException of(String what) {
    return new RocksDBException(
        what, new Status(Status.Code.Corruption, Status.SubCode.None, what));
  }

  /** Whether that is why a database did not open. */
  static boolean prevented(RocksDBException failure) {
    return has(failure, Status.Code.Corruption) || has(failure, Status.Code.InvalidArgument);
  }

  private static boolean has(RocksDBException failure, Status.Code code) {
    Status status = failure.getStatus();
    return status != null && status.getCode() == code;
  }

  /** Leaves a note if that is what a database in use failed of. */
  static void note(Path directory, RocksDBException failure) {
    if (has(failure, Status.Code.Corruption)) {
      try {
        DurableFiles.write(
            directory.resolve(NOTE), failure.toString().getBytes(StandardCharsets.UTF_8));
      } catch (IOException notNoted) {
        failure.addSuppressed(notNoted);
      }
    }
  }

  /** Before opening: there is no note, and {@link LogHeaders} finds nothing. */
  static void requireNone(Path directory) throws RocksDBException {
    Path note = directory.resolve(NOTE);
    try {
      String damage = Files.exists(note) ? Files.readString(note) : LogHeaders.damage(directory);
      if (damage != null) {
        throw of(damage);
      }
    } catch (IOException unreadable) {
      throw new RocksDBException(directory + " cannot be read: " + unreadable);
    }
  }
}
