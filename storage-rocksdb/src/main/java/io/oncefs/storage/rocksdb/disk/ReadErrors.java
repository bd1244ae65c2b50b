package io.oncefs.storage.rocksdb.disk;

import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Classifies read errors. Wrong or unreadable data is damage, and the replica must be replaced.
 * Anything else, such as a lack of descriptors or memory, says nothing about the replica.
 */
public final class ReadErrors {
  /**
   * The English texts of EIO, EUCLEAN and EBADMSG in glibc, musl and macOS: the device cannot read
   * a block, or the file system found itself damaged. Java does not expose the error number.
   */
  private static final List<String> DAMAGED =
      List.of("Input/output error", "I/O error", "Structure needs cleaning", "Bad message");

  /** RocksDB's message for the same errors. Its status code is that of any I/O error. */
  private static final String BLOCK_FAILED = "While pread";

  private static final String NOT_OPENED = "While open a file for random read";

  private ReadErrors() {}

  /**
   * Creates the exception for damage within one chunk.
   *
   * @param cause the read error or format violation
   * @throws ReadFailed if the cause is not damage
   */
  public static StoreDamaged damage(ChunkId chunk, long offset, String what, Exception cause)
      throws ReadFailed {
    throwUnlessDamage(cause);
    return new StoreDamaged(chunk, offset, what, cause);
  }

  /** Creates the exception for damage that cannot be attributed to a chunk. */
  public static StoreDamaged damage(String what, Exception cause) throws ReadFailed {
    throwUnlessDamage(cause);
    return new StoreDamaged(what, cause);
  }

  public static void throwUnlessDamage(Exception cause) throws ReadFailed {
    if (!isDamage(cause)) {
      throw new ReadFailed("temporary read failure: " + cause.getMessage(), cause);
    }
  }

  public static boolean isDamage(Exception cause) {
    if (cause instanceof RocksDBException refused) {
      return isDamage(refused.getStatus(), String.valueOf(refused.getMessage()));
    }
    return cause instanceof CorruptRow || saysDamaged(String.valueOf(cause.getMessage()));
  }

  private static boolean saysDamaged(String message) {
    return DAMAGED.stream().anyMatch(text -> message.equals(text) || message.endsWith(": " + text));
  }

  private static boolean isDamage(@Nullable Status status, String message) {
    if (status == null) {
      return message.startsWith(BLOCK_FAILED);
    }
    // A missing file has its own subcode, which RocksDB's Java API reports as Undefined.
    boolean lost =
        message.startsWith(NOT_OPENED)
            && (status.getSubCode() == Status.SubCode.Undefined || saysDamaged(message));
    return status.getCode() == Status.Code.Corruption || message.startsWith(BLOCK_FAILED) || lost;
  }
}
