package io.oncefs.ops.cli.file.tree;

import io.oncefs.master.tables.DurableFiles;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.Progress;
import io.oncefs.ops.cli.file.transfer.AtomicLocalFile;
import io.oncefs.ops.cli.file.transfer.Umasks;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The local file system as one end of a copy. */
public final class LocalTree implements FileTree {
  private static final int BUFFER_BYTES = 1 << 18;

  private final boolean followLinks;

  /**
   * Creates the tree.
   *
   * @param followLinks whether a listing shows what a symbolic link leads to, or the link
   */
  public LocalTree(boolean followLinks) {
    this.followLinks = followLinks;
  }

  /**
   * Makes the path absolute. It keeps {@code ..}, whose meaning depends on links, except at the end
   * of the path.
   */
  @Override
  public String absolute(String typed) {
    String path = ClusterPath.normalize(Path.of(typed).toAbsolutePath().toString());
    return path.endsWith("/..") ? Path.of(path).normalize().toString() : path;
  }

  @Override
  public Entry stat(String path) throws IOException {
    return entry(Path.of(path), Files.readAttributes(Path.of(path), BasicFileAttributes.class));
  }

  @Override
  public @Nullable Entry find(String path) throws IOException {
    Path file = Path.of(path);
    if (Files.isDirectory(file)) {
      return stat(path);
    }
    return Files.exists(file, LinkOption.NOFOLLOW_LINKS) ? listed(file) : null;
  }

  @Override
  public List<Entry> list(String directory) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of(directory))) {
      for (Path each : all) {
        try {
          entries.add(listed(each));
        } catch (NoSuchFileException deleted) {
          // The entry was deleted after it was listed.
        }
      }
    } catch (DirectoryIteratorException failed) {
      throw failed.getCause();
    }
    entries.sort(Comparator.comparing(Entry::path));
    return entries;
  }

  private Entry listed(Path path) throws IOException {
    if (!hasTextName(path)) {
      return new Entry(path.toString(), Kind.INVALID, 0, "its name is not valid UTF-8");
    }
    BasicFileAttributes own =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!own.isSymbolicLink()) {
      return entry(path, own);
    }
    if (!followLinks) {
      return new Entry(path.toString(), Kind.LINK, 0, Files.readSymbolicLink(path).toString());
    }
    if (Files.notExists(path)) {
      return new Entry(path.toString(), Kind.SPECIAL, 0, "it is a broken link");
    }
    if (!Files.exists(path)) {
      return new Entry(path.toString(), Kind.INVALID, 0, "the link cannot be followed");
    }
    for (Path above = path.getParent(); above != null; above = above.getParent()) {
      if (Files.isSameFile(above, path)) {
        return new Entry(path.toString(), Kind.SPECIAL, 0, "it links to a directory above it");
      }
    }
    return stat(path.toString());
  }

  /** Java decodes all invalid bytes as one character, so such a name does not lead back. */
  private static boolean hasTextName(Path path) {
    try {
      return Path.of(path.toString()).equals(path);
    } catch (InvalidPathException unmappable) {
      return false;
    }
  }

  private static Entry entry(Path path, BasicFileAttributes attributes) {
    if (attributes.isDirectory()) {
      return new Entry(path.toString(), Kind.DIRECTORY, 0, "");
    }
    return attributes.isRegularFile()
        ? new Entry(path.toString(), Kind.FILE, attributes.size(), "")
        : new Entry(path.toString(), Kind.SPECIAL, 0, "it is not a regular file");
  }

  @Override
  public InputStream open(String path) throws IOException {
    return Files.newInputStream(Path.of(path));
  }

  @Override
  public int umaskOf(Entry source, boolean guarded) throws IOException {
    return Umasks.ofLocal(Path.of(source.path()));
  }

  @Override
  public boolean narrow(String directory, int umask, boolean empty) throws IOException {
    Path path = Path.of(directory);
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
    if (empty && (Umasks.modeOf(permissions) & umask) != 0) {
      try {
        Files.setPosixFilePermissions(path, Umasks.apply(umask, permissions));
      } catch (FileSystemException notOwner) {
        return false;
      }
    }
    return (Umasks.modeOf(Files.getPosixFilePermissions(path)) & umask) == 0;
  }

  @Override
  public void makeDirectory(String path) throws IOException {
    Files.createDirectory(Path.of(path));
    DurableFiles.forceParent(Path.of(path));
  }

  @Override
  public void makeDirectory(String path, String file) throws IOException {
    Path target = Path.of(path);
    Path parent = Path.of(ClusterPath.parent(path));
    if (!Files.isDirectory(parent)) {
      throw new NoSuchFileException(parent.toString());
    }
    Path hidden = Files.createDirectories(parent.resolve(file));
    Files.write(hidden.resolve(file), new byte[0]);
    DurableFiles.publish(hidden, target);
  }

  @Override
  public void deleteAll(String directory, String prefix, String except) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of(directory), prefix + "*")) {
      for (Path each : all) {
        if (!each.endsWith(except)) {
          Files.deleteIfExists(each);
        }
      }
    }
  }

  @Override
  public void write(Transfer transfer, Progress progress) throws IOException {
    Path target = Path.of(transfer.target());
    // A link in the target tree is replaced. Writing through it could change a file outside.
    if (transfer.replace() && Files.isSymbolicLink(target)) {
      Files.delete(target);
    }
    if (transfer.source().kind() == Kind.LINK) {
      if (transfer.replace()) {
        Files.deleteIfExists(target);
      }
      Files.createSymbolicLink(target, Path.of(transfer.source().detail()));
      return;
    }
    try (InputStream in = transfer.from().open(transfer.source().path());
        AtomicLocalFile file =
            AtomicLocalFile.begin(target, transfer.temporary(), transfer.umask())) {
      OutputStream out = file.out();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(buffer, 0, count);
        progress.step(count);
      }
      if (transfer.replace()) {
        file.replace();
      } else {
        file.create();
      }
    }
  }
}
