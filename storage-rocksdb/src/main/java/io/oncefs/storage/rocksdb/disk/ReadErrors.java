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

  /** What RocksDB says of the same; its code is that of any read and write that fails. */
  private static final String BLOCK_FAILED = "While pread";

  private static final String NOT_OPENED = "While open a file for random read";

  private ReadErrors() {}

  /**
   * Damage within one chunk, to be thrown.
   *
   * @param because something that could not be read, or that broke a rule
   * @throws ReadFailed instead, if that is no damage
   */
  public static StoreDamaged damage(ChunkId chunk, long offset, String what, Exception because)
      throws ReadFailed {
    throwUnlessDamage(because);
    return new StoreDamaged(chunk, offset, what, because);
  }

  /** The same where it is not known what chunks it touches. */
  public static StoreDamaged damage(String what, Exception because) throws ReadFailed {
    throwUnlessDamage(because);
    return new StoreDamaged(what, because);
  }

  public static void throwUnlessDamage(Exception because) throws ReadFailed {
    if (!isDamage(because)) {
      throw new ReadFailed("temporary read failure: " + because.getMessage(), because);
    }
  }

  public static boolean isDamage(Exception because) {
    if (because instanceof RocksDBException refused) {
      return isDamage(refused.getStatus(), String.valueOf(refused.getMessage()));
    }
    return because instanceof CorruptRow || saysDamaged(String.valueOf(because.getMessage()));
  }

  private static boolean saysDamaged(String message) {
    return DAMAGED.stream().anyMatch(text -> message.equals(text) || message.endsWith(": " + text));
  }

  private static boolean isDamage(@Nullable Status status, String message) {
    if (status == null) {
      return message.startsWith(BLOCK_FAILED);
    }
    // That a file is missing has a code of its own, which RocksDB's Java does not know.
    boolean lost =
        message.startsWith(NOT_OPENED)
            && (status.getSubCode() == Status.SubCode.Undefined || saysDamaged(message));
    return status.getCode() == Status.Code.Corruption || message.startsWith(BLOCK_FAILED) || lost;
  }
}
