package io.oncefs.runtime.real;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A small file system that a test can fill to the last byte, as another program might. The test is
 * skipped if it cannot be mounted.
 */
public final class SmallDisk implements AutoCloseable {
  private static final int MIB = 1 << 20;

  /** How much of the filler file is written. The rest is only allocated, which is quicker. */
  private static final long WRITTEN_BYTES_MAX = 16 * MIB;

  private final Path path;
  private final long bytes;

  private SmallDisk(Path path, long bytes) {
    this.path = path;
    this.bytes = bytes;
  }

  /** Mounts a disk below a test's temporary directory. Closing it unmounts it. */
  public static SmallDisk mount(Path temporary, int mebibytes) throws IOException {
    long bytes = (long) mebibytes * MIB;
    Path path = Files.createDirectory(temporary.resolve("disk"));
    Path image = temporary.resolve("image");
    try (FileChannel channel =
        FileChannel.open(image, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[1]), bytes);
    }
    boolean mounted =
        run("mkfs.ext4", "-q", "-m", "0", image.toString()) == 0
            && run("mount", "-o", "loop", image.toString(), path.toString()) == 0;
    assumeTrue(mounted, "needs root, mkfs.ext4 and loop devices");
    return new SmallDisk(path, bytes);
  }

  private static int run(String... line) throws IOException {
    Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
    try (InputStream out = process.getInputStream()) {
      String output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
      int exit = process.waitFor();
      if (exit != 0) {
        System.err.println(List.of(line) + " ended with " + exit + ": " + output);
      }
      return exit;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(List.of(line) + " was interrupted");
    }
  }

  public Path path() {
    return path;
  }

  /** Fills the disk completely. */
  public void fill() throws IOException {
    long most = Files.getFileStore(path).getUsableSpace() - WRITTEN_BYTES_MAX;
    if (most > 0) {
      long size = most + (Files.exists(filler()) ? Files.size(filler()) : 0);
      assertEquals(0, run("fallocate", "-l", String.valueOf(size), filler().toString()));
    }
    try (FileChannel channel =
        FileChannel.open(filler(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // The file system frees its reservations for pending writes after each round.
      for (int round = 0; round < 3; round++) {
        // The size grows again, because a server may free megabytes while single bytes are written.
        int size = MIB;
        while (size > 0) {
          size = append(channel, size) ? Math.min(MIB, size * 16) : size / 16;
        }
        channel.force(true);
      }
    }
  }

  /** Fills the disk until at most this many bytes are free. */
  public void fillBut(long left) throws IOException {
    FileStore disk = Files.getFileStore(path);
    try (FileChannel channel =
        FileChannel.open(filler(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (disk.getUsableSpace() > left) {
        channel.write(ByteBuffer.wrap(new byte[MIB]), channel.size());
        channel.force(true);
      }
    }
  }

  /** Returns whether all bytes were written. */
  private boolean append(FileChannel channel, int size) throws IOException {
    assertTrue(channel.size() <= bytes);
    try {
      return channel.write(ByteBuffer.wrap(new byte[size]), channel.size()) == size;
    } catch (IOException full) {
      assertTrue(String.valueOf(full.getMessage()).contains("space"), full::toString);
      return false;
    }
  }

  /** Deletes the filler file. */
  public void free() throws IOException {
    Files.delete(filler());
  }

  private Path filler() {
    return path.resolve("other");
  }

  @Override
  public void close() throws IOException {
    assertEquals(0, run("umount", "-l", path.toString()));
  }
}
