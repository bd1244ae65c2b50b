package io.oncefs.ops.cli.file.follow;

import io.oncefs.ops.cli.file.transfer.Umasks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The content of a log or of a rotated copy. It stays readable after the file is renamed or
 * deleted.
 *
 * @param damaged whether the file is compressed, and only its beginning could be decompressed
 * @param umask the permissions that a copy of its lines must not have
 */
record LogFile(FileChannel channel, boolean damaged, int umask) implements Closeable {
  private static final int SCAN_BYTES = 1 << 18;
  private static final byte[] ZEROS = new byte[SCAN_BYTES];

  /**
   * A file as a directory listing showed it.
   *
   * @param key identifies the file, whatever its name
   * @param compression null for a plain file
   */
  record Listed(
      Path path, Object key, long size, long modifiedMillis, @Nullable Compression compression) {
    /** Returns null if there is no regular file at the path. */
    static @Nullable Listed at(Path path, @Nullable Compression compression) throws IOException {
      try {
        BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
        Object key = Objects.requireNonNullElse(file.fileKey(), file.creationTime());
        long millis = LogPosition.clamp(file.lastModifiedTime().toMillis());
        return file.isRegularFile()
            ? new Listed(path, key, file.size(), millis, compression)
            : null;
      } catch (NoSuchFileException absent) {
        return null;
      }
    }

    /**
     * Opens the file.
     *
     * @throws NoSuchFileException if it was renamed or deleted after it was listed
     */
    LogFile open() throws IOException {
      int umask = Umasks.ofLocal(path);
      FileChannel channel = FileChannel.open(path);
      Listed now = at(path, compression);
      if (now == null || !now.key.equals(key)) {
        channel.close();
        throw new NoSuchFileException(path.toString());
      }
      if (compression == null) {
        return new LogFile(channel, false, umask);
      }
      try (channel) {
        return compression.expand(path, channel, umask);
      }
    }
  }

  long size() throws IOException {
    return channel.size();
  }

  /** Reads up to the given number of bytes; fewer at the end of the file. */
  byte[] read(long offset, int max) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.max(0, Math.min(max, size() - offset)));
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, offset + buffer.position()) < 0) {
        return Arrays.copyOf(buffer.array(), buffer.position());
      }
    }
    return buffer.array();
  }

  /** Whether the file has exactly these bytes at an offset. */
  boolean has(long offset, byte[] bytes) throws IOException {
    return Arrays.equals(bytes, read(offset, bytes.length));
  }

  /**
   * Returns the offset after the zero bytes at the beginning. A program that does not write in
   * append mode leaves such a hole when its log is truncated.
   */
  long skipHole() throws IOException {
    for (long offset = 0; ; offset += SCAN_BYTES) {
      int data = Arrays.mismatch(read(offset, SCAN_BYTES), ZEROS);
      if (data >= 0) {
        return offset + data;
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
