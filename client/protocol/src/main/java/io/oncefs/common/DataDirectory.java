package io.oncefs.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rules for the data directory of a server, which may be a mount point or a symbolic link. Two
 * entries are not part of a server's data and are never read: {@value #LOST_AND_FOUND} and {@value
 * #QUARANTINE}.
 */
public final class DataDirectory {
  /** Belongs to the file system, and is usually readable by root only. */
  public static final String LOST_AND_FOUND = "lost+found";

  /** Holds data that was set aside in a directory that cannot be renamed. */
  public static final String QUARANTINE = "quarantine";

  private static final List<String> IGNORED = List.of(LOST_AND_FOUND, QUARANTINE);
  private static final Path LINUX_MOUNTS = Path.of("/proc/self/mounts");
  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");
  private static final Set<PosixFilePermission> GROUP_AND_OTHERS =
      PosixFilePermissions.fromString("---rwxrwx");

  private DataDirectory() {}

  /** Returns the entries that count as data, sorted; none if the directory does not exist. */
  public static List<Path> entries(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(directory)) {
      return children
          .filter(each -> !IGNORED.contains(String.valueOf(each.getFileName())))
          .sorted()
          .toList();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  /** Returns whether the directory holds no data or does not exist. */
  public static boolean isEmpty(Path directory) throws IOException {
    return entries(directory).isEmpty();
  }

  /**
   * Creates the directory and its parents, unless it exists or is a link to a directory. Only its
   * owner can use a new directory; the parents get the usual mode.
   *
   * @throws IOException if it is a {@linkplain #requireNoDanglingLink dangling link}
   */
  public static Path create(Path directory) throws IOException {
    requireNoDanglingLink(directory);
    // Some releases of Java 17 refuse a link to a directory here.
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      withhold(directory, GROUP_AND_OTHERS);
    }
    return directory;
  }

  /**
   * Closes a directory that an operator provided to the accounts outside its group. Does nothing if
   * this process may not change the mode, as on a volume that belongs to root.
   */
  public static void closeToOthers(Path directory) throws IOException {
    withhold(directory, OTHERS);
  }

  /** Leaves every file and directory of a tree to its owner alone. */
  public static void makeTreePrivate(Path root) throws IOException {
    try (Stream<Path> tree = Files.walk(root)) {
      for (Path each : tree.toList()) {
        withhold(each, GROUP_AND_OTHERS);
      }
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  /** Returns whether the mode gives any right to accounts outside the owner and the group. */
  public static boolean isOpenToOthers(Path path) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    return view != null && !Collections.disjoint(view.readAttributes().permissions(), OTHERS);
  }

  private static void withhold(Path path, Set<PosixFilePermission> rights) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    Set<PosixFilePermission> mode = new HashSet<>(view.readAttributes().permissions());
    try {
      if (mode.removeAll(rights)) {
        view.setPermissions(mode);
      }
    } catch (FileSystemException refused) {
      // The path has another owner, or its file system has fixed modes. `doctor` reports it.
    }
  }

  /** Rejects a link whose target is missing: creating the target could hide an unmounted disk. */
  public static void requireNoDanglingLink(Path directory) throws IOException {
    if (Files.isSymbolicLink(directory) && !Files.exists(directory)) {
      throw new IOException(
          directory
              + " is a symbolic link to "
              + Files.readSymbolicLink(directory)
              + ", which does not exist; mount the disk or create that directory");
    }
  }

  /**
   * Returns whether the directory must stay where it is, so that only its entries may be moved.
   * That is so for a mount point, a symbolic link, and a directory whose parent is read-only.
   */
  public static boolean isPinned(Path directory) {
    if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    if (Files.isSymbolicLink(directory)
        || List.of("", ".", "..").contains(String.valueOf(directory.getFileName()))
        || Files.exists(directory.resolve(LOST_AND_FOUND), LinkOption.NOFOLLOW_LINKS)) {
      return true;
    }
    try {
      Path real = directory.toRealPath();
      Path parent = real.getParent();
      return parent == null
          || !Files.isWritable(parent)
          || !Files.getFileStore(real).equals(Files.getFileStore(parent))
          || isBindMount(real);
    } catch (IOException unknown) {
      // Moving the entries works for every directory.
      return true;
    }
  }

  /** A bind mount can be on the same device as its parent. */
  private static boolean isBindMount(Path real) throws IOException {
    String field = " " + real.toString().replace(" ", "\\040") + " ";
    return Files.exists(LINUX_MOUNTS)
        && new String(Files.readAllBytes(LINUX_MOUNTS), UTF_8).contains(field);
  }

  /** Returns the first unused path {@code quarantine/N} inside the directory. Creates nothing. */
  public static Path nextQuarantine(Path directory) {
    for (int number = 1; ; number++) {
      Path candidate = directory.resolve(QUARANTINE).resolve(Integer.toString(number));
      if (!Files.exists(candidate, LinkOption.NOFOLLOW_LINKS)) {
        return candidate;
      }
    }
  }
}
