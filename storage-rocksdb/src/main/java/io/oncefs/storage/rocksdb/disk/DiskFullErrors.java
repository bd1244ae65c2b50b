package io.oncefs.storage.rocksdb.disk;

import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Distinguishes a full disk from a broken one. An exceeded quota counts as full, although the disk
 * shows free space and RocksDB has no status code for it.
 */
public final class DiskFullErrors {
  /** The English texts of ENOSPC, and of EDQUOT in glibc, musl and macOS. */
  private static final List<String> MESSAGES =
      List.of(
          "No space left on device",
          "Disk quota exceeded",
          "Quota exceeded",
          "Disc quota exceeded");

  private DiskFullErrors() {}

  public static boolean isCauseOf(Exception failed) {
    Status status = failed instanceof RocksDBException refused ? refused.getStatus() : null;
    String message = String.valueOf(failed.getMessage());
    return (status != null && status.getSubCode() == Status.SubCode.NoSpace)
        || MESSAGES.stream().anyMatch(message::endsWith);
  }
}
