package io.oncefs.storage.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Copies the directory of an open store, which gives the state that a killed process would leave.
 */
public final class DirectoryImage {
  private DirectoryImage() {}

  /**
   * Copies the directory, and retries if RocksDB changed files meanwhile. Call it between commits.
   */
  public static Path take(Path directory, Path image) throws IOException {
    Map<Path, Long> before;
    Map<Path, Long> after;
    do {
      before = sizes(directory);
      delete(image);
      for (Path each : before.keySet()) {
        copy(each, image.resolve(directory.relativize(each)));
      }
      after = sizes(directory);
    } while (!before.equals(after));
    return image;
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try {
      Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    } catch (NoSuchFileException deleted) {
      Files.createFile(to);
    }
  }

  /**
   * Returns the size of each file below a directory. Retries if a file is deleted during the scan.
   */
  public static Map<Path, Long> sizes(Path directory) throws IOException {
    while (true) {
      try {
        return sizesOnce(directory);
      } catch (NoSuchFileException | UncheckedIOException deleted) {
        // RocksDB deletes files in the background, so retry.
      }
    }
  }

  private static Map<Path, Long> sizesOnce(Path directory) throws IOException {
    Map<Path, Long> sizes = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : (Iterable<Path>) all::iterator) {
        if (Files.isRegularFile(each)) {
          sizes.put(each, Files.size(each));
        }
      }
    }
    return sizes;
  }

  public static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path each : (Iterable<Path>) all.sorted(Comparator.reverseOrder())::iterator) {
          Files.delete(each);
        }
      }
    }
  }
}
