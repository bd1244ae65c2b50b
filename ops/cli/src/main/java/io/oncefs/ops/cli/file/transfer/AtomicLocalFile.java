package io.oncefs.ops.cli.file.transfer;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.oncefs.master.tables.DurableFiles;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a local file under a temporary name, and renames it when it is complete. */
public final class AtomicLocalFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AtomicLocalFile.class);

  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /** The members of another group than that of a replaced file get only what it gave to others. */
  private static final Map<PosixFilePermission, PosixFilePermission> AS_OTHERS =
      Map.of(
          PosixFilePermission.GROUP_READ,
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.GROUP_WRITE,
          PosixFilePermission.OTHERS_WRITE,
          PosixFilePermission.GROUP_EXECUTE,
          PosixFilePermission.OTHERS_EXECUTE);

  private final Path target;
  private final int umask;
  private final Path part;
  private final FileChannel channel;

  private AtomicLocalFile(Path target, String partName, int umask, FileAttribute<?> mode)
      throws IOException {
    this.target = target;
    this.umask = umask;
    this.part = target.resolveSibling(partName);
    this.channel = FileChannel.open(part, Set.of(CREATE_NEW, WRITE), mode);
  }

  /**
   * Creates an empty temporary file. If the target is a link, the file that it points to is
   * replaced.
   *
   * @param umask the permissions that the file must not have, besides those of the process's umask
   */
  public static AtomicLocalFile begin(Path target, int umask) throws IOException {
    // The name is random, because two processes may fetch to the same target. It omits the target's
    // name, which may already have the maximum length.
    long random = new RealHost(new HaltOnFault()).entropy().nextLong();
    AtomicLocalFile file = begin(target, "get-" + Long.toHexString(random) + ".part", umask);
    file.part.toFile().deleteOnExit();
    return file;
  }

  /**
   * Creates the temporary file under a given name. The caller removes it if the process exits
   * early.
   */
  public static AtomicLocalFile begin(Path target, String partName, int umask) throws IOException {
    Set<PosixFilePermission> mode =
        Umasks.apply(umask, PosixFilePermissions.fromString("rw-rw-rw-"));
    return Files.exists(target)
        ? new AtomicLocalFile(target.toRealPath(), partName, umask, PRIVATE)
        : new AtomicLocalFile(target, partName, umask, PosixFilePermissions.asFileAttribute(mode));
  }

  /** Returns the stream for the content. The caller must not close it. */
  public OutputStream out() {
    return Channels.newOutputStream(channel);
  }

  /**
   * Moves the file to its target, which must not exist.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the target has been created meanwhile
   */
  public void create() throws IOException {
    channel.force(true);
    try {
      // Use a hard link, because a rename would replace an existing target.
      Files.createLink(target, part);
      Files.delete(part);
    } catch (FileSystemException | UnsupportedOperationException existsOrUnsupported) {
      // Files.move checks that the target is absent, but not atomically.
      Files.move(part, target);
    }
    DurableFiles.forceParent(target);
  }

  /**
   * Moves the file to its target, and keeps the owner and permissions of a file that it replaces.
   */
  public void replace() throws IOException {
    if (Files.exists(target)) {
      copyPermissions(Files.readAttributes(target, PosixFileAttributes.class));
    }
    channel.force(true);
    DurableFiles.publish(part, target);
  }

  private void copyPermissions(PosixFileAttributes old) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(part, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    // The file stays private until it has its group, because the mode is meant for that group.
    try {
      view.setGroup(old.group());
      view.setOwner(old.owner());
    } catch (FileSystemException notRoot) {
      LOG.debug("could not preserve the owner of {}", target, notRoot);
    }
    PosixFileAttributes now = view.readAttributes();
    Set<PosixFilePermission> permissions = new HashSet<>(Umasks.apply(umask, old.permissions()));
    if (!now.group().equals(old.group())) {
      AS_OTHERS.forEach((group, others) -> {
        if (!old.permissions().contains(others)) {
          permissions.remove(group);
        }
      });
    }
    // Some file systems have fixed permissions, and refuse any attempt to set them.
    if (!now.permissions().equals(old.permissions()) && !now.permissions().equals(permissions)) {
      view.setPermissions(permissions);
    }
  }

  /** Deletes the temporary file, unless it was moved to its target. */
  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(part);
    }
  }
}
