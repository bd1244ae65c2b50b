package io.oncefs.client.consume.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Cursor;
import io.oncefs.client.consume.CursorNotes;
import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.Position;
import io.oncefs.client.consume.RecordScanner;
import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.consume.input.InputPath;
import io.oncefs.client.consume.input.InputWalk;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.Slice;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the file that holds a consumer's {@link Cursor}. */
final class CursorFile {
  /** Small chunks let a trim free their space soon. */
  private static final FileOptions OPTIONS = new FileOptions(0, 0, 1 << 20);

  /** A cursor names the files that its owner can list, which others may be unable to. */
  private static final int PRIVATE = 0b110_000_000;

  private final InputContext context;
  private final CursorSettings settings;

  CursorFile(InputContext context, CursorSettings settings) {
    this.context = context;
    this.settings = settings;
  }

  /**
   * Returns whether a cursor file is still at its path and as writable as it was, and a commit is
   * the last of its name.
   */
  CompletableFuture<Boolean> isCurrent(FileStatus file, String name, LastCommit commit) {
    return CursorLoader.lastCommit(context, name, file.file())
        .thenCombine(
            context.find(file.path()),
            (last, found) ->
                last.isSameAs(commit)
                    && found
                        .filter(
                            now -> now.file().equals(file.file()) && now.access() == file.access())
                        .isPresent());
  }

  /** Commits, and returns nothing if the commit was refused because it is not the next one. */
  CompletableFuture<Optional<LastCommit>> commit(CursorCommit commit) {
    return explaining(append(commit), commit.file(), commit.outputs().keySet());
  }

  /** The masters' refusal of a transaction names no path. */
  private <T> CompletableFuture<T> explaining(
      CompletableFuture<T> write, FileStatus cursor, Set<String> outputs) {
    return write.exceptionallyCompose(thrown -> {
      Failure failure = OperationFailed.failureOf(thrown);
      if (failure.kind() != Failure.Kind.PERMISSION_DENIED || !context.secure()) {
        return OperationFailed.future(failure);
      }
      String refusal =
          "cannot commit to the cursor "
              + cursor.path()
              + outputs.stream()
                  .findFirst()
                  .map(first -> " and to outputs such as " + first)
                  .orElse("")
              + ": "
              + failure.message();
      return context
          .permissionOf(cursor.path())
          .thenCompose(permission ->
              Steps.fail(
                  failure.kind(),
                  permission.owner().equals(context.user())
                      ? refusal
                      : refusal
                          + "; the cursor belongs to "
                          + permission.owner()
                          + ", so run the consumer as its owner"));
    });
  }

  private CompletableFuture<Optional<LastCommit>> append(CursorCommit commit) {
    if (commit.follows().equals(LastCommit.OVERTAKEN)) {
      // Its begin would fence the transaction of the process that is ahead.
      return completedFuture(Optional.empty());
    } else if (commit.checkpoint() && commit.text().length() > Cursor.CHECKPOINT_BYTES_MAX) {
      return OperationFailed.future(
          Failure.of(
              Failure.Kind.LIMIT_EXCEEDED,
              "the positions do not fit the cursor "
                  + commit.file().path()
                  + "; read the parts of the input separately",
              Cursor.CHECKPOINT_BYTES_MAX));
    }
    List<BeginAndCommit.Part> byPath = new ArrayList<>();
    byPath.add(BeginAndCommit.Part.of(commit.file().path(), commit.file().file(), commit.text()));
    commit
        .outputs()
        .forEach((path, bytes) -> byPath.add(BeginAndCommit.Part.of(path, null, bytes)));
    return new AtomicAppend(context.session(), settings.writer())
        .commit(
            commit.name(),
            commit.sequence(),
            commit.follows(),
            byPath,
            () -> isCurrent(commit.file(), commit.name(), commit.follows()),
            () ->
                Steps.map(List.copyOf(commit.outputs().keySet()), context::find)
                    .thenCompose(found -> parts(commit, found)))
        .thenApply(committed -> committed.map(each -> LastCommit.of(each, commit.file().file())))
        .thenCompose(last ->
            last.isPresent() && commit.checkpoint()
                ? trim(commit, last.get())
                : completedFuture(last));
  }

  private CompletableFuture<List<AtomicAppend.Part>> parts(
      CursorCommit commit, List<Optional<FileStatus>> existing) {
    Iterator<Optional<FileStatus>> found = existing.iterator();
    AtomicAppend.Part cursor = new AtomicAppend.Part(commit.file().file(), commit.text());
    return Steps.map(
            List.copyOf(commit.outputs().entrySet()),
            each -> output(each.getKey(), found.next(), each.getValue()))
        .thenApply(outputs -> Stream.concat(Stream.of(cursor), outputs.stream()).toList());
  }

  private CompletableFuture<AtomicAppend.Part> output(
      String path, Optional<FileStatus> found, Slice bytes) {
    return found
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> context.create(path, FileOptions.DEFAULT))
        .thenCompose(target ->
            target.directory()
                ? Steps.fail(Failure.Kind.IS_A_DIRECTORY, "the output " + path + " is a directory")
                : completedFuture(new AtomicAppend.Part(target.file(), bytes)));
  }

  /**
   * Drops the old history before a checkpoint. A failure is ignored, because the next checkpoint
   * makes up for it. A trim takes a path, so the current one is looked up first. It names the
   * commit, because a restore may take the checkpoint back while the trim is retried. The history
   * then holds the only position.
   */
  private CompletableFuture<Optional<LastCommit>> trim(CursorCommit checkpoint, LastCommit last) {
    long start = last.cursorLength() - checkpoint.text().length();
    return start <= 0
        ? completedFuture(Optional.of(last))
        : context
            .session()
            .ask(new MasterRequest.StatFile(checkpoint.file().file()), MasterReply.Status.class)
            .thenApply(MasterReply.Status::status)
            .thenCompose(file -> {
              long offset =
                  start - settings.historyToKeep(start - file.firstOffset(), file.chunks());
              return offset <= file.firstOffset()
                  ? completedFuture(file)
                  : context.change(
                      id -> new FileChange.Trim(id, file.path(), offset, last.transaction()));
            })
            .handle((trimmed, thrown) -> Optional.of(last));
  }

  /**
   * Replaces the whole state of a consumer, and returns false if its cursor has changed since the
   * snapshot.
   */
  CompletableFuture<Boolean> rewrite(
      CursorSnapshot old, String input, CursorNotes notes, List<Position> positions) {
    String path = old.file().path();
    Cursor.Header before = old.cursor().header();
    Cursor.Header header =
        new Cursor.Header(before.framing(), before.stem(), CursorPaths.relativize(path, input));
    if (old.needsNewFileFor(context.user())) {
      return (old.hasNameOfOtherThan(context.user())
              ? distrust(input, notes, positions)
              : completedFuture(notes))
          .thenCompose(checked -> replace(old, header, checked, positions));
    } else if (old.last().equals(LastCommit.HIDDEN)
        || old.file().access() == FileStatus.Access.FINISHED) {
      return OperationFailed.future(old.notOwner());
    }
    return explaining(
        checkpoint(old.file(), old.last(), header, notes, positions), old.file(), Set.of());
  }

  /** A former owner may have named any file. If the listing fails, no file is vouched for. */
  private CompletableFuture<CursorNotes> distrust(
      String input, CursorNotes notes, List<Position> positions) {
    return InputWalk.list(context, new InputPath(input, notes.filter()))
        .exceptionally(thrown -> InputPath.Listing.EMPTY)
        .thenApply(
            listing -> listing.files().stream().map(FileStatus::file).collect(Collectors.toSet()))
        .thenApply(listed ->
            notes.withUnvouched(
                positions.stream()
                    .filter(each -> !listed.contains(each.file()))
                    .map(Position::key)));
  }

  private CompletableFuture<Boolean> checkpoint(
      FileStatus file,
      LastCommit follows,
      Cursor.Header header,
      CursorNotes notes,
      List<Position> positions) {
    long sequence = Math.max(0, follows.sequence()) + 1;
    // A damaged file may end within a line.
    byte[] separator = file.sealedLength() > 0 || file.openTail() ? new byte[] {'\n'} : new byte[0];
    // The retention of the input must not trim a cursor that lies within it.
    CompletableFuture<FileStatus> exempted =
        follows.equals(LastCommit.NONE)
            ? context.change(id -> new FileChange.SetRetention(id, file.path(), Retention.FOREVER))
            : completedFuture(file);
    return exempted
        .thenCompose(done -> CursorLoader.binding(context, file, header))
        .thenApply(binding ->
            Cursor.checkpoint(
                header, notes.with(binding), positions, sequence, context.clock().wallMillis()))
        .thenCompose(text ->
            append(
                new CursorCommit(
                    file,
                    header.transactionName(file),
                    follows,
                    sequence,
                    Slice.of(RecordScanner.joined(separator, List.of(Slice.of(text)))),
                    true,
                    Map.of())))
        .thenApply(Optional::isPresent);
  }

  /**
   * Moves a consumer to a new file, and so to a new transaction name. The old file is replaced only
   * if it has not grown, and no commit can append to it afterwards. So the processes of a former
   * owner cannot commit beside those of the new one.
   */
  private CompletableFuture<Boolean> replace(
      CursorSnapshot old, Cursor.Header header, CursorNotes notes, List<Position> positions) {
    String path = old.file().path();
    String temporary =
        CursorPaths.child(
            CursorPaths.directoryOf(path), ".put-" + Long.toHexString(context.clock().nanos()));
    FileChange.Condition unchanged =
        new FileChange.Condition(old.file().file(), old.bytes().length());
    CompletableFuture<Boolean> replaced =
        createLike(old, temporary)
            .thenCompose(file ->
                checkpoint(
                    file,
                    LastCommit.NONE,
                    new Cursor.Header(
                        header.framing(),
                        Cursor.Header.stemOf(path, old.permission(), file),
                        header.input()),
                    notes,
                    positions))
            .thenCompose(written ->
                written
                    ? context.change(id -> new FileChange.ReplaceIf(id, path, temporary, unchanged))
                    : Steps.fail(Failure.Kind.PRECONDITION_FAILED, temporary + " has changed"))
            .thenApply(file -> true);
    return replaced.exceptionallyCompose(
        thrown -> discard(temporary, path, OperationFailed.failureOf(thrown)));
  }

  private CompletableFuture<FileStatus> createLike(CursorSnapshot old, String path) {
    Permission permission = old.permission();
    int mode = permission == null || hasDefaultMode(permission) ? PRIVATE : permission.mode();
    return context.change(
        id -> new FileChange.CreateWithMode(id, path, false, OPTIONS, false, List.of(), mode));
  }

  /** Creates an empty cursor with its parents, unless it exists. */
  CompletableFuture<Boolean> create(String path) {
    return Steps.unless(
            Set.of(Failure.Kind.ALREADY_EXISTS),
            context.change(id ->
                new FileChange.CreateWithMode(id, path, false, OPTIONS, true, List.of(), PRIVATE)))
        .thenApply(Optional::isPresent);
  }

  /**
   * Makes the caller's cursor private if it has the mode of a new file, which nobody has chosen.
   */
  CompletableFuture<Boolean> protect(CursorSnapshot cursor) {
    Permission permission = cursor.permission();
    if (permission == null
        || !hasDefaultMode(permission)
        || !permission.owner().equals(context.user())) {
      return completedFuture(false);
    }
    return Steps.unless(
            Set.of(Failure.Kind.READ_ONLY),
            context.change(
                id -> new FileChange.SetPermission(id, cursor.file().path(), "", "", PRIVATE)))
        .thenApply(Optional::isPresent);
  }

  private static boolean hasDefaultMode(Permission permission) {
    return permission.mode() == Permission.ofNew("", "", false).mode();
  }

  private CompletableFuture<Boolean> discard(String temporary, String path, Failure cause) {
    CompletableFuture<Boolean> outcome =
        switch (cause.kind()) {
          case PRECONDITION_FAILED -> completedFuture(false);
          case PERMISSION_DENIED ->
              Steps.fail(
                  cause.kind(),
                  "cannot take over the cursor "
                      + path
                      + ": "
                      + cause.message()
                      + "; let its owner write "
                      + CursorPaths.directoryOf(path));
          default -> OperationFailed.future(cause);
        };
    return context
        .session()
        .change(id -> new MasterRequest.Delete(id, temporary, false), MasterReply.Deleted.class)
        .handle((deleted, thrown) -> temporary)
        .thenCompose(discarded -> outcome);
  }
}
