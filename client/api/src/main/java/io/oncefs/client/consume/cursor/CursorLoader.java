package io.oncefs.client.consume.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Cursor;
import io.oncefs.client.consume.CursorNotes;
import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.Measurement;
import io.oncefs.client.consume.Position;
import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.consume.input.InputPath;
import io.oncefs.client.consume.input.MeasuredFile;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.FileId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cursor at a path. A {@link CursorSnapshot} has the file's status, its permissions, the
 * positions at its end, and the last commit of its transaction name. These take separate requests,
 * so another process may commit in between. The loader therefore takes snapshots until the {@link
 * CursorCheck} has reached a verdict.
 */
final class CursorLoader {
  private static final int FIRST_READ_BYTES = 256 << 10;
  private static final int READ_BYTES_MAX = 4 * Cursor.CHECKPOINT_BYTES_MAX;

  /** A checkpoint can trim the file during a read, and a salvage can cut it. */
  private static final Set<Failure.Kind> CHANGED =
      Set.of(Failure.Kind.TRIMMED, Failure.Kind.TRUNCATED);

  private final InputContext context;
  private final String path;
  private final String input;
  private final CursorCheck check = new CursorCheck();

  /** The last snapshot. Its positions are reused if the file has not changed since. */
  private @Nullable CursorSnapshot previous;

  private CursorLoader(InputContext context, String path, String input) {
    this.context = context;
    this.path = path;
    this.input = input;
  }

  /**
   * Reads and checks a cursor, and returns nothing if its file is missing.
   *
   * @param input is used only if the file is empty
   */
  static CompletableFuture<Optional<CursorCheck.Checked>> load(
      InputContext context, String path, String input) {
    return Steps.unless(InputPath.ABSENT, new CursorLoader(context, path, input).run())
        .exceptionallyCompose(thrown -> {
          Failure failure = OperationFailed.failureOf(thrown);
          return failure.kind() == Failure.Kind.PERMISSION_DENIED
              ? Steps.fail(
                  failure.kind(), "cannot read the cursor " + path + ": " + failure.message())
              : OperationFailed.future(failure);
        });
  }

  private CompletableFuture<CursorCheck.Checked> run() {
    return Steps.unless(CHANGED, context.stat(path).thenCompose(this::onStatus))
        .thenCompose(this::onSnapshot);
  }

  private CompletableFuture<CursorCheck.Checked> onSnapshot(Optional<CursorSnapshot> snapshot) {
    previous = snapshot.orElse(null);
    CursorCheck.Checked verdict = previous == null ? null : check.onSnapshot(previous);
    return verdict == null ? run() : completedFuture(verdict);
  }

  private CompletableFuture<CursorSnapshot> onStatus(FileStatus file) {
    if (file.directory()) {
      return Steps.fail(
          Failure.Kind.IS_A_DIRECTORY, path + " is a directory, and not the cursor of a consumer");
    }
    return context.secure()
        ? context.permissionOf(path).thenCompose(permission -> measure(file, permission))
        : measure(file, null);
  }

  private CompletableFuture<CursorSnapshot> measure(
      FileStatus file, @Nullable Permission permission) {
    return MeasuredFile.open(context.session(), file.file())
        .thenCompose(measured ->
            read(file, permission, measured)
                .thenCompose(
                    cursor -> lookUpName(file, permission, measured.measurement(), cursor)));
  }

  private CompletableFuture<Cursor> read(
      FileStatus file, @Nullable Permission permission, MeasuredFile measured) {
    if (measured.measurement().length() == 0) {
      // Processes that start at the same time get the same header, so they compete under one name.
      return completedFuture(
          Cursor.empty(
              new Cursor.Header(
                  context.settings().framing(),
                  Cursor.Header.stemOf(path, permission, file),
                  CursorPaths.relativize(path, input))));
    } else if (previous != null
        && previous.file().file().equals(file.file())
        && previous.bytes().equals(measured.measurement())) {
      return completedFuture(previous.cursor());
    }
    return readEnd(measured, FIRST_READ_BYTES);
  }

  /** Reads ever more of the end of the file, until that includes the last checkpoint. */
  private CompletableFuture<Cursor> readEnd(MeasuredFile file, int count) {
    long first = file.measurement().firstOffset();
    long from = Math.max(first, file.measurement().length() - count);
    return file.read(from, file.measurement().length())
        .thenCompose(bytes -> {
          boolean isAll = from == first || count >= READ_BYTES_MAX;
          Cursor cursor = Cursor.parse(bytes);
          if (cursor == null && isAll) {
            cursor = Cursor.parseDamaged(bytes);
          }
          if (cursor != null) {
            return completedFuture(cursor);
          } else if (isAll) {
            return OperationFailed.future(
                Failure.of(
                        Failure.Kind.INVALID_ARGUMENT,
                        path
                            + " holds no position of a consumer: it is another kind of file, or was"
                            + " edited, or was written by a newer version; choose another name, or"
                            + " delete it to start again")
                    .because(Reason.Plain.NO_POSITION));
          }
          return count >= context.bytesMax()
              ? Steps.fail(Failure.Kind.LIMIT_EXCEEDED, path + " is too large to be read here")
              : readEnd(file, 4 * count);
        });
  }

  private CompletableFuture<CursorSnapshot> lookUpName(
      FileStatus file, @Nullable Permission permission, Measurement bytes, Cursor cursor) {
    return lastCommit(context, cursor.header().transactionName(file), file.file())
        .thenCombine(
            binding(context, file, cursor.header()),
            (last, binding) -> new CursorSnapshot(file, permission, bytes, cursor, binding, last));
  }

  static CompletableFuture<LastCommit> lastCommit(
      InputContext context, String name, FileId cursor) {
    CompletableFuture<LastCommit> found =
        Steps.unless(
                InputPath.ABSENT,
                context
                    .session()
                    .ask(new MasterRequest.GetLastCommit(name), MasterReply.Transaction.class))
            .thenApply(reply ->
                reply.map(each -> LastCommit.of(each.status(), cursor)).orElse(LastCommit.NONE));
    return Steps.recover(
        found, Set.of(Failure.Kind.PERMISSION_DENIED), () -> completedFuture(LastCommit.HIDDEN));
  }

  /** Returns the binding of a cursor with this header in this file. */
  static CompletableFuture<CursorNotes.Binding> binding(
      InputContext context, FileStatus file, Cursor.Header header) {
    String input = CursorPaths.resolve(file.path(), header.input());
    CompletableFuture<Long> directory =
        file.path().startsWith(CursorPaths.child(input, ""))
            ? context.stat(input).thenApply(status -> status.file().value())
            : completedFuture(0L);
    return directory.thenApply(id ->
        new CursorNotes.Binding(
            new Position.Key(context.cluster(), file.file().value()), file.originalId(), id));
  }
}
