package io.oncefs.master.tables.rocksdb;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes a database out of a checkpoint without touching the checkpoint: table files never change,
 * so they are shared by hard links; the few others are copied. Files that are not RocksDB's
 * (checksums that came along with a transfer) stay behind.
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
        share(file, empty.resolve(name));
      } else if (OTHER.matcher(name).matches()) {
        Files.copy(file, empty.resolve(name));
      }
    }
  }

  /** Not every file system has links. If something else is wrong, the copy says so. */
  private static void share(Path file, Path name) throws IOException {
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
