package io.oncefs.client.consume.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Cursor;
import io.oncefs.client.consume.CursorNotes;
import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.FileFilter;
import io.oncefs.client.consume.Measurement;
import io.oncefs.client.consume.Position;
import io.oncefs.client.consume.ReadSettings;
import io.oncefs.client.consume.Skip;
import io.oncefs.client.consume.Start;
import io.oncefs.client.consume.cursor.CursorCheck.Verdict;
import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.consume.input.InputFile;
import io.oncefs.client.consume.input.InputPath;
import io.oncefs.client.consume.input.InputReader;
import io.oncefs.client.consume.input.InputSet;
import io.oncefs.client.consume.input.MeasuredFile;
import io.oncefs.client.consume.input.StartPositions;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.config.TimeParser;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Moves an existing consumer by a commit, so that its running processes follow. */
public final class ConsumerReset {
  private static final int ATTEMPTS_MAX = 10;

  /** The ways to move a consumer. */
  public sealed interface Target {}

  /** To where a new consumer would begin in every file. */
  public record ToStart(Start start) implements Target {}

  /** To an offset of one file. */
  public record ToOffset(String file, long offset) implements Target {}

  /** Past whatever was trimmed, cut off, removed or restored, and no further. */
  public record PastLosses() implements Target {}

  /** To the positions of a cursor that was copied, moved or cut; see {@link Adoption}. */
  public record Adopt(boolean dryRun) implements Target {}

  /**
   * The new state of the consumer.
   *
   * @param paths the files that the cursor will tell its owner about
   * @param report the lines to show to the user
   */
  record Outcome(
      List<Position> positions, List<String> paths, Skip.Totals skipped, List<String> report) {
    static Outcome of(InputPath input, List<Position> positions, List<String> report) {
      return new Outcome(
          positions,
          positions.stream().map(each -> input.resolve(each.name())).toList(),
          Skip.Totals.NONE,
          report);
    }
  }

  private final InputContext shared;
  private final String cursor;
  private final String input;
  private final CursorSettings settings;
  private final Target target;

  /**
   * The results of a seek by time. Repeating a slow seek would lose against a running consumer in
   * every attempt.
   */
  private final Map<ReadSettings, CompletableFuture<StartPositions.Found>> seeks = new HashMap<>();

  private int attempts;

  /**
   * @param shared its settings are not used
   */
  public ConsumerReset(
      InputContext shared, String cursor, String input, CursorSettings settings, Target target) {
    this.shared = shared;
    this.cursor = cursor;
    this.input = input;
    this.settings = settings;
    this.target = target;
  }

  /**
   * Returns a line for each loss that was skipped, position that was adopted, or warning about a
   * time.
   */
  public CompletableFuture<List<String>> run() {
    return attempt(cursor);
  }

  private CompletableFuture<List<String>> attempt(String path) {
    return ++attempts > ATTEMPTS_MAX
        ? Steps.fail(
            Failure.Kind.UNAVAILABLE,
            "the consumer keeps committing; stop its processes, and try again")
        : CursorLoader.load(shared, path, input)
            .thenCompose(loaded -> loaded.map(this::onLoaded).orElseGet(this::onMissing));
  }

  private CompletableFuture<List<String>> onMissing() {
    CompletableFuture<Optional<String>> found =
        target instanceof Adopt
            ? StrayCursor.find(shared, input, cursor)
            : completedFuture(Optional.empty());
    return found.thenCompose(stray ->
        stray
            .map(this::onStray)
            .orElseGet(() -> Steps.fail(Failure.Kind.NOT_FOUND, "there is no cursor " + cursor)));
  }

  private CompletableFuture<List<String>> onStray(String stray) {
    return isDryRun()
        ? attempt(stray)
        : shared
            .change(
                id -> new MasterRequest.MakeDirectory(id, CursorPaths.directoryOf(cursor), true))
            .thenCompose(
                made -> shared.change(id -> new MasterRequest.Rename(id, stray, cursor, false)))
            .thenCompose(moved -> run());
  }

  private boolean isDryRun() {
    return target instanceof Adopt adopt && adopt.dryRun();
  }

  private CompletableFuture<List<String>> onLoaded(CursorCheck.Checked checked) {
    CursorSnapshot snapshot = checked.snapshot();
    Failure refusal = checked.refusal(input);
    boolean overrides =
        target instanceof Adopt || (target instanceof ToStart && snapshot.input().equals(input));
    if (refusal != null && (!overrides || checked.verdict() == Verdict.UNSALVAGED)) {
      return OperationFailed.future(refusal);
    } else if (snapshot.cursor().sequence() == 0) {
      return OperationFailed.future(
          Failure.of(Failure.Kind.NOT_FOUND, cursor + " holds no position yet")
              .because(Reason.Plain.NO_POSITION));
    }
    return move(snapshot)
        .thenCompose(
            outcome -> isDryRun() ? completedFuture(outcome.report()) : store(snapshot, outcome));
  }

  private CompletableFuture<Outcome> move(CursorSnapshot snapshot) {
    Cursor old = snapshot.cursor();
    List<String> losses = new ArrayList<>();
    InputContext context =
        shared.with(
            ReadSettings.forLookups(old.header().framing(), old.notes().filter()),
            shared.onSkip().andThen(skip -> losses.add(skip.message())));
    InputReader reader = InputReader.resume(context, input, old.positions());
    InputSet inputs = reader.inputs();
    if (target instanceof Adopt) {
      return new Adoption(context, inputs.rules(), snapshot).run();
    } else if (target instanceof ToOffset to) {
      return reader
          .list()
          .thenCompose(listed -> context.find(to.file()))
          .thenCompose(found -> seek(inputs, to, found));
    } else if (target instanceof PastLosses) {
      return reader
          .refresh()
          .thenApply(done ->
              new Outcome(
                  inputs.positions(),
                  pathsOf(inputs),
                  inputs.problems().takeTotals(),
                  losses.stream().sorted().toList()));
    }
    Start start = ((ToStart) target).start();
    CompletableFuture<StartPositions.Found> search =
        start instanceof Start.Time
            ? seeks.computeIfAbsent(context.settings(), absent -> seek(context, input, start))
            : StartPositions.of(context, input, start);
    return search.thenApply(found ->
        Outcome.of(
            inputs.rules().input(), withExcluded(found.positions(), snapshot), found.warnings()));
  }

  /** A time in the future is usually in the wrong zone, and would discard the whole backlog. */
  private static CompletableFuture<StartPositions.Found> seek(
      InputContext context, String input, Start start) {
    return StartPositions.of(context, input, start)
        .thenCompose(found ->
            TimeParser.isInFuture(
                    Objects.requireNonNull(found.since()), context.clock().wallMillis())
                ? Steps.fail(
                    Failure.Kind.INVALID_ARGUMENT,
                    found.since() + " is in the future; check the time zone")
                : CompletableFuture.completedFuture(found));
  }

  /** A move to the end keeps the positions of the files that the globs leave out. */
  private List<Position> withExcluded(List<Position> listed, CursorSnapshot snapshot) {
    Cursor old = snapshot.cursor();
    boolean keeps =
        target.equals(new ToStart(Start.Edge.END)) && !snapshot.isCopy() && !snapshot.isMoved();
    // If a file has two positions, the later one counts.
    return Stream.concat(
            old.positions().stream()
                .filter(each -> keeps && !old.notes().filter().selects(each.name())),
            listed.stream())
        .toList();
  }

  private static List<String> pathsOf(InputSet inputs) {
    return inputs.files().stream().map(InputFile::path).toList();
  }

  /** A file is named by its present path, or else by the last one that it had in the input. */
  private CompletableFuture<Outcome> seek(
      InputSet inputs, ToOffset to, Optional<FileStatus> atPath) {
    Failure failure = inputs.problems().takeFailure();
    Optional<Position> found =
        atPath
            .map(each -> inputs.file(inputs.rules().keyOf(each)))
            .or(() ->
                inputs.files().stream()
                    .filter(each -> each.path().equals(to.file()))
                    .reduce((earlier, later) -> later))
            .map(InputFile::position)
            .filter(each -> each.key().cluster() == shared.cluster());
    if (failure != null) {
      return OperationFailed.future(failure);
    } else if (found.isEmpty()) {
      return Steps.fail(
          Failure.Kind.NOT_FOUND, to.file() + " is not among the files that are read in " + input);
    }
    return MeasuredFile.open(shared.session(), found.get().file())
        .thenCompose(file -> seek(inputs, to, found.get(), file.measurement()));
  }

  private static CompletableFuture<Outcome> seek(
      InputSet inputs, ToOffset to, Position old, Measurement file) {
    if (to.offset() < file.firstOffset() || to.offset() > file.length()) {
      return Steps.fail(
          Failure.Kind.INVALID_ARGUMENT,
          "an offset of "
              + to.file()
              + " must be between "
              + file.firstOffset()
              + " and "
              + file.length()
              + "; got "
              + to.offset());
    }
    List<Position> positions = new ArrayList<>(inputs.positions());
    positions.remove(old);
    // The age of earlier bytes is not known, so they count as old.
    positions.add(
        old.since(to.offset() < old.offset() ? 0 : old.sinceMillis())
            .atFileStart()
            .at(to.offset(), file.revisions()));
    return completedFuture(new Outcome(positions, pathsOf(inputs), Skip.Totals.NONE, List.of()));
  }

  private CompletableFuture<List<String>> store(CursorSnapshot snapshot, Outcome outcome) {
    CursorNotes notes = snapshot.cursor().notes().plus(outcome.skipped());
    return OwnerAccess.require(
            shared, snapshot, new InputPath(input, FileFilter.ALL), outcome.paths())
        .thenCompose(allowed ->
            new CursorFile(shared, settings).rewrite(snapshot, input, notes, outcome.positions()))
        .thenCompose(won -> won ? completedFuture(outcome.report()) : run());
  }
}
