package io.oncefs.runtime.real;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a second process out of a directory, and tells it the holder's process id. The lock ends
 * with the process.
 */
public final class DirectoryLock implements AutoCloseable {
  /**
   * The lock files that this process holds. Closing any descriptor of a file releases the process's
   * lock on it, so these must not be opened again.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel file;
  private final AtomicBoolean closed = new AtomicBoolean();

  private DirectoryLock(Path path, FileChannel file) {
    this.path = path;
    this.file = file;
  }

  /**
   * Takes the lock, until it is closed or the process ends.
   *
   * @param name the name of the lock file in the directory, which stores the holder's process id
   * @throws DirectoryInUse if it is already held
   */
  public static DirectoryLock take(Path directory, String name) throws IOException {
    Path path = directory.toRealPath().resolve(name);
    if (!HELD.add(path)) {
      throw new DirectoryInUse(directory, Long.toString(ProcessHandle.current().pid()));
    }
    try {
      return new DirectoryLock(path, lock(directory, path));
    } catch (IOException | RuntimeException failed) {
      HELD.remove(path);
      throw failed;
    }
  }

  private static FileChannel lock(Path directory, Path path) throws IOException {
    FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (tryLock(file) == null) {
        throw new DirectoryInUse(directory, holder(path));
      }
      file.truncate(0);
      file.write(
          ByteBuffer.wrap(
              Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.UTF_8)));
      return file;
    } catch (IOException failed) {
      closeQuietly(file, failed);
      throw failed;
    }
  }

  private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock();
    } catch (OverlappingFileLockException heldByThisProcess) {
      return null;
    }
  }

  private static String holder(Path path) throws IOException {
    String pid = Files.readString(path, StandardCharsets.UTF_8).strip();
    return pid.isEmpty() ? "unknown" : pid;
  }

  private static void closeQuietly(FileChannel file, IOException failure) {
    try {
      file.close();
    } catch (IOException closeFailure) {
      failure.addSuppressed(closeFailure);
    }
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      try {
        file.close();
      } finally {
        HELD.remove(path);
      }
    }
  }
}
