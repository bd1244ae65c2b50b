package io.oncefs.storage.rocksdb.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.storage.rocksdb.format.CorruptRow;
import java.io.IOException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Tests the classification of errors, with real messages and codes of the operating system and
 * RocksDB.
 */
class ReadErrorsTest {
  private static RocksDBException rocksError(Status.Code code, Status.SubCode sub, String message) {
    return new RocksDBException(message, new Status(code, sub, message));
  }

  @Test
  void unreadableDataIsDamage() {
    assertTrue(ReadErrors.isDamage(new IOException("Input/output error")));
    assertTrue(ReadErrors.isDamage(new FileSystemException("/s/a", null, "Input/output error")));
    assertTrue(ReadErrors.isDamage(new CorruptRow("a checksum")));
    assertTrue(
        ReadErrors.isDamage(
            rocksError(Status.Code.Corruption, Status.SubCode.None, "block checksum mismatch")));
    assertTrue(
        ReadErrors.isDamage(
            rocksError(
                Status.Code.IOError,
                Status.SubCode.None,
                "While pread offset 1046189 len 16095: /s/db/000028.sst: Input/output error")));
    assertTrue(
        ReadErrors.isDamage(
            rocksError(
                Status.Code.IOError,
                Status.SubCode.Undefined,
                "While open a file for random read: /s/db/000009.sst: No such file or directory")));
  }

  @Test
  void theErrorTextsOfMuslAndMacOsAreRecognized() {
    assertTrue(ReadErrors.isDamage(new IOException("I/O error")));
    assertTrue(ReadErrors.isDamage(new FileSystemException("/s/a", null, "I/O error")));
    assertFalse(ReadErrors.isDamage(new IOException("Remote I/O error")));
    assertTrue(DiskFullErrors.isCauseOf(new IOException("Quota exceeded")));
    assertTrue(
        DiskFullErrors.isCauseOf(new FileSystemException("/s/a", null, "Disc quota exceeded")));
  }

  @Test
  void resourceExhaustionIsNotDamage() {
    assertFalse(ReadErrors.isDamage(new FileSystemException("/s/a", null, "Too many open files")));
    assertFalse(ReadErrors.isDamage(new IOException("Cannot allocate memory")));
    assertFalse(
        ReadErrors.isDamage(
            rocksError(
                Status.Code.IOError,
                Status.SubCode.None,
                "While open a file for random read: /s/db/000009.sst: Too many open files")));
    assertFalse(
        ReadErrors.isDamage(
            rocksError(Status.Code.TimedOut, Status.SubCode.LockTimeout, "too late")));
  }
}
