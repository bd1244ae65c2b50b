package io.oncefs.master.tables.rocksdb;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates a database from a checkpoint, which stays unchanged. Table files are immutable, so they
 * are hard-linked, and the few others are copied. Files that are not RocksDB's, such as the
 * checksums of a transfer, are skipped.
 */
final class CheckpointCopy {
  private static final Pattern IMMUTABLE = Pattern.compile("[0-9]+\\.(sst|blob)");
  private static final Pattern OTHER =
      Pattern.compile("CURRENT|(MANIFEST|OPTIONS)-[0-9]+|[0-9]+\\.log");

  private CheckpointCopy() {}

  static void copy(Path checkpoint, Path empty) throws IOException {
    for (Path file : files(checkpoint)) {
      String name = file.getFileName().toString();
      if (IMMUTABLE.matcher(name).matches()) {
        linkOrCopy(file, empty.resolve(name));
      } else if (OTHER.matcher(name).matches()) {
        Files.copy(file, empty.resolve(name));
      }
    }
  }

  /**
   * Links a file, or copies it if the file system has no hard links. Any other problem makes the
   * copy fail too.
   */
  private static void linkOrCopy(Path file, Path name) throws IOException {
    try {
      Files.createLink(name, file);
    } catch (FileSystemException noLink) {
      Files.copy(file, name);
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.toList();
    }
  }
}
