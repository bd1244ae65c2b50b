package io.oncefs.flink;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.core.fs.BlockLocation;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Flink's view of one OnceFS cluster. It is thread-safe. */
final class OnceFsFileSystem extends FileSystem {
  private static final Logger LOG = LoggerFactory.getLogger(OnceFsFileSystem.class);

  private final OnceFs client;
  private final @Nullable String authority;

  OnceFsFileSystem(OnceFs client, @Nullable String authority) {
    this.client = client;
    this.authority = authority;
  }

  /** Returns the path within the cluster. The working directory is the root. */
  static String pathOf(Path path) {
    String text = path.toUri().getPath();
    return text.startsWith("/") ? text : "/" + text;
  }

  private Path qualified(String path) {
    return new Path(OnceFsFileSystemFactory.SCHEME, authority, path);
  }

  @Override
  public URI getUri() {
    return qualified("/").toUri();
  }

  @Override
  public Path getWorkingDirectory() {
    return qualified("/");
  }

  @Override
  public Path getHomeDirectory() {
    return qualified("/");
  }

  @Override
  public boolean isDistributedFS() {
    return true;
  }

  @Override
  public FileStatus getFileStatus(Path file) throws IOException {
    String path = pathOf(file);
    try {
      return status(client.stat(path));
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  @Override
  public FileStatus[] listStatus(Path directory) throws IOException {
    String path = pathOf(directory);
    try {
      List<FileStatus> entries = new ArrayList<>();
      for (FileInfo each : client.list(path)) {
        try {
          // Sources split files by the listed length, so a lower bound would lose records.
          entries.add(status(each.lengthExact() ? each : client.stat(each.path())));
        } catch (NotFound gone) {
          LOG.debug("{} was removed during the listing", each.path());
        }
      }
      return entries.toArray(FileStatus[]::new);
    } catch (NotADirectory file) {
      return new FileStatus[] {getFileStatus(directory)};
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  private FileStatus status(FileInfo info) {
    return new OnceFsFileStatus(qualified(info.path()), info);
  }

  @Override
  public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length)
      throws IOException {
    if (file.isDir()) {
      return new BlockLocation[0];
    }
    String path = pathOf(file.getPath());
    try {
      return client.locations(path, start, length).stream()
          .map(chunk -> new OnceFsBlockLocation(chunk, start, length))
          .toArray(BlockLocation[]::new);
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  @Override
  public FSDataInputStream open(Path file, int bufferSize) throws IOException {
    return open(file);
  }

  @Override
  public FSDataInputStream open(Path file) throws IOException {
    String path = pathOf(file);
    try {
      return new FileInput(client.channel(path), path);
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  @Override
  public FSDataOutputStream create(Path file, WriteMode mode) throws IOException {
    String path = pathOf(file);
    try {
      if (mode == WriteMode.OVERWRITE && client.exists(path) && !client.stat(path).directory()) {
        return FileOutput.of(
            client, client.newFile(path).overwrite(true).put(InputStream.nullInputStream()));
      }
      return FileOutput.create(client, path);
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  @Override
  public RecoverableWriter createRecoverableWriter() {
    return new OnceFsRecoverableWriter(client);
  }

  @Override
  public boolean mkdirs(Path directory) throws IOException {
    String path = pathOf(directory);
    try {
      client.mkdirs(path);
      return true;
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  /** Returns false if the source is missing or the target exists. */
  @Override
  public boolean rename(Path source, Path target) throws IOException {
    String from = pathOf(source);
    String to = pathOf(target);
    try {
      try {
        client.rename(from, to);
      } catch (NotFound sourceOrParent) {
        if (!client.exists(from)) {
          return false;
        }
        client.mkdirs(pathOf(qualified(to).getParent()));
        client.rename(from, to);
      }
      return true;
    } catch (NotFound | AlreadyExists refused) {
      return false;
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, from);
    }
  }

  /**
   * Deletes a file permanently, because the trash would keep every discarded checkpoint. A
   * directory goes to the trash.
   */
  @Override
  public boolean delete(Path file, boolean recursive) throws IOException {
    String path = pathOf(file);
    try {
      boolean directory = client.stat(path).directory();
      client.delete(path, recursive);
      if (!directory) {
        client.emptyTrash(path);
      }
      return true;
    } catch (NotFound | NotADirectory missing) {
      return false;
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }
}
