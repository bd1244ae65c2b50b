package io.oncefs.storage.rocksdb.disk;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Files that are written past the page cache. What is written here is seldom read again soon, and
 * to copy it there takes more of the processor than anything else that is done for it.
 */
public final class DirectFile {
  /** Place and length of every write, and the buffer it comes from, are multiples of this. */
  public static final int BLOCK_BYTES = 4_096;

  private static final int HUGE_PAGE_BYTES = 2 << 20;

  private static final byte[] ZEROS = new byte[BLOCK_BYTES];

  private DirectFile() {}

  /** Fills the buffer with zeros up to a whole block. */
  public static ByteBuffer padded(ByteBuffer staging) {
    return staging.put(ZEROS, 0, Math.floorMod(-staging.position(), BLOCK_BYTES));
  }

  /**
   * A buffer to write from. The disk is told of every page it covers, so it is one huge page where
   * the system has them and glibc was told to ask for them, as the launcher does.
   */
  public static ByteBuffer newStaging() {
    return ByteBuffer.allocateDirect(2 * HUGE_PAGE_BYTES)
        .alignedSlice(HUGE_PAGE_BYTES)
        .slice(0, HUGE_PAGE_BYTES);
  }

  /**
   * Opens a file that is there, so that every write returns when it is durable; null where the file
   * system or the operating system has no such files. The caller then writes and forces.
   */
  public static @Nullable FileChannel open(Path file) throws IOException {
    return openOn(System.getProperty("os.name", ""), file);
  }

  /** Only Linux is trusted to flush the drive's cache for O_DSYNC. macOS does not. */
  static @Nullable FileChannel openOn(String system, Path file) throws IOException {
    return system.equals("Linux")
        ? open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, ExtendedOpenOption.DIRECT)
        : null;
  }

  /**
   * Opens a file that is there.
   *
   * @param direct whether past the page cache; only where {@link #isPossibleIn} said so
   */
  public static FileChannel open(Path file, boolean direct) throws IOException {
    return direct
        ? FileChannel.open(file, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)
        : FileChannel.open(file, StandardOpenOption.WRITE);
  }

  private static @Nullable FileChannel open(Path file, OpenOption... options) throws IOException {
    if (BLOCK_BYTES % Files.getFileStore(file).getBlockSize() != 0) {
      return null;
    }
    try {
      return FileChannel.open(file, options);
    } catch (UnsupportedOperationException | FileSystemException noneHere) {
      return null;
    }
  }

  /** Whether files in this directory can be opened so. */
  public static boolean isPossibleIn(Path directory) {
    try {
      Path probe = Files.createTempFile(directory, "direct-", ".probe");
      try (FileChannel opened = open(probe)) {
        return opened != null;
      } finally {
        Files.delete(probe);
      }
    } catch (IOException notHere) {
      // Whoever writes here next says what is wrong.
      return false;
    }
  }
}
