package io.oncefs.hadoop;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AppendStream;
import io.oncefs.client.Appender;
import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FileSettings;
import io.oncefs.client.FileWriters;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.WriterFenced;
import io.oncefs.client.WriterInfo;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and appends to files, and recovers their leases.
 *
 * <p>A stream is a named writer, and that name is the file's lease. A stream that is opened later
 * fences the earlier one. Closing a new file seals its last chunk, because most files are never
 * appended to. Closing an appended file leaves that chunk open for the next append, and sets a
 * {@link ClosedMark}.
 */
final class OutputStreams implements Closeable {
  /**
   * Hadoop always passes a replication and a block size. These two values select the cluster's
   * defaults.
   */
  static final short DEFAULT_REPLICATION = 3;

  static final long DEFAULT_BLOCK_BYTES = 64L << 20;

  static final int REPLICATION_MAX = 7;

  private static final Logger LOG = LoggerFactory.getLogger(OutputStreams.class);
  private static final String LEASE = "hadoop";

  /** The writer that marks a file whose lease was recovered before its creator took it. */
  private static final String RECOVERED = "hadoop-recovered";

  private static final int NEW_FILE_MODE = 0b110_100_100;
  private static final int OWNER_READ_WRITE = 0b110_000_000;
  private static final long CHUNK_BYTES_MIN = 64L << 10;
  private static final long CHUNK_BYTES_MAX = 1L << 30;

  private final Session session;
  private final FileSystem.Statistics statistics;
  private final Set<OnceFsOutputStream> open = ConcurrentHashMap.newKeySet();

  /**
   * The options with which a caller opens a stream.
   *
   * @param permission the permission of a new file, with the umask applied
   * @param writer the writer name for an exactly-once stream, or null
   */
  record Request(
      EnumSet<CreateFlag> flags,
      boolean parents,
      FsPermission permission,
      int replication,
      long blockBytes,
      @Nullable String writer) {
    int modeWhileOpen() {
      return permission.toShort() | OWNER_READ_WRITE;
    }

    FileSettings settings() {
      long chunkBytes = Math.max(CHUNK_BYTES_MIN, Math.min(CHUNK_BYTES_MAX, blockBytes));
      return new FileSettings(
          replication == DEFAULT_REPLICATION ? 0 : Math.min(replication, REPLICATION_MAX),
          0,
          blockBytes == DEFAULT_BLOCK_BYTES ? 0 : chunkBytes);
    }
  }

  OutputStreams(Session session, FileSystem.Statistics statistics) {
    this.session = session;
    this.statistics = statistics;
  }

  FSDataOutputStream open(String path, Request request) throws IOException {
    EnumSet<CreateFlag> flags = request.flags();
    CreateFlag.validate(flags);
    statistics.incrementWriteOps(1);
    return session.call(
        path,
        () ->
            flags.contains(CreateFlag.CREATE)
                ? create(path, request)
                : openExisting(path, request));
  }

  private FSDataOutputStream create(String path, Request request) throws IOException {
    FileInfo file;
    try {
      file = builder(path, request).create();
    } catch (AlreadyExists | IsADirectory exists) {
      if (request.flags().contains(CreateFlag.OVERWRITE)) {
        return overwrite(path, request);
      }
      if (!request.flags().contains(CreateFlag.APPEND)) {
        throw new FileAlreadyExistsException(path + " already exists");
      }
      return openExisting(path, request);
    }
    return streamOfNew(file, request, request.modeWhileOpen());
  }

  /** Appends to or overwrites a file that must exist. */
  private FSDataOutputStream openExisting(String path, Request request) throws IOException {
    FileInfo file = session.client().stat(path);
    return request.flags().contains(CreateFlag.OVERWRITE)
        ? overwrite(path, request)
        : append(file, request);
  }

  private FSDataOutputStream append(FileInfo file, Request request) throws IOException {
    OnceFs fs = session.client();
    Appender appender = writer(file, request);
    try {
      ClosedMark.clear(fs, file);
    } catch (NotFound renamed) {
      LOG.debug("{} counts as closed until it is appended to", file.path(), renamed);
    } catch (OnceFsException failed) {
      appender.abort();
      throw failed;
    }
    return stream(file, appender, request, () -> markClosed(fs, file));
  }

  private FSDataOutputStream overwrite(String path, Request request) throws IOException {
    OnceFs fs = session.client();
    try {
      FileInfo old = fs.stat(path);
      if (!old.directory()) {
        requireWritable(path);
      }
      if (old.open()) {
        fenceAll(fs.writers(old.id()));
      }
    } catch (NotFound | PermissionDenied | QuotaExceeded notFenced) {
      LOG.debug("a stream on the old {} will notice its deletion instead", path, notFenced);
    }
    FileInfo file;
    try {
      file = builder(path, request).overwrite(true).put(InputStream.nullInputStream());
    } catch (IsADirectory directory) {
      throw new FileAlreadyExistsException(path + " already exists as a directory");
    }
    return streamOfNew(file, request, isSecure() ? fs.permissions(path).mode() : NEW_FILE_MODE);
  }

  /** As in HDFS, overwriting needs the file's write permission as well as its directory's. */
  private void requireWritable(String path) throws IOException {
    if (isSecure()) {
      session.checkAccess(path, FsAction.WRITE);
    }
  }

  private boolean isSecure() throws IOException {
    return !session.identity().method().equals("none");
  }

  private FileBuilder builder(String path, Request request) throws IOException {
    FileBuilder file =
        session.client().newFile(path).parents(request.parents()).settings(request.settings());
    return request.modeWhileOpen() == NEW_FILE_MODE ? file : file.mode(request.modeWhileOpen());
  }

  /**
   * Opens a stream on a new file. The owner keeps read and write permission until the stream is
   * closed.
   *
   * @param initialMode the file's current mode, which is kept if the request has the default one
   */
  private FSDataOutputStream streamOfNew(FileInfo file, Request request, int initialMode)
      throws IOException {
    OnceFs fs = session.client();
    int requested = request.permission().toShort();
    int mode = requested == NEW_FILE_MODE ? initialMode : requested;
    int modeWhileOpen = mode | OWNER_READ_WRITE;
    if (modeWhileOpen != initialMode) {
      fs.chmod(file.path(), modeWhileOpen);
    }
    Appender appender = writer(file, request);
    try {
      if (fs.writers(file.id()).find(RECOVERED).isPresent()) {
        throw new IOException(
            "the lease of " + file.path() + " was recovered while it was created");
      }
    } catch (IOException failed) {
      appender.abort();
      throw failed;
    }
    return stream(
        file,
        appender,
        request,
        () -> {
          seal(fs, file);
          if (mode != modeWhileOpen) {
            fs.chmod(fs.stat(file.id()).path(), mode);
          }
        });
  }

  private FSDataOutputStream stream(
      FileInfo file, Appender appender, Request request, Errors.Action afterClose)
      throws IOException {
    OnceFs fs = session.client();
    // The writer that was just fenced may have appended since the lookup.
    long length = appender.lastSequence() == 0 ? file.length() : fs.stat(file.id()).length();

    OnceFsOutputStream stream;
    if (request.writer() == null) {
      AppendStream out = appender.outputStream();
      stream =
          new OnceFsOutputStream(session, file, length, appender, out, out::sync, afterClose, open);
    } else {
      RepeatableOutput out = new RepeatableOutput(appender, file.chunkBytes());
      length = Math.max(0, length - out.storedBytes());
      stream =
          new OnceFsOutputStream(session, file, length, appender, out, out::sync, afterClose, open);
    }
    open.add(stream);
    return new FSDataOutputStream(stream, statistics, length);
  }

  private Appender writer(FileInfo file, Request request) throws IOException {
    OnceFs fs = session.client();
    String name = request.writer();
    return name == null ? lease(fs, file) : fs.appender(file.id()).writer(name).open();
  }

  /**
   * Takes the file's lease. In a secure cluster an unqualified writer name belongs to the file's
   * owner, so other users take a lease under their own name.
   */
  private Appender lease(OnceFs fs, FileInfo file) throws IOException {
    try {
      return fs.appender(file.id()).writer(LEASE).open();
    } catch (PermissionDenied notTheOwner) {
      if (notTheOwner.isRefusedByMirror()) {
        throw notTheOwner;
      }
      return fs.appender(file.id()).writer("@" + session.identity().user() + "/" + LEASE).open();
    }
  }

  /**
   * Seals the file's last chunk. The data is already durable, so this fails only if the file was
   * deleted.
   */
  private static void seal(OnceFs fs, FileInfo file) throws NotFound {
    try {
      fs.seal(file.id());
    } catch (NotFound deleted) {
      throw deleted;
    } catch (OnceFsException failed) {
      LOG.warn("{} is complete, but its last chunk stays open: {}", file.path(), failed.toString());
    }
  }

  /** Marks the file as closed. If that fails, as for a file with too many attributes, seals it. */
  private static void markClosed(OnceFs fs, FileInfo file) throws NotFound {
    try {
      ClosedMark.set(fs, fs.stat(file.id()));
    } catch (OnceFsException failed) {
      LOG.debug("cannot mark {} as closed", file.path(), failed);
      seal(fs, file);
    }
  }

  /** Fences every named writer of the file, and marks it as closed. */
  void recoverLease(String path) throws IOException {
    OnceFs fs = session.client();
    FileInfo file = fs.stat(path);
    if (file.directory()) {
      throw Errors.notAFile(path);
    }
    if (file.finished()) {
      return;
    }
    FileWriters writers = fs.writers(file.id());
    if (file.length() == 0 && writers.list().stream().noneMatch(WriterInfo::named)) {
      // The creator may be about to take the lease. It looks for this mark afterwards, so either it
      // finds the mark, or the fence below finds it.
      fs.appender(file.id()).writer(RECOVERED).open().close();
    }
    fenceAll(writers);
    fs.seal(file.id());
    // A fenced stream opens an empty chunk when it tries to write or close.
    markClosed(fs, file);
  }

  /**
   * Fences the active named writers. If permission is denied for one, it fences the others and then
   * throws.
   */
  private static void fenceAll(FileWriters writers) throws OnceFsException {
    PermissionDenied denied = null;
    for (WriterInfo each : writers.list()) {
      try {
        if (each.named()
            && each.state() == WriterInfo.State.ACTIVE
            && !each.writer().equals(RECOVERED)) {
          fence(writers, each.writer());
        }
      } catch (PermissionDenied anotherUsers) {
        denied = anotherUsers;
      }
    }
    if (denied != null) {
      throw denied;
    }
  }

  private static void fence(FileWriters writers, String name) throws OnceFsException {
    try {
      writers.fence(name);
    } catch (WriterFenced epochChanged) {
      // A stream was opened meanwhile, or has checked its lease.
      writers.fence(name);
    }
  }

  /** Closes the streams that are still open, and throws the first failure. */
  @Override
  public void close() throws IOException {
    IOException first = null;
    for (OnceFsOutputStream each : open) {
      try {
        each.close();
      } catch (FileNotFoundException | OnceFsOutputStream.LeaseLost abandoned) {
        LOG.debug("an open file was deleted or taken over", abandoned);
      } catch (IOException failed) {
        if (first == null) {
          first = failed;
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
