package io.oncefs.ops.cli.file.follow;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An open local log file. It stays readable after it is renamed or deleted.
 *
 * @param key identifies the file, whatever its name
 */
record LogFile(Path path, FileChannel channel, Object key) implements Closeable {
  /** Opens the file that is at the path; returns null if there is none. */
  static @Nullable LogFile open(Path path) throws IOException {
    for (Object key = keyOf(path); key != null; key = keyOf(path)) {
      try {
        FileChannel channel = FileChannel.open(path);
        if (key.equals(keyOf(path))) {
          return new LogFile(path, channel, key);
        }
        channel.close();
      } catch (NoSuchFileException rotated) {
        // It was renamed just now, so look again.
      }
    }
    return null;
  }

  /** Returns null if there is no regular file at the path. */
  static @Nullable Object keyOf(Path path) throws IOException {
    try {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      return attributes.isRegularFile()
          ? Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime())
          : null;
    } catch (NoSuchFileException absent) {
      return null;
    }
  }

  /**
   * Returns the rotated copies of a log, oldest first. Their names have a number or a date after
   * the log's name, or a date before its extension, as {@code app.log.1} and {@code
   * app-2027-01-31.log} do. A name like {@code app-2.log} may be the log of another process.
   */
  static List<Path> rotatedCopies(Path log) throws IOException {
    String name = String.valueOf(log.getFileName());
    int dot = name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
    String stamp = "([._-]\\d[\\dT:._-]*|\\.old)";
    Pattern rotated =
        Pattern.compile(
            Pattern.quote(name)
                + stamp
                + "|"
                + Pattern.quote(name.substring(0, dot))
                + "[._-]\\d{4}[._-]?\\d{2}[._-]?\\d{2}[\\dT:._-]*"
                + Pattern.quote(name.substring(dot)));
    Map<Path, FileTime> modified = new HashMap<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(log.resolveSibling("."))) {
      for (Path each : all) {
        if (rotated.matcher(String.valueOf(each.getFileName())).matches()) {
          try {
            modified.put(log.resolveSibling(each.getFileName()), Files.getLastModifiedTime(each));
          } catch (NoSuchFileException deleted) {
            // It was deleted after it was listed.
          }
        }
      }
    }
    return modified.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Reads up to the given number of bytes; fewer at the end of the file. */
  byte[] read(long offset, int max) throws IOException {
    ByteBuffer buffer =
        ByteBuffer.allocate((int) Math.max(0, Math.min(max, channel.size() - offset)));
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, offset + buffer.position()) < 0) {
        return Arrays.copyOf(buffer.array(), buffer.position());
      }
    }
    return buffer.array();
  }

  /** Whether the file has exactly these bytes just before an offset. */
  boolean hasBefore(long offset, byte[] bytes) throws IOException {
    return channel.size() >= offset
        && Arrays.equals(bytes, read(offset - bytes.length, bytes.length));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
