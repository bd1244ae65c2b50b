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
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a local file under a temporary name, and renames it when it is complete. */
public final class AtomicLocalFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AtomicLocalFile.class);

  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path target;
  private final Path part;
  private final FileChannel channel;

  private AtomicLocalFile(Path target, String partName, FileAttribute<?>... attributes)
      throws IOException {
    this.target = target;
    this.part = target.resolveSibling(partName);
    this.channel = FileChannel.open(part, Set.of(CREATE_NEW, WRITE), attributes);
  }

  /** Empty so far. If the target is a link to a file, that file is meant. */
  public static AtomicLocalFile begin(Path target) throws IOException {
    // Nobody else's: the same file may be fetched to the same place by two at once. And without the
    // target's name, which may be as long as names can be.
    long random = new RealHost(new HaltOnFault()).entropy().nextLong();
    AtomicLocalFile file = begin(target, "get-" + Long.toHexString(random) + ".part");
    file.part.toFile().deleteOnExit();
    return file;
  }

  /** The same under a given temporary name, which the caller cleans up if the process ends. */
  public static AtomicLocalFile begin(Path target, String partName) throws IOException {
    return Files.exists(target)
        ? new AtomicLocalFile(target.toRealPath(), partName, PRIVATE)
        : new AtomicLocalFile(target, partName);
  }

  /** Takes its bytes; not to be closed. */
  public OutputStream out() {
    return Channels.newOutputStream(channel);
  }

  /**
   * Gives it its name.
   *
   * @throws java.nio.file.FileAlreadyExistsException if another file has that by now
   */
  public void create() throws IOException {
    channel.force(true);
    try {
      // A rename would replace what is there.
      Files.createLink(target, part);
      Files.delete(part);
    } catch (FileSystemException | UnsupportedOperationException takenOrNoLinks) {
      // This looks first, and renames an instant later.
      Files.move(part, target);
    }
    DurableFiles.forceParent(target);
  }

  /** Gives it its name, and the owner and permissions of a file that has that now. */
  public void replace() throws IOException {
    if (Files.exists(target)) {
      resemble(Files.readAttributes(target, PosixFileAttributes.class));
    }
    channel.force(true);
    DurableFiles.publish(part, target);
  }

  private void resemble(PosixFileAttributes old) throws IOException {
    PosixFileAttributeView fresh =
        Files.getFileAttributeView(part, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    // Some file systems have the same for all files, and refuse to set any.
    if (!fresh.readAttributes().permissions().equals(old.permissions())) {
      fresh.setPermissions(old.permissions());
    }
    try {
      fresh.setGroup(old.group());
      fresh.setOwner(old.owner());
    } catch (FileSystemException notRoot) {
      LOG.debug("could not preserve the owner of {}", target, notRoot);
    }
  }

  /** Removes it unless it got its name. */
  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(part);
    }
  }
}
