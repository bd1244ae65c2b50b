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
 * A OnceFS cluster.
 *
 * <pre>{@code
 * try (var fs = OnceFs.connect("m1:9640,m2:9640,m3:9640")) {
 *   AppendResult r = fs.append("/logs/app.log", "hello\n".getBytes(UTF_8)); // exactly once
 * }
 * }</pre>
 *
 * Methods block, retry inside under one deadline, and throw a subclass of {@link OnceFsException}.
 * Paths are absolute and separated by {@code /}. One client serves any number of threads.
 */
public final class OnceFs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OnceFs.class);

  private static final long CLOSE_MILLIS_MAX = 2_000;

  private final ClusterSession session;
  private final Namespace namespace;
  private final Listing listing;
  private final Trash trash;
  private final Readers readers;
  private final Appenders appenders;
  private final SharedAppenders shared;
  private final List<AutoCloseable> parts;

  /**
   * @param parts closed behind the session, in this order
   */
  OnceFs(
      Host host,
      ClusterSession session,
      ShortWaits waits,
      ClientConfig config,
      List<AutoCloseable> parts) {
    this.session = session;
    this.namespace = new Namespace(session, waits);
    this.listing = new Listing(session);
    this.trash = new Trash(session);
    this.readers = new Readers(session, namespace, waits, config.readAhead());
    this.appenders = new Appenders(session, namespace, config.appender(), host.faults());
    this.shared = new SharedAppenders(appenders, namespace, host.clock(), config.rebind());
    this.parts = parts;
  }

  /**
   * Connects.
   *
   * @param masters {@code host:port,host:port,...}
   */
  public static OnceFs connect(String masters) {
    return builder(masters).connect();
  }

  /** Connects with other than the default settings. */
  public static OnceFsBuilder builder(String masters) {
    return new OnceFsBuilder(masters);
  }

  /**
   * Appends, exactly once, creating the file and its directories if they are missing. All calls of
   * this client for one path share a writer. The path is looked up again every few seconds; what
   * this client creates, moves, deletes or takes back there is noticed at once.
   *
   * @param bytes up to 8 MiB
   */
  public AppendResult append(String path, byte[] bytes) throws OnceFsException {
    return shared.append(
        Objects.requireNonNull(path, "path"), Objects.requireNonNull(bytes, "bytes"));
  }

  /** Appends as a writer of one's own. */
  public AppenderBuilder appender(String path) {
    return appenders.at(Objects.requireNonNull(path, "path"));
  }

  /**
   * Creates an empty file, and the directories above it.
   *
   * @throws AlreadyExists if there is something at the path
   */
  public void create(String path) throws OnceFsException {
    create(path, FileSettings.DEFAULT);
  }

  /** Creates an empty file that is kept in a way of its own. */
  public void create(String path, FileSettings settings) throws OnceFsException {
    Objects.requireNonNull(settings, "settings");
    shared.forgetAfter(() -> namespace.create(path, settings, true), path);
  }

  /** Creates a directory, and those above it; one that exists is fine. */
  public void mkdirs(String path) throws OnceFsException {
    namespace.makeDirectories(path);
  }

  /** What is in a directory, by name. */
  public List<FileInfo> list(String path) throws OnceFsException {
    List<FileInfo> entries = new ArrayList<>();
    forEachEntry(path, entries::add);
    return entries;
  }

  /** Hands on what is in a directory, by name, for those with more than should be kept. */
  public void forEachEntry(String path, Consumer<FileInfo> visitor) throws OnceFsException {
    listing.forEach(path, visitor);
  }

  /**
   * A page of what is in a directory, by name.
   *
   * @param startAfter the last name of the page before; empty for the first
   * @param max at most so many, up to 1,000
   */
  public List<FileInfo> list(String path, String startAfter, int max) throws OnceFsException {
    return listing.page(path, startAfter, max);
  }

  /** What is at a path, with its exact length. */
  public FileInfo stat(String path) throws OnceFsException {
    return namespace.stat(path);
  }

  /** Whether there is something at a path. */
  public boolean exists(String path) throws OnceFsException {
    try {
      namespace.status(path);
      return true;
    } catch (NotFound nothing) {
      return false;
    }
  }

  /**
   * The file's committed length: everything acknowledged before this call counts, whoever appended
   * it.
   */
  public long length(String path) throws OnceFsException {
    return namespace.length(path);
  }

  /** Moves a file or directory; the target must not exist, its parent must. Appenders go on. */
  public void rename(String from, String to) throws OnceFsException {
    shared.forgetAfter(() -> namespace.move(from, to, false), from, to);
  }

  /**
   * Moves a file to where another one may be, which is deleted in the same step: whoever looks
   * finds the one or the other there, never nothing.
   *
   * @throws IsADirectory if the target is a directory
   */
  public void replace(String from, String to) throws OnceFsException {
    shared.forgetAfter(() -> namespace.move(from, to, true), from, to);
  }

  /**
   * Deletes a file or directory.
   *
   * @return how many files and directories went
   */
  public long delete(String path, boolean recursive) throws OnceFsException {
    return shared.forgetAfter(() -> namespace.delete(path, recursive), path);
  }

  /** Takes back the latest deletion of what was at a path; fails if something is there now. */
  public FileInfo undelete(String path) throws OnceFsException {
    return undelete(path, path);
  }

  /** The same, to another place: it must not exist, its parent must. */
  public FileInfo undelete(String path, String to) throws OnceFsException {
    FileStatus status = shared.forgetAfter(() -> namespace.undelete(path, to), to);
    return Listing.info(status, status.sealedLength(), !status.openTail());
  }

  /** What was deleted and can be taken back, by path. */
  public List<DeletedInfo> deleted() throws OnceFsException {
    List<DeletedInfo> deleted = new ArrayList<>();
    forEachDeleted("/", deleted::add);
    return deleted;
  }

  /**
   * Hands on what was deleted at a path or below it and can be taken back, by path, for those with
   * more than should be kept.
   *
   * @param path the root directory for all that was deleted
   */
  public void forEachDeleted(String path, Consumer<DeletedInfo> visitor) throws OnceFsException {
    trash.forEach(path, visitor);
  }

  /**
   * Gives up now what was deleted at a path or below it, so that its space comes back; it cannot be
   * taken back any more, nor read on by who has it open. If this fails, some of it may have gone.
   *
   * @param path the root directory for all that was deleted
   * @return how many deletions could be taken back until then
   */
  public long emptyTrash(String path) throws OnceFsException {
    return trash.empty(path);
  }

  /** Sets the modification time to now, by the leading master's clock; creates no file. */
  public void touch(String path) throws OnceFsException {
    namespace.touch(path);
  }

  /** The writers of a file, for operators. */
  public FileWriters writers(String path) throws OnceFsException {
    return new FileWriters(session, namespace.file(path).file());
  }

  /**
   * Reads a file from its start to the length it has now. If it is replaced or deleted meanwhile,
   * it is the old file that is read, to its end, as long as that lies in the trash: for a day,
   * unless the masters are set otherwise. After that a read may throw {@link NotFound}. Until it is
   * closed, read to its end, or garbage, it keeps what it read ahead, and others may read ahead
   * less.
   */
  public InputStream open(String path) throws OnceFsException {
    return readers.stream(path);
  }

  /**
   * Reads a file at any position; {@code size()} is its committed length at that moment. One that
   * is replaced or deleted meanwhile is read on as with {@link #open}.
   */
  public ReadChannel channel(String path) throws OnceFsException {
    return readers.channel(path);
  }

  /**
   * Follows a file: reads every byte from an offset on, once and in order, and waits for more at
   * the end. It never ends by itself; closing it, from any thread, ends a read that waits. What
   * moves the file moves the reader with it; once the file was replaced or deleted, what it had is
   * read to its end, and then a read throws {@link NotFound}. After an exception that {@link
   * OnceFsException#isRetriable can be retried} the next read goes on at the same byte.
   *
   * @param from at most the file's length. Who looks into the file to find it opens a {@link
   *     #channel} and {@linkplain ReadChannel#tail follows that}: the path may lead to another file
   *     by then
   * @throws InvalidArgument if the file is not that long
   */
  public InputStream tail(String path, long from) throws OnceFsException {
    return readers.tail(path, from);
  }

  /** Ends what is under way and leaves the cluster. Idempotent. */
  @Override
  public void close() {
    CompletableFuture<Void> ended = session.end();
    try {
      ended.get(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException late) {
      LOG.debug("not all goodbyes were heard", late);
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
