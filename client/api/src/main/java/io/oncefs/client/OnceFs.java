package io.oncefs.client;

import io.oncefs.client.core.FeedCursor;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.SetAttributes;
import io.oncefs.protocol.FileChange.SetModified;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetReplication;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.SecurityChange;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
 *   <li>{@link ReadOnly} if it would change a snapshot or remove {@linkplain #locks locked} bytes,
 *       and {@link QuotaExceeded} if it would exceed a quota;
 *   <li>{@link PermissionDenied} if a secure cluster does not permit it;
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
  private final FileEditor editor;
  private final FileCreator creator;
  private final AttributeUpdater updater;
  private final FileCopier copier;
  private final FileUploader uploader;
  private final RecordEndWriter recordEnds;
  private final TailSealer sealer;
  private final PropertyClient properties;
  private final SecurityClient security;
  private final SnapshotClient snapshots;
  private final UsageClient usage;
  private final Locks locks;
  private final FeedClient feeds;
  private final MirrorClient mirrors;
  private final Transactions transactions;
  private final Consumers consumers;
  private final List<AutoCloseable> resources;

  /**
   * @param resources closed after the session, in this order
   */
  OnceFs(Host host, ClusterSession session, ClientConfig config, List<AutoCloseable> resources) {
    this.session = session;
    this.namespace = new NamespaceClient(session);
    this.listing = new DirectoryLister(session);
    this.trash = new TrashClient(session);
    this.readers = new ReaderFactory(session, namespace, config.readAhead());
    this.appenders =
        new AppenderFactory(session, namespace, config.appender(), host.faults(), host.clock());
    this.shared = new SharedAppenderCache(appenders, namespace, host.clock(), config.rebind());
    this.properties = new PropertyClient(session, namespace);
    this.security = new SecurityClient(session, namespace, host.entropy());
    this.editor = new FileEditor(session, namespace, shared);
    this.sealer = new TailSealer(session, namespace);
    TemporaryFiles temporaries = new TemporaryFiles(session, namespace, security, host.entropy());
    this.creator = new FileCreator(namespace, editor);
    this.updater = new AttributeUpdater(properties);
    this.copier = new FileCopier(namespace, creator, security, editor, temporaries);
    this.recordEnds = new RecordEndWriter(namespace, properties, updater);
    this.uploader =
        new FileUploader(
            namespace,
            security,
            appenders,
            editor,
            temporaries,
            sealer,
            creator,
            properties,
            recordEnds);
    this.snapshots = new SnapshotClient(session, namespace);
    this.usage = new UsageClient(session);
    this.locks = new Locks(session, properties);
    this.feeds = new FeedClient(session, host.clock());
    this.mirrors = new MirrorClient(host, session);
    this.transactions = new Transactions(session, namespace, appenders);
    this.consumers =
        new Consumers(
            session, namespace, listing, host.clock(), config.appender().writerSettings());
    this.resources = resources;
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
    return builder(masters, Map.of());
  }

  /**
   * Returns a builder that starts from settings in text form, as frameworks keep them. They take
   * precedence over system properties and {@code application.conf}.
   *
   * @param masters as for {@link #connect}
   * @param settings values for {@code oncefs.tls.dir}, {@code oncefs.token} and the keys under
   *     {@code oncefs.client}; other keys are ignored
   * @throws IllegalArgumentException if an address or a value is malformed
   */
  public static OnceFsBuilder builder(String masters, Map<String, String> settings) {
    return new OnceFsBuilder(masters, settings);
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
   * Returns a builder for an appender of the file with an {@linkplain FileInfo#id id}. Opening it
   * never creates a file, and throws {@link NotFound} if the file was deleted or replaced.
   */
  public AppenderBuilder appender(long id) {
    return appenders.at(id);
  }

  /**
   * Returns a named writer of the file with an {@linkplain FileInfo#id id} that other processes can
   * use at the same time. No server is contacted before its first call.
   *
   * @param name as for {@link AppenderBuilder#writer}
   * @throws IllegalArgumentException if the name is invalid
   * @throws InvalidArgument if the id is not positive
   */
  public SharedWriter sharedWriter(long id, String name) throws InvalidArgument {
    return new SharedWriter(session.sharedWriter(NamespaceClient.fileId(id), WriterId.named(name)));
  }

  /**
   * Begins a transaction, which appends to several files atomically. It is aborted after an hour
   * unless it is prepared or decided.
   *
   * @throws LimitExceeded if the cluster has 10,000 undecided transactions
   */
  public Transaction transaction() throws OnceFsException {
    return transactions.begin(Transactions.DEFAULT_TIMEOUT);
  }

  /**
   * Begins a transaction that commits at most once, however often the program is restarted. A
   * sequence that the name has committed is a {@linkplain Transaction#isDuplicate duplicate}, and
   * takes bytes only for the same files. An open transaction with the same name is aborted, but a
   * prepared one is not.
   *
   * @param name 1 to 255 bytes in UTF-8, without control characters; the masters never forget it
   * @param sequence from 1 to {@link Appender#SEQUENCE_MAX}; sequences may have gaps
   * @throws InvalidArgument if the name or the sequence is invalid
   * @throws OutOfSequence if a later sequence is committed, and this one is not known to be
   * @throws RolledBack if a restore or a failover has taken back an earlier transaction that this
   *     client saw committed or prepared; continue after {@link Transactions#lastSequence}
   * @throws LimitExceeded if the cluster has 10,000 undecided transactions
   */
  public Transaction transaction(String name, long sequence) throws OnceFsException {
    return transactions.begin(name, sequence, Transactions.DEFAULT_TIMEOUT);
  }

  /** Returns a handle for transactions with other timeouts, and for those of other processes. */
  public Transactions transactions() {
    return transactions;
  }

  /** Opens a named consumer of lines. See {@link #consumer(String, String, ConsumerOptions)}. */
  public RecordConsumer consumer(String name, String path) throws OnceFsException {
    return consumer(name, path, ConsumerOptions.DEFAULT);
  }

  /**
   * Opens a named consumer of a file, or of all files below a directory. It ignores files and
   * directories whose names begin with {@code .} or {@code _}, or end with {@code ._COPYING_}. A
   * new consumer stores its starting position at once, in a {@linkplain
   * ConsumerOptions#cursorDirectory cursor file}.
   *
   * @param name 1 to 100 ASCII letters, digits, dots, underscores and hyphens, beginning with a
   *     letter or a digit. It is the name of the cursor file.
   * @throws InvalidArgument if the name is invalid, or its cursor is for another path or format
   * @throws LimitExceeded if the input has more than 100,000 files
   * @throws NotFound if the path does not exist
   */
  public RecordConsumer consumer(String name, String path, ConsumerOptions options)
      throws OnceFsException {
    return consumers.open(name, path, options);
  }

  /** Returns a handle for listing consumers and moving their positions. */
  public Consumers consumers() {
    return consumers;
  }

  /**
   * Returns the records of a file or directory tree, for a program that stores its own positions.
   */
  public RecordInput records(String path, ConsumerOptions options) throws OnceFsException {
    return consumers.input(path, options);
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

  /** Returns a builder for a new file, which offers attributes and atomic uploads. */
  public FileBuilder newFile(String path) {
    return new FileBuilder(creator, uploader, Objects.requireNonNull(path, "path"));
  }

  /** Returns an empty batch, which makes many changes faster than separate calls do. */
  public NamespaceBatch batch() {
    return new NamespaceBatch(session, shared);
  }

  /**
   * Looks up a file that the caller may write at this instant. An open writer keeps its access for
   * a while after it is withdrawn, so a server that appends for others calls this before each
   * append. Only the masters are asked, so the length may not be {@linkplain FileInfo#lengthExact
   * exact}.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if it is a directory
   * @throws PermissionDenied if the caller may not write it.
   */
  public FileInfo statForAppend(String path) throws OnceFsException {
    return DirectoryLister.info(namespace.fileForAppend(path));
  }

  /**
   * Creates a directory and any missing parents. Does nothing if the directory exists.
   *
   * @throws AlreadyExists if the path is a file
   */
  public void mkdirs(String path) throws OnceFsException {
    namespace.makeDirectory(path, true);
  }

  /**
   * Creates one directory.
   *
   * @throws AlreadyExists if the path exists
   * @throws NotFound if its parent does not exist
   */
  public void mkdir(String path) throws OnceFsException {
    namespace.makeDirectory(path, false);
  }

  /**
   * Creates one directory like {@link #mkdir(String)}, which has a mode from the start.
   *
   * @param mode as in {@link #chmod}
   */
  public void mkdir(String path, int mode) throws OnceFsException {
    creator.directory(path, mode);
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
   * Returns the status and current path of the file or directory with an {@linkplain FileInfo#id
   * id}.
   *
   * @throws NotFound if it does not exist or is in the trash
   */
  public FileInfo stat(long id) throws OnceFsException {
    return namespace.info(namespace.status(id));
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
    } catch (NotFound missing) {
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
   * Finds where to read a file in order to get everything that was stored at or after an instant,
   * by the servers' clocks. It reads none of the file's bytes.
   *
   * <p>The offset lies between two appends, which need not be the start of a line. It is at most
   * one second or 1/64 of a chunk early, unless the result is {@linkplain SeekResult#approximate
   * approximate}. An instant in the future gives the current length.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public SeekResult seek(String path, Instant instant) throws OnceFsException {
    return readers.seek(path, instant);
  }

  /**
   * Returns the offset that {@link #seek} finds. It logs a warning if that offset is approximate,
   * or if bytes of that time may have been trimmed.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public long offsetAt(String path, Instant instant) throws OnceFsException {
    return readers.offsetAt(path, instant);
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
   * <p>If the caller owns the moved file, its mode is first {@linkplain FilePermissions#limitedBy
   * limited by} the permissions of the replaced one. It takes over a storage policy and a retention
   * as described for {@link FileBuilder#overwrite}, unless it has its own.
   *
   * @throws NotFound if {@code from} or the parent of {@code to} does not exist
   * @throws IsADirectory if the paths differ, {@code to} exists, and either is a directory
   */
  public void replace(String from, String to) throws OnceFsException {
    copier.replace(from, to, null);
  }

  /**
   * Replaces a file like {@link #replace(String, String)}, if {@code to} exists and meets the
   * condition.
   *
   * @throws PreconditionFailed if it does not; its length is -1 unless only the length differs
   */
  public void replace(String from, String to, FileCondition condition) throws OnceFsException {
    copier.replace(from, to, Objects.requireNonNull(condition, "condition"));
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
   * Deletes like {@link #delete(String, boolean)}, if the path meets the condition.
   *
   * @throws PreconditionFailed if it does not; its length is -1 unless only the length differs
   */
  public void delete(String path, boolean recursive, FileCondition condition)
      throws OnceFsException {
    editor.deleteIf(path, recursive, Objects.requireNonNull(condition, "condition"));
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
    return DirectoryLister.info(status);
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
   * Shortens a file. Its writers continue at the new end, and never append a sequence again that
   * was cut off. A reader or tailer that needs bytes past the cut gets {@link Truncated} once it
   * learns of it, and never a mix of old and new bytes.
   *
   * @param length from the file's first readable offset to its length
   * @throws InvalidArgument if the length is out of range
   * @throws FileFinished if the file is final
   * @throws LimitExceeded if more than 65,536 chunks would be cut off at once
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public FileInfo truncate(String path, long length) throws OnceFsException {
    return editor.truncate(path, length);
  }

  /**
   * Drops the bytes before an offset, and frees their chunks in the background. The remaining bytes
   * keep their offsets. Reading below it throws {@link Trimmed}. An offset that is already trimmed
   * changes nothing.
   *
   * @return the status afterwards; its length may be {@linkplain FileInfo#lengthExact inexact}
   * @throws InvalidArgument if the offset is negative or beyond the end of the file
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public FileInfo trim(String path, long offset) throws OnceFsException {
    return editor.trim(path, offset);
  }

  /**
   * Moves the readable bytes of the sources to the end of a file, in order, and removes the
   * sources. It is atomic and copies no data. The sources do not go to the trash, and their writers
   * are not carried over.
   *
   * @param sources 1 to 10,000 files of any length, with at most 65,536 chunks together
   * @throws InvalidArgument if there is no source, or one is the target or is named twice
   * @throws FileFinished if the target is final
   * @throws NotFound if the target or a source does not exist
   * @throws IsADirectory if one of them is a directory
   */
  public FileInfo concat(String target, List<String> sources) throws OnceFsException {
    return editor.concat(target, List.copyOf(sources), false);
  }

  /**
   * Creates a copy of a file that shares its chunks, so no data is copied. It has the same offsets,
   * settings and attributes. Both files can be changed independently afterwards.
   *
   * <p>It has the writers only if the source is in a snapshot, and the caller owns it or may write
   * it. Below feature level 12, the clone of a file in a snapshot has none. It is then {@linkplain
   * #finish finished}, so that they cannot store their records again.
   *
   * <p>The caller owns the clone, which has the mode of its source and the group of its directory.
   * If that exceeds {@link #permissionsForCopy}, it gets the source's group or a narrower mode
   * instead, in a temporary directory named {@code .put-*}.
   *
   * @throws NotFound if {@code from} or the parent of {@code to} does not exist
   * @throws AlreadyExists if {@code to} exists
   * @throws IsADirectory if {@code from} is a directory
   * @throws LimitExceeded if the file has more than 65,536 chunks
   */
  public FileInfo clone(String from, String to) throws OnceFsException {
    return copier.cloneFile(from, to, Permission.MODE_MAX);
  }

  /**
   * Clones a file like {@link #clone(String, String)}, but without some permissions.
   *
   * @param modeMask the bits of the source's mode that the clone may have, such as {@code 0755}
   */
  public FileInfo clone(String from, String to, int modeMask) throws OnceFsException {
    return copier.cloneFile(from, to, modeMask);
  }

  /**
   * Seals the last chunk of the file with an {@linkplain FileInfo#id id}, if it is open. Call this
   * when no more appends are expected soon. The file then counts against quotas with its length,
   * and the masters can report that length by themselves. A later append opens a new chunk.
   *
   * @throws NotFound if the file does not exist or is in the trash
   * @throws IsADirectory if it is a directory
   */
  public void seal(long id) throws OnceFsException {
    sealer.seal(id);
  }

  /**
   * Makes a file final. New appends then fail with {@link FileFinished}, duplicates still get their
   * offsets, and tailers reach the end of the stream. The file can still be renamed, trimmed and
   * deleted. Finishing it again has no effect.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public FileInfo finish(String path) throws OnceFsException {
    return editor.concat(path, List.of(), true);
  }

  /**
   * Appends last bytes and makes the file final, both or neither. The bytes pass through a
   * temporary file, as with {@link FileBuilder#put}.
   *
   * @throws FileFinished if the file is final already; nothing is appended
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public FileInfo finish(String path, byte[] last) throws OnceFsException {
    return uploader.finish(path, Objects.requireNonNull(last, "last"));
  }

  /**
   * Takes a snapshot of a directory tree, and waits until it is complete. The snapshot is a
   * read-only tree at an ordinary path, and shares its chunks with the original files. Snapshots
   * inside the directory are left out.
   *
   * <p>It has the names of one instant during this call. Each file has every append that was
   * acknowledged before the call, and may have later ones, so appends to different files are not
   * captured at the same instant.
   *
   * <p>The wait has no timeout. If it is interrupted, the masters still complete the snapshot. A
   * cluster builds one at a time.
   *
   * @param path where the snapshot appears; its parent must exist
   * @throws NotFound if the directory or that parent does not exist
   * @throws AlreadyExists if {@code path} exists
   */
  public SnapshotInfo createSnapshot(String directory, String path) throws OnceFsException {
    return snapshots.create(directory, path);
  }

  /**
   * Returns what a snapshot records about the original of one of its entries. The result is empty
   * outside snapshots, and for a snapshot that was taken below feature level 4.
   *
   * @throws NotFound if the path does not exist
   */
  public Optional<SavedProperties> savedProperties(String path) throws OnceFsException {
    return properties.saved(path);
  }

  /** Returns all snapshots that are not in the trash, oldest first. */
  public List<SnapshotInfo> snapshots() throws OnceFsException {
    return snapshots.list();
  }

  /**
   * Deletes a snapshot permanently, without the trash.
   *
   * @throws InvalidArgument if the path is not the top directory of a snapshot
   * @throws NotFound if the path does not exist
   */
  public void deleteSnapshot(String path) throws OnceFsException {
    snapshots.delete(path);
  }

  /**
   * Sets the retention of a file, or of all files below a directory that have no nearer one.
   *
   * @throws NotFound if the path does not exist
   */
  public void setRetention(String path, Retention retention) throws OnceFsException {
    properties.setRetention(path, retention);
  }

  /**
   * Removes the retention that is set on a path, so that it inherits that of the directories above
   * it.
   *
   * @throws NotFound if the path does not exist
   */
  public void clearRetention(String path) throws OnceFsException {
    properties.set(path, (request, at) -> new SetRetention(request, at, null));
  }

  /**
   * Returns the retention that applies to a path, if any.
   *
   * @throws NotFound if the path does not exist
   */
  public Optional<RetentionInfo> retention(String path) throws OnceFsException {
    return properties.retention(path);
  }

  /**
   * Returns the operations on locks, which protect the bytes of a tree while its files still grow.
   */
  public Locks locks() {
    return locks;
  }

  /**
   * Sets where the sealed chunks of a file, or of all files below a directory, are stored. The
   * chunks move in the background, also out of a tier. A chunk that several files share follows the
   * warmest of them.
   *
   * @throws InvalidArgument if the tier or the key is not defined, or the age is negative
   * @throws NotFound if the path does not exist
   * @throws PermissionDenied if the caller is not an administrator
   */
  public void setStoragePolicy(String path, StoragePolicy policy) throws OnceFsException {
    properties.setPolicy(path, policy);
  }

  /**
   * Removes a path's own storage policy, so that it inherits that of its directory.
   *
   * @throws NotFound if the path does not exist
   * @throws PermissionDenied if the caller is not an administrator
   */
  public void clearStoragePolicy(String path) throws OnceFsException {
    properties.set(path, (request, at) -> new FileChange.SetPolicy(request, at, null));
  }

  /**
   * Returns the storage policy that applies to a path, if any. Without one, chunks are replicated.
   *
   * @throws NotFound if the path does not exist
   */
  public Optional<StoragePolicyInfo> storagePolicy(String path) throws OnceFsException {
    return properties.policy(path);
  }

  /**
   * Returns the storage policies that are set on paths that this user can find and read, sorted by
   * path.
   */
  public Map<String, StoragePolicy> storagePolicies() throws OnceFsException {
    return usage.policies();
  }

  /**
   * Starts to record the changes to a directory tree, so that it and every directory below it can
   * be {@linkplain #watch watched}. If the directory has a feed already, this changes only its
   * retention.
   *
   * @param retention for how long events are kept, and up to what size. Without a size, that is 256
   *     MiB.
   * @throws NotFound if the path does not exist
   * @throws NotADirectory if the path is a file
   * @throws LimitExceeded if the cluster has 256 feeds
   * @throws PermissionDenied if the caller is not an administrator
   */
  public void enableFeed(String directory, Retention retention) throws OnceFsException {
    FileProperties.Retention limits =
        new FileProperties.Retention(
            TimeUnit.MILLISECONDS.convert(retention.maxAge()), retention.maxBytes());
    properties.set(directory, (request, at) -> new FileChange.SetFeed(request, at, limits));
  }

  /**
   * Ends the change feed of a directory, if it has one. Its events are deleted, and its cursors
   * expire.
   *
   * @throws NotFound if the path does not exist
   * @throws PermissionDenied if the caller is not an administrator
   */
  public void disableFeed(String directory) throws OnceFsException {
    properties.set(directory, (request, at) -> new FileChange.SetFeed(request, at, null));
  }

  /**
   * Lists the change feeds by their paths.
   *
   * @throws PermissionDenied if the caller is not an administrator
   */
  public List<FeedInfo> feeds() throws OnceFsException {
    return feeds.list();
  }

  /**
   * Starts to mirror a directory tree of another cluster into this one, in the background. If the
   * path is such a mirror already, this continues it, or waits to take over from another process.
   * Both clients must have an administrator's certificate on a secure cluster. {@link
   * Mirror#awaitPromotion} reports failures.
   *
   * @param path must be missing or empty for a new mirror. It is read-only until it is {@linkplain
   *     #promoteMirror promoted}.
   */
  public Mirror mirrorFrom(OnceFs source, String sourcePath, String path, MirrorOptions options)
      throws OnceFsException {
    return mirrors.start(source.session, sourcePath, path, options);
  }

  /**
   * Returns the operations that need both sites of a mirror: a switchover, a reversal and a
   * comparison. The arguments are those of {@link #mirrorFrom}. No server is contacted yet.
   */
  public MirrorPair mirrorPair(OnceFs source, String sourcePath, String path)
      throws OnceFsException {
    return mirrors.pair(this, source, source.session, sourcePath, path);
  }

  /**
   * Lists the mirrors into this cluster, sorted by path.
   *
   * @throws PermissionDenied if the caller is not an administrator
   */
  public List<MirrorInfo> mirrors() throws OnceFsException {
    return mirrors.list();
  }

  /**
   * Ends a mirror for good, and makes its tree writable. Promoting it again does nothing. The
   * source is not contacted, but the call waits up to five seconds to see whether the mirror still
   * hears from it.
   *
   * @param force whether to promote it although its source is running, although its first copy, or
   *     that of a directory that was moved into it, is incomplete, or although it has {@link
   *     #uncopiedTransactionNames}
   * @throws NotFound if the path is not the directory of a mirror
   * @throws PreconditionFailed if the promotion needs {@code force}, and that is not set
   * @throws PermissionDenied if the caller is not an administrator
   */
  public void promoteMirror(String path, boolean force) throws OnceFsException {
    mirrors.promote(path, force, false);
  }

  /**
   * Like {@link #promoteMirror} without force, but also while the source is running. The caller
   * must have stopped its writers, because the promoted tree lacks whatever they append.
   */
  public void promoteMirrorOfStoppedWriters(String path) throws OnceFsException {
    mirrors.promote(path, false, true);
  }

  /**
   * Lists the transaction names whose commits a mirror may lack, if its source is in this cluster.
   * The two trees share their names, so those commits still count after a promotion, and must be
   * run again under new names. If the source's feed does not tell which commits are missing, the
   * list has every name that may have written to the source.
   *
   * @return the sorted names; empty if the path is not such a mirror
   * @throws PermissionDenied if the caller is not an administrator
   */
  public List<String> uncopiedTransactionNames(String path) throws OnceFsException {
    return mirrors.uncopiedNames(path);
  }

  /**
   * Lists a directory tree and follows its changes, without a gap between the two. The caller sees
   * only what listings would show to it. Appends cause no events.
   *
   * @throws NotFound if the path does not exist
   * @throws NotADirectory if the path is a file
   * @throws InvalidArgument if neither the directory nor one above it has a {@linkplain #enableFeed
   *     feed}
   * @throws PermissionDenied if the caller may not list the directory
   */
  public Watch watch(String directory) throws OnceFsException {
    return feeds.watch(directory);
  }

  /**
   * Follows the changes to a directory tree after a cursor. The first poll reports a cursor that
   * has expired.
   *
   * @param cursor from {@link FileEvent#cursor}, {@link Watch#cursor} or {@link #feedCursor}
   * @throws InvalidArgument if the cursor is malformed
   */
  public Watch watch(String directory, String cursor) throws OnceFsException {
    return feeds.watch(directory, cursor);
  }

  /**
   * Returns the cursor after all changes to a directory tree so far. It fails like {@link
   * #watch(String)}.
   */
  public String feedCursor(String directory) throws OnceFsException {
    return new FeedCursor(feeds.end(directory), false).text();
  }

  /**
   * Limits what a directory tree may hold, as {@link QuotaInfo} counts it. The masters count the
   * tree once, which takes longer for a large one. A tree that already exceeds the quota can only
   * shrink.
   *
   * @param maxNames the number of files and directories below it, or {@link QuotaInfo#UNLIMITED}
   * @param maxBytes their bytes, or {@link QuotaInfo#UNLIMITED}
   * @throws InvalidArgument if a limit is negative
   * @throws NotADirectory if the path is a file
   * @throws NotFound if the path does not exist
   */
  public void setQuota(String directory, long maxNames, long maxBytes) throws OnceFsException {
    properties.set(
        directory,
        (request, at) -> new SetQuota(request, at, new FileProperties.Quota(maxNames, maxBytes)));
  }

  /**
   * Removes the quota of a directory, if it has one.
   *
   * @throws NotFound if the path does not exist
   */
  public void clearQuota(String directory) throws OnceFsException {
    properties.set(directory, (request, at) -> new SetQuota(request, at, null));
  }

  /**
   * Returns the usage and quota of a directory that has a quota of its own. It does not walk the
   * tree.
   *
   * @throws NotFound if the path does not exist
   */
  public Optional<QuotaInfo> quota(String directory) throws OnceFsException {
    return properties.quota(directory);
  }

  /** Returns the quotas of the directories that this user can find and read, sorted by path. */
  public Map<String, QuotaInfo> quotas() throws OnceFsException {
    return usage.quotas();
  }

  /**
   * Returns the retentions that are set on paths that this user can find and read, sorted by path.
   */
  public Map<String, Retention> retentions() throws OnceFsException {
    return usage.retentions();
  }

  /** Returns the disk space of the cluster. Every user may ask, and it needs no leader. */
  public CapacityInfo capacity() throws OnceFsException {
    return usage.capacity();
  }

  /** Returns the time by which the cluster measures ages, such as those of retentions and locks. */
  public ClusterTime clusterTime() throws OnceFsException {
    return usage.clusterTime();
  }

  /**
   * Sums the files, the trash and the snapshots, as far as this user may list them. It takes one
   * request for up to 5,000 files of the cluster, so the result is not of one instant.
   */
  public StorageUsage usage() throws OnceFsException {
    return usage.usage();
  }

  /**
   * Returns whether two files have the same readable bytes at the same offsets. It reads nothing if
   * their lengths differ, or if they share their chunks, as a file and its unchanged clone or
   * snapshot do.
   *
   * @throws NotFound if a path does not exist
   * @throws IsADirectory if a path is a directory
   */
  public boolean sameContent(String path, String other) throws OnceFsException {
    return new ContentComparer(session, namespace).same(path, other);
  }

  /** Returns who the cluster takes this client for. */
  public Identity whoami() throws OnceFsException {
    return security.whoami();
  }

  /**
   * Says which groups of this client's JWT the masters have left out, and why, if there are any.
   */
  public Optional<String> identityWarning() throws OnceFsException {
    return security.identityWarning();
  }

  /**
   * Returns the cluster's feature level, which never decreases. Just after a raise it may still be
   * the previous one.
   */
  public int featureLevel() throws OnceFsException {
    return security.featureLevel();
  }

  /**
   * Returns the owner, group and mode of a file or directory.
   *
   * @throws NotFound if the path does not exist
   */
  public FilePermissions permissions(String path) throws OnceFsException {
    return security.permissions(path);
  }

  /**
   * Returns the widest permissions that a copy of a file or directory may have at another path.
   * They are the source's, narrowed so that they let in nobody whom the directories above the
   * source keep out. A directory does not count if the copy lies below one that is as strict.
   *
   * @param to the copy's path, which need not exist. Pass {@code /} for a copy outside the cluster.
   * @throws NotFound if {@code from} does not exist
   */
  public FilePermissions permissionsForCopy(String from, String to) throws OnceFsException {
    return security.limitOfCopy(from, to);
  }

  /**
   * Like {@link #permissions}, but for the top of a snapshot it returns those of its original. The
   * top itself has those of {@link #permissionsForCopy}, and so does the result if the caller may
   * not read it.
   *
   * @throws NotFound if the path does not exist
   */
  public FilePermissions originalPermissions(String path) throws OnceFsException {
    FilePermissions own = permissions(path);
    try {
      return properties.savedPermissions(path).orElse(own);
    } catch (PermissionDenied unreadable) {
      return own;
    }
  }

  /** Returns the permissions of many paths, asking in parallel. Missing paths are left out. */
  public Map<String, FilePermissions> permissionsOf(List<String> paths) throws OnceFsException {
    return security.permissions(List.copyOf(paths));
  }

  /**
   * Sets the mode of a file or directory, which only its owner and administrators may do.
   *
   * @param mode the POSIX permission bits and the sticky bit, such as {@code 0640}
   */
  public void chmod(String path, int mode) throws OnceFsException {
    security.setMode(path, mode);
  }

  /**
   * Sets the owner and the group of a file or directory. Only administrators may change the owner.
   * The owner may change the group to one of its own. A name from another system, such as {@code
   * Domain Users}, is stored as the same mapped name that it gets in a JWT.
   *
   * @param owner empty to keep it
   * @param group empty to keep it
   */
  public void chown(String path, String owner, String group) throws OnceFsException {
    security.set(path, owner, group, FileChange.SetPermission.SAME_MODE);
  }

  /**
   * Sets the owner, the group and the mode in one change, as far as the caller may. An owner or a
   * group that is empty, or that the caller may not set, stays as it is. The mode is then
   * {@linkplain FilePermissions#limitedBy limited}, so that no other user gets more than wanted.
   *
   * @return the permissions afterwards
   * @throws PermissionDenied if something has to change, and the caller does not own the path
   */
  public FilePermissions setPermissions(String path, FilePermissions wanted)
      throws OnceFsException {
    return security.approximate(path, Objects.requireNonNull(wanted, "wanted"));
  }

  /**
   * Issues a bearer token and returns it. It cannot be retrieved later. An administrator may issue
   * any token. Another user needs a certificate, and may issue tokens only for itself.
   */
  public String issueToken(TokenRequest request) throws OnceFsException {
    return security.issue(request);
  }

  /** Lists this user's bearer tokens, or all of them for an administrator. */
  public List<TokenInfo> tokens() throws OnceFsException {
    return security.tokens();
  }

  /**
   * Starts the lifetime of a bearer token again, up to its maximum lifetime.
   *
   * @throws NotFound if there is no such token, or it has expired
   */
  public void renewToken(String id) throws OnceFsException {
    security.change(request -> new SecurityChange.RenewToken(request, id));
  }

  /**
   * Ends a bearer token. The masters close its connections within a few seconds.
   *
   * @throws NotFound if there is no such token
   */
  public void revokeToken(String id) throws OnceFsException {
    security.change(request -> new SecurityChange.RevokeToken(request, id));
  }

  /** Has the masters create a new key for chunk tokens. Only administrators may do this. */
  public void rotateTokenKey() throws OnceFsException {
    security.change(request -> new SecurityChange.RotateKey(request, Slice.EMPTY));
  }

  /**
   * Sets an attribute of a file or directory. Each can have 64 attributes, with 64 KiB of names and
   * values together.
   *
   * @param name 1 to 255 bytes in UTF-8, without control characters
   * @throws InvalidArgument if the name is invalid
   * @throws LimitExceeded if there would be too many attributes or bytes
   * @throws NotFound if the path does not exist
   */
  public void setAttribute(String path, String name, byte[] value) throws OnceFsException {
    List<Attribute> set = PropertyClient.checked(Map.of(name, value));
    properties.setAttributes(TextChecks.path(path), set, List.of());
  }

  /**
   * Removes an attribute, if it exists.
   *
   * @throws NotFound if the path does not exist
   */
  public void removeAttribute(String path, String name) throws OnceFsException {
    List<String> remove = List.of(PropertyClient.checkedName(name));
    properties.set(path, (request, at) -> new SetAttributes(request, at, List.of(), remove));
  }

  /**
   * Marks the end of a write as the end of a record, so that readers of lines deliver a last line
   * that has no line feed. {@link FileBuilder#put} does so by itself. Call it when the bytes are
   * durable, and from one writer of the file at a time.
   *
   * <p>Nothing is marked if the write ends with a line feed, if the file is deleted or has no room
   * for another attribute, or without the permission to read and write it.
   *
   * @param id the file's {@linkplain FileInfo#id id}
   * @param offset the offset after the last byte of the write
   * @param last the last bytes of the write, of which at most 32 are used. The mark holds only
   *     while the file has them before the offset.
   * @throws IllegalArgumentException if there are more bytes than fit before the offset
   */
  public void endRecord(long id, long offset, byte[] last) throws OnceFsException {
    Checks.argument(last.length <= offset, "%s bytes cannot end at offset %s", last.length, offset);
    recordEnds.add(NamespaceClient.fileId(id), offset, Slice.of(last));
  }

  /**
   * Like {@link #endRecord(long, long, byte[])} at the length in this status, but reads the last
   * bytes from the file.
   */
  public void endRecord(FileInfo file) throws IOException {
    long from = Math.max(file.firstOffset(), file.length() - RecordEnds.TAIL_BYTES);
    ByteBuffer last = ByteBuffer.allocate((int) (file.length() - from));
    try (ReadChannel channel = channel(file)) {
      if (channel.read(last, from) < last.capacity()) {
        return;
      }
    } catch (NotFound | PermissionDenied | Trimmed unreadable) {
      return;
    }
    endRecord(file.id(), file.length(), last.array());
  }

  /** Returns a builder for several changes to the attributes of a path, which are made together. */
  public AttributeUpdate updateAttributes(String path) {
    return new AttributeUpdate(updater, Objects.requireNonNull(path, "path"));
  }

  /**
   * Returns the attributes of a file or directory, sorted by name.
   *
   * @throws NotFound if the path does not exist
   */
  public Map<String, byte[]> attributes(String path) throws OnceFsException {
    return properties.attributes(path);
  }

  /**
   * Returns one attribute of many files or directories, by path. It sends the requests without
   * waiting for each answer, so it is much faster than a loop over {@link #attributes}. A path is
   * left out if it has no such attribute, does not exist, or may not be read.
   */
  public Map<String, byte[]> attributeOfEach(List<String> paths, String name)
      throws OnceFsException {
    return properties.attributeOfEach(List.copyOf(paths), Objects.requireNonNull(name, "name"));
  }

  /**
   * Sets the modification time of a file or directory, in milliseconds since the Unix epoch.
   *
   * @throws NotFound if the path does not exist
   */
  public void setModifiedTime(String path, long millis) throws OnceFsException {
    properties.set(path, (request, at) -> new SetModified(request, at, millis));
  }

  /**
   * Changes the replication of a file. Replicas are added or removed in the background. A chunk
   * that several files share keeps the highest of their replications.
   *
   * @param replication from 1 to 7
   * @param minimumReplicas see {@link FileSettings#minimumReplicas}; 0 for the cluster's default
   * @throws LimitExceeded if the file has more than 65,536 chunks
   * @throws InvalidArgument if a value is out of range
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public void setReplication(String path, int replication, int minimumReplicas)
      throws OnceFsException {
    if (replication < 1 || replication > Limits.REPLICATION_MAX) {
      throw new InvalidArgument(
          "replication must be between 1 and " + Limits.REPLICATION_MAX + "; got " + replication);
    }
    properties.set(
        path, (request, at) -> new SetReplication(request, at, replication, minimumReplicas));
  }

  /**
   * Returns the chunks that hold the readable bytes in a range of a file, in order. The first and
   * the last may extend beyond the range.
   *
   * @throws InvalidArgument if the offset or the length is negative
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public List<ChunkLocation> locations(String path, long offset, long length)
      throws OnceFsException {
    return readers.locations(path, offset, length);
  }

  /**
   * Returns the first chunks that hold readable bytes from an offset on, of a file that this client
   * has just looked up. They are cut to the readable range in that status, and the first may begin
   * before the offset. Chunks that the file has lost since then are left out.
   *
   * @param max the largest number of chunks to return
   * @throws InvalidArgument if the offset or {@code max} is negative
   * @throws NotFound if the file was deleted and has left the trash
   * @throws IsADirectory if it is a directory
   */
  public List<ChunkLocation> locationPage(FileInfo file, long offset, int max)
      throws OnceFsException {
    return readers.locationPage(file, offset, max);
  }

  /**
   * Returns a handle for listing, fencing and removing the writers of a file.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public FileWriters writers(String path) throws OnceFsException {
    return new FileWriters(session, namespace.file(path));
  }

  /** Returns the writers of the file with an {@linkplain FileInfo#id id}. */
  public FileWriters writers(long id) throws OnceFsException {
    return new FileWriters(session, namespace.file(id));
  }

  /**
   * Opens a stream over a file, from its first readable offset to its current length.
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
   * Opens the file with an {@linkplain FileInfo#id id}, like {@link #open(String)}.
   *
   * @throws NotFound if it does not exist or is in the trash
   */
  public InputStream open(long id) throws OnceFsException {
    return readers.stream(namespace.status(id));
  }

  /**
   * Opens a file for random access. A file that is deleted or replaced stays readable as described
   * for {@link #open(String)}.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   */
  public ReadChannel channel(String path) throws OnceFsException {
    return readers.channel(path);
  }

  /**
   * Opens the file with an {@linkplain FileInfo#id id}, like {@link #channel(String)}.
   *
   * @throws NotFound if it does not exist or is in the trash
   */
  public ReadChannel channel(long id) throws OnceFsException {
    return readers.channel(namespace.status(id));
  }

  /**
   * Opens a file that this client has just looked up, without another request to the masters. It is
   * like {@link #channel(String)} at the time of that lookup, so a file that has gone to the trash
   * since can still be read.
   *
   * @throws IsADirectory if it is a directory
   */
  public ReadChannel channel(FileInfo file) throws OnceFsException {
    return readers.channel(file);
  }

  /**
   * Opens a file for random access, and returns its exact status and its attributes too. That takes
   * one request to the masters, and reading the start of the file takes no other. Unlike one from
   * {@link #channel(String)}, the channel has seen the file's length, so it throws {@link
   * Truncated} once it learns that the file was cut below that.
   *
   * @throws NotFound if the path does not exist
   * @throws IsADirectory if the path is a directory
   * @throws PermissionDenied if the caller may not read the file
   */
  public OpenedFile openWithAttributes(String path) throws OnceFsException {
    return readers.openWithAttributes(path);
  }

  /**
   * Opens a stream that follows a file. It returns every byte from an offset on, once and in order,
   * and blocks at the end of the file until more is appended. It returns end-of-stream only at the
   * end of a {@linkplain #finish(String) finished} file. It throws {@link Truncated} if bytes that
   * it has returned are cut off, and {@link Trimmed} if the next ones are dropped. Closing it from
   * any thread ends a blocked read with {@link ClientClosed}.
   *
   * <p>The stream follows the file across renames. If the file is deleted or replaced, the stream
   * returns the remaining bytes and then throws {@link NotFound}. After a {@linkplain
   * OnceFsException#isRetriable retriable} exception, the next read continues at the same byte.
   *
   * <p>To choose the offset by reading the file, open a {@link #channel(String)} and call {@link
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
    for (AutoCloseable each : resources) {
      try {
        each.close();
      } catch (Exception failed) {
        LOG.warn("a part of the client did not close", failed);
      }
    }
    // The callback threads stop last. Without them, callbacks would run on the event loop and could
    // deadlock.
    var unused = ended.whenComplete((done, failed) -> appenders.close());
  }
}
