package io.oncefs.master.tables;

import io.oncefs.common.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** File operations that are on the disk when they return. */
public final class DurableFiles {
  private DurableFiles() {}

  /** Forces every file below, then every directory, the given one last. */
  public static void forceTree(Path root) throws IOException {
    for (Path path : deepestFirst(root)) {
      force(path);
    }
  }

  /** Forces one file, or the names in one directory. */
  public static void force(Path path) throws IOException {
    StandardOpenOption mode =
        Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel channel = FileChannel.open(path, mode)) {
      channel.force(true);
    }
  }

  /** Forces the directory that holds the path: its name, that is, not its content. */
  public static void forceParent(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      force(parent);
    }
  }

  /** Gives the file this content in one step: a crash or a full disk leaves what it held. */
  public static void write(Path file, byte[] content) throws IOException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".unfinished");
    Files.write(unfinished, content);
    force(unfinished);
    publish(unfinished, file);
  }

  /**
   * Writes over a file what it holds, and forces it and its name. After a sync that failed, what is
   * read is on no disk, and another sync alone would not bring it there.
   */
  public static void rewrite(Path file) throws IOException {
    Files.write(file, Files.readAllBytes(file), StandardOpenOption.WRITE);
    force(file);
    forceParent(file);
  }

  /** Puts into a directory what belongs there, and forces it. */
  @FunctionalInterface
  public interface Filling {
    void into(Path directory) throws IOException;
  }

  /**
   * Makes a directory in one step. What a crash or a full disk leaves of it is elsewhere, and goes
   * with the next try. One that is there, such as the place of a disk, cannot be made so: it is
   * filled where it is. Other local accounts cannot read the result.
   */
  public static void make(Path directory, Filling filling) throws IOException {
    DataDirectory.requireNoDanglingLink(directory);
    if (Files.exists(directory)) {
      filling.into(directory);
      DataDirectory.closeToOthers(directory);
      return;
    }
    Path unfinished = directory.resolveSibling(directory.getFileName() + ".unfinished");
    deleteTree(unfinished);
    filling.into(unfinished);
    DataDirectory.makeTreePrivate(unfinished);
    publish(unfinished, directory);
  }

  /** Gives the file or directory its final name; what it holds must have been forced before. */
  public static void publish(Path hidden, Path name) throws IOException {
    Files.move(hidden, name, StandardCopyOption.ATOMIC_MOVE);
    forceParent(name);
  }

  /** Copies a tree to where nothing is yet, and forces it. The copy is never read-only. */
  public static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path each : tree.toList()) {
        Path copy = Files.copy(each, to.resolve(from.relativize(each).toString()));
        if (!copy.toFile().setWritable(true) && !Files.isWritable(copy)) {
          throw new AccessDeniedException(copy.toString());
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    forceTree(to);
  }

  /** Removes a tree; nothing happens if there is none. */
  public static void deleteTree(Path root) throws IOException {
    for (Path path : deepestFirst(root)) {
      Files.deleteIfExists(path);
    }
  }

  private static List<Path> deepestFirst(Path root) throws IOException {
    try (Stream<Path> tree = Files.walk(root)) {
      return tree.sorted(Comparator.reverseOrder()).toList();
    } catch (NoSuchFileException gone) {
      return List.of();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
