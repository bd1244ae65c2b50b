package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.FileStatus;
import io.oncefs.runtime.Host;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client of a OnceFS cluster. It is thread-safe, and one instance is enough for an application.
 *
 * <pre>{@code
 * try (var fs = OnceFs.connect("m1:9640,m2:9640,m3:9640")) {
 *   AppendResult r = fs.append("/logs/app.log", "hello\n".getBytes(UTF_8)); // exactly once
 * }
 * }</pre>
 *
 * <p>A path is absolute and separated by {@code /}. It has at most 4,096 bytes in UTF-8 and 256
 * components of at most 255 bytes each. It has no control characters and no empty, {@code .} or
 * {@code ..} components.
 *
 * <p>Methods block and retry internally. Each request is limited by the {@linkplain
 * OnceFsBuilder#requestTimeout request timeout}, and each append by the {@linkplain
 * AppenderBuilder#deliveryTimeout delivery timeout}. Besides the exceptions that it lists, a method
 * that contacts the cluster can throw:
 *
 * <ul>
 *   <li>{@link InvalidArgument} if a path breaks the rules above;
 *   <li>{@link NotADirectory} if an ancestor in a path is a file;
 *   <li>{@link Unavailable} if the operation timed out and had no effect;
 *   <li>{@link DeadlineExceeded} if a namespace change timed out and may have taken effect;
 *   <li>{@link Interrupted} if the thread is interrupted;
 *   <li>{@link ClientClosed} if the client is closed.
 * </ul>
 */
public final class OnceFs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OnceFs.class);

  private static final long CLOSE_MILLIS_MAX = 2_000;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final DirectoryLister listing;
  private final TrashClient trash;
  private final ReaderFactory readers;
  private final AppenderFactory appenders;
  private final SharedAppenderCache shared;
  private final List<AutoCloseable> parts;

  /**
   * @param parts closed behind the session, in this order
   */
  OnceFs(
      Host host,
      ClusterSession session,
      SpinWait waits,
      ClientConfig config,
      List<AutoCloseable> parts) {
    this.session = session;
    this.namespace = new NamespaceClient(session, waits);
    this.listing = new DirectoryLister(session);
    this.trash = new TrashClient(session);
    this.readers = new ReaderFactory(session, namespace, waits, config.readAhead());
    this.appenders = new AppenderFactory(session, namespace, config.appender(), host.faults());
    this.shared = new SharedAppenderCache(appenders, namespace, host.clock(), config.rebind());
    this.parts = parts;
  }

  /**
   * Creates a client with the default settings. No server is contacted before the first operation.
   *
   * @param masters the addresses of the masters as {@code host:port}, separated by commas or
   *     spaces; the port defaults to 9640
   * @throws IllegalArgumentException if an address is malformed
   */
  public static OnceFs connect(String masters) {
    return builder(masters).connect();
  }

  /**
   * Returns a builder for a client with other settings.
   *
   * @param masters as for {@link #connect}
   * @throws IllegalArgumentException if an address is malformed
   */
  public static OnceFsBuilder builder(String masters) {
    return new OnceFsBuilder(masters);
  }

  /**
   * Appends a record exactly once and waits until it is durable. Creates the file and its parent
   * directories if they are missing.
   *
   * <p>All calls of this client for one path share an anonymous writer. If this client creates,
   * renames, deletes or undeletes the path, the next call goes to the file that is there
   * afterwards. Such changes by other clients are noticed when the path is looked up again, every 5
   * seconds by default ({@code oncefs.client.append.rebind}).
   *
   * @param bytes the record; at most 8 MiB or the file's chunk size, whichever is smaller
   * @throws LimitExceeded if the record is too large or the file has too many writers
   * @throws IsADirectory if the path is a directory
   * @throws OutcomeUnknown if the record may or may not be in the file; appending it again could
   *     duplicate it
   */
  public AppendResult append(String path, byte[] bytes) throws OnceFsException {
    return shared.append(
        Objects.requireNonNull(path, "path"), Objects.requireNonNull(bytes, "bytes"));
  }

  /**
   * Returns a builder for an {@link Appender}, which offers named writers and asynchronous and
   * conditional appends.
   */
  public AppenderBuilder appender(String path) {
    return appenders.at(Objects.requireNonNull(path, "path"));
  }

  /**
   * Creates an empty file with the cluster's default settings, and any missing parent directories.
   *
   * @throws AlreadyExists if the path exists
   */
  public void create(String path) throws OnceFsException {
    create(path, FileSettings.DEFAULT);
  }

  /**
   * Creates an empty file with the given settings, and any missing parent directories.
   *
   * @throws AlreadyExists if the path exists
   * @throws InvalidArgument if a setting is out of range
   */
  public void create(String path, FileSettings settings) throws OnceFsException {
    Objects.requireNonNull(settings, "settings");
    shared.forgetAfter(() -> namespace.create(path, settings, true), path);
  }

  /**
   * Creates a directory and any missing parents. Does nothing if the directory exists.
   *
   * @throws AlreadyExists if the path is a file
   */
  public void mkdirs(String path) throws OnceFsException {
    namespace.makeDirectories(path);
  }

  /**
   * Returns all entries of a directory, sorted by name. A large directory is fetched in pages, so
   * the result is not an atomic snapshot.
   *
   * @throws NotFound if the path does not exist
   * @throws NotADirectory if the path is a file
   */
  public List<FileInfo> list(String path) throws OnceFsException {
    List<FileInfo> entries = new ArrayList<>();
    forEachEntry(path, entries::add);
    return entries;
  }

  /**
   * Passes each entry of a directory to the visitor, sorted by name, on the calling thread. Unlike
   * {@link #list(String)}, it keeps only one page in memory.
   *
   * @throws NotFound if the path does not exist
   * @throws NotADirectory if the path is a file
   */
  public void forEachEntry(String path, Consumer<FileInfo> visitor) throws OnceFsException {
    listing.forEach(path, visitor);
  }

  /**
   * Returns one page of a directory's entries, sorted by name. An empty page marks the end.
   *
   * @param startAfter the last {@linkplain FileInfo#name name} of the previous page, or the empty
   *     string for the first page
   * @param max the largest number of entries to return, at least 1; values above 1,000 are treated
   *     as 1,000
   * @throws NotFound if the path does not exist
   * @throws NotADirectory if the path is a file
   */
  public List<FileInfo> list(String path, String startAfter, int max) throws OnceFsException {
    return listing.page(path, startAfter, max);
  }

  /**
   * Returns the status of a file or directory, including the exact length of a file.
   *
   * @throws NotFound if the path does not exist
   */
  public FileInfo stat(String path) throws OnceFsException {
    return namespace.stat(path);
  }

  /**
   * Returns whether a file or directory exists at the path.
   *
   * @throws NotADirectory if an ancestor in the path is a file
   */
  public boolean exists(String path) throws OnceFsException {
    try {
      namespace.status(path);
      return true;
    } catch (NotFound nothing) {
      return false;
    }
  }

  /**
   * Returns the committed length of a file in bytes. It includes every append that was acknowledged
   * to any client before this call.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public long length(String path) throws OnceFsException {
    return namespace.length(path);
  }

  /**
   * Moves a file or directory atomically. Open appenders and readers continue with the moved file.
   *
   * @throws NotFound if {@code from} or the parent of {@code to} does not exist
   * @throws AlreadyExists if {@code to} exists
   * @throws InvalidArgument if {@code from} is the root directory, or a directory that contains
   *     {@code to}
   */
  public void rename(String from, String to) throws OnceFsException {
    shared.forgetAfter(() -> namespace.move(from, to, false), from, to);
  }

  /**
   * Moves a file atomically, replacing the file at {@code to} if there is one. The replaced file
   * goes to the trash. Readers of {@code to} find either the old file or the new one. If {@code to}
   * does not exist, this is the same as {@link #rename}.
   *
   * @throws NotFound if {@code from} or the parent of {@code to} does not exist
   * @throws IsADirectory if the paths differ, {@code to} exists, and either is a directory
   */
  public void replace(String from, String to) throws OnceFsException {
    shared.forgetAfter(() -> namespace.move(from, to, true), from, to);
  }

  /**
   * Moves a file or a directory tree to the trash in one atomic step. {@link #undelete(String)} can
   * restore it until it expires, after 24 hours by default.
   *
   * @param recursive whether to delete a directory that has entries
   * @return the number of trash entries created, which is always 1; the files and directories
   *     inside a deleted directory are not counted
   * @throws NotFound if the path does not exist
   * @throws DirectoryNotEmpty if the directory has entries and {@code recursive} is false
   * @throws InvalidArgument if the path is the root directory
   */
  public long delete(String path, boolean recursive) throws OnceFsException {
    return shared.forgetAfter(() -> namespace.delete(path, recursive), path);
  }

  /**
   * Restores the most recent deletion of a path to the same path. See {@link #undelete(String,
   * String)}.
   */
  public FileInfo undelete(String path) throws OnceFsException {
    return undelete(path, path);
  }

  /**
   * Restores the most recent deletion of a path from the trash.
   *
   * @param path the path that was deleted; an entry inside a deleted directory cannot be restored
   *     on its own
   * @param to where to restore it
   * @return the restored entry; its length may be {@linkplain FileInfo#lengthExact inexact}
   * @throws NotFound if {@code path} is not in the trash or the parent of {@code to} does not exist
   * @throws AlreadyExists if {@code to} exists
   */
  public FileInfo undelete(String path, String to) throws OnceFsException {
    FileStatus status = shared.forgetAfter(() -> namespace.undelete(path, to), to);
    return DirectoryLister.info(status, status.sealedLength(), !status.openTail());
  }

  /** Returns all entries of the trash, sorted by path. */
  public List<DeletedInfo> deleted() throws OnceFsException {
    List<DeletedInfo> deleted = new ArrayList<>();
    forEachDeleted("/", deleted::add);
    return deleted;
  }

  /**
   * Passes each trash entry that was deleted at or below a path to the visitor, sorted by path, on
   * the calling thread. It keeps only one page in memory.
   *
   * @param path {@code "/"} for the whole trash
   */
  public void forEachDeleted(String path, Consumer<DeletedInfo> visitor) throws OnceFsException {
    trash.forEach(path, visitor);
  }

  /**
   * Permanently removes the trash entries that were deleted at or below a path. Their space is
   * reclaimed in the background, and open readers of those files may fail with {@link NotFound}. If
   * this method fails, some entries may already have been removed.
   *
   * @param path {@code "/"} for the whole trash
   * @return the number of entries removed; a directory tree counts as one
   */
  public long emptyTrash(String path) throws OnceFsException {
    return trash.empty(path);
  }

  /**
   * Sets the modification time of a file or directory to the leading master's current time.
   *
   * @throws NotFound if the path does not exist; no file is created
   */
  public void touch(String path) throws OnceFsException {
    namespace.touch(path);
  }

  /**
   * Returns a handle for listing, fencing and removing the writers of a file.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public FileWriters writers(String path) throws OnceFsException {
    return new FileWriters(session, namespace.file(path).file());
  }

  /**
   * Opens a stream over a file, from its start to its current length.
   *
   * <p>If the file is deleted or replaced, the stream keeps reading the old file while that is in
   * the trash. After that a read may throw {@link NotFound}. A read can also throw {@link
   * Unavailable}, {@link Corrupt} or {@link RolledBack}.
   *
   * <p>The stream's read-ahead buffer counts against a budget that all readers of this client
   * share. It is released when the stream is closed, read to its end or garbage-collected.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public InputStream open(String path) throws OnceFsException {
    return readers.stream(path);
  }

  /**
   * Opens a file for random access. A file that is deleted or replaced stays readable as described
   * for {@link #open}.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public ReadChannel channel(String path) throws OnceFsException {
    return readers.channel(path);
  }

  /**
   * Opens a stream that follows a file. It returns every byte from an offset on, once and in order,
   * and blocks at the end of the file until more is appended. It never returns end-of-stream.
   * Closing it from any thread ends a blocked read with {@link ClientClosed}.
   *
   * <p>The stream follows the file across renames. If the file is deleted or replaced, the stream
   * returns the remaining bytes and then throws {@link NotFound}. After a {@linkplain
   * OnceFsException#isRetriable retriable} exception, the next read continues at the same byte.
   *
   * <p>To choose the offset by reading the file, open a {@link #channel} and call {@link
   * ReadChannel#tail}. That guarantees that both refer to the same file.
   *
   * @param from the offset of the first byte, from 0 to the file's length
   * @throws InvalidArgument if {@code from} is out of range
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public InputStream tail(String path, long from) throws OnceFsException {
    return readers.tail(path, from);
  }

  /**
   * Closes the client, its appenders and its connections. Pending appends are not flushed: they
   * fail with {@link OutcomeUnknown} if they were sent, and otherwise with {@link ClientClosed}.
   * Waits up to 2 seconds for the servers to be notified. Closing again has no effect.
   */
  @Override
  public void close() {
    CompletableFuture<Void> ended = session.end();
    try {
      ended.get(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException late) {
      LOG.debug("some servers did not confirm that the client closed", late);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    for (AutoCloseable each : parts) {
      try {
        each.close();
      } catch (Exception failed) {
        LOG.warn("a part of the client did not close", failed);
      }
    }
    // Not before: without threads of their own callbacks would run on the loop, and wait for it.
    var unused = ended.whenComplete((done, failed) -> appenders.close());
  }
}
