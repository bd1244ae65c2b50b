package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The file that holds a consumer's {@link Cursor}, and the name of the transactions that append to
 * it.
 *
 * <p>That name ends with the file's original id. So it is the same in a mirror, while a cursor file
 * that is deleted and created again, or cloned, gets a name whose sequences start afresh.
 */
final class CursorFile {
  /** The part of a transaction name that marks it as a consumer's. */
  static final String NAME_MARK = "consumer/";

  /** The largest checkpoint. The changes after one are at most twice as large. */
  static final int CHECKPOINT_BYTES_MAX = 16 << 20;

  private static final int FIRST_READ_BYTES = 256 << 10;
  private static final int READ_BYTES_MAX = 4 * CHECKPOINT_BYTES_MAX;

  /** Small chunks let a trim free their space soon. */
  private static final FileOptions OPTIONS = new FileOptions(0, 0, 1 << 20);

  private final ClusterSession session;
  private final FileStatus status;
  private final int readBytesMax;

  private CursorFile(ClusterSession session, FileStatus status, int readBytesMax) {
    this.readBytesMax = readBytesMax;
    this.session = session;
    this.status = status;
  }

  /** Looks the file up, and creates it if it is missing and that is asked for. */
  static CompletableFuture<CursorFile> open(ClusterSession session, String path, boolean create) {
    return (create
            ? AtomicAppend.getOrCreate(session, path, OPTIONS)
            : session
                .ask(new MasterRequest.Stat(path), MasterReply.Status.class)
                .thenApply(MasterReply.Status::status))
        .thenCompose(
            status ->
                status.directory()
                    ? Steps.fail(
                        Failure.Kind.IS_A_DIRECTORY,
                        path + " is a directory, and not the cursor of a consumer")
                    : completedFuture(new CursorFile(session, status, READ_BYTES_MAX)));
  }

  /** Returns this file with a lower limit on what {@link #load} reads. */
  CursorFile limitedTo(long bytes) {
    return new CursorFile(session, status, (int) Math.min(readBytesMax, bytes));
  }

  String path() {
    return status.path();
  }

  FileId id() {
    return status.file();
  }

  String transactionName(Cursor.Header header) {
    return header.stem() + "-" + status.originalId();
  }

  /**
   * Prepares an empty file for its first commit. Processes that do this at the same time get the
   * same header, so they compete under one transaction name.
   */
  CompletableFuture<Cursor.Header> prepare(InputContext context, String input) {
    CompletableFuture<String> prefix =
        context.secure()
            ? session
                .ask(new MasterRequest.GetPermission(path()), MasterReply.Permissions.class)
                .thenApply(reply -> "@" + reply.permission().owner() + "/")
            : completedFuture("");
    String name = NAME_MARK + CursorPaths.nameOf(path()) + "/" + status.createdMillis();
    // The retention of the input must not trim a cursor that lies within it.
    return session
        .change(
            id -> new FileChange.SetRetention(id, path(), Retention.FOREVER),
            MasterReply.Status.class)
        .thenCombine(
            prefix,
            (exempted, owner) ->
                new Cursor.Header(
                    context.settings().framing(),
                    owner + name,
                    CursorPaths.relativize(path(), input)));
  }

  /** Reads the committed state, which is absent before the first commit. */
  CompletableFuture<Optional<Cursor>> load() {
    CompletableFuture<Optional<Cursor>> loaded =
        session
            .reader(id())
            .thenCompose(
                reader ->
                    reader
                        .length()
                        .thenCompose(
                            length ->
                                length == 0
                                    ? completedFuture(Optional.empty())
                                    : readEnd(reader, length, FIRST_READ_BYTES)));
    // Another process may have committed a checkpoint and trimmed the file meanwhile.
    return Steps.recover(loaded, Set.of(Failure.Kind.TRIMMED), this::load);
  }

  /** Reads ever more of the end of the file, until that includes the last checkpoint. */
  private CompletableFuture<Optional<Cursor>> readEnd(
      FileReadSession reader, long length, int bytes) {
    long first = reader.firstOffset();
    if (first > length) {
      return load();
    } else if (first == length) {
      return damaged();
    }
    long from = Math.max(first, length - bytes);
    return reader
        .read(from, (int) (length - from), length)
        .thenCompose(
            slices -> {
              Cursor cursor = Cursor.parse(InputFile.joined(new byte[0], slices));
              if (cursor != null) {
                return completedFuture(Optional.of(cursor));
              }
              return from == first || bytes >= READ_BYTES_MAX
                  ? damaged()
                  : bytes >= readBytesMax
                      ? Steps.fail(
                          Failure.Kind.LIMIT_EXCEEDED, path() + " is too large to be read here")
                      : readEnd(reader, length, 4 * bytes);
            });
  }

  private <T> CompletableFuture<T> damaged() {
    return Steps.fail(
        Failure.Kind.INVALID_ARGUMENT,
        path()
            + " holds no position of a consumer: it is another kind of file, or was edited, or was"
            + " written by a newer version");
  }

  /** Returns the last committed sequence of the consumer's transactions, or 0. */
  CompletableFuture<Long> lastSequence(Cursor.Header header) {
    return Steps.recover(
        session
            .ask(
                new MasterRequest.GetLastCommit(transactionName(header)),
                MasterReply.Transaction.class)
            .thenApply(reply -> reply.status().sequence()),
        Set.of(Failure.Kind.NOT_FOUND),
        () -> completedFuture(0L));
  }

  /**
   * Drops what precedes an offset. A failure is ignored, because the next checkpoint makes up for
   * it. A trim takes a path, so the current one is looked up first.
   */
  CompletableFuture<Boolean> trim(long offset) {
    return session
        .ask(new MasterRequest.StatFile(id()), MasterReply.Status.class)
        .thenCompose(
            current ->
                session.change(
                    id -> new FileChange.Trim(id, current.status().path(), offset),
                    MasterReply.Status.class))
        .handle((trimmed, thrown) -> thrown == null);
  }
}
