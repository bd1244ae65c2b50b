package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.Slice;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.file.FileOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One process of a named consumer. One call runs at a time.
 *
 * <p>Each commit appends the outputs and the new positions in one named transaction, whose sequence
 * is that of the cursor that the process has read, plus one. A name commits each sequence once, so
 * the commit is a compare-and-set: it succeeds only if no other process has committed since. That
 * is why sequences must be consecutive. If they were input offsets, a process that has read to 150
 * could still commit after another one has committed 100.
 *
 * <p>After a commit that has lost or failed, the positions in memory are discarded, and the next
 * poll reads the cursor again.
 */
public final class ConsumerSession {
  /** An idle process looks for commits of other processes this often. */
  private static final long IDLE_CHECK_NANOS = 2_000_000_000L;

  private static final int RESET_ATTEMPTS = 10;

  /** The failures that another process may have caused, by moving on or by a reset. */
  private static final Set<Failure.Kind> OF_POSITION =
      Set.of(
          Failure.Kind.TRIMMED,
          Failure.Kind.TRUNCATED,
          Failure.Kind.NOT_FOUND,
          Failure.Kind.MALFORMED_RECORD);

  private final InputContext context;
  private final String input;
  private final CursorFile file;
  private final AtomicAppend appends;
  private final CursorSettings settings;

  private Cursor.@Nullable Header header;

  /** Null while the positions must be read from the cursor. */
  private @Nullable InputSet inputs;

  /** The sequence of the commit that the positions in memory follow from. */
  private long sequence;

  /** The highest sequence that is known to be committed. */
  private long committedSequence;

  private long checkpointBytes;
  private long changeBytes;
  private long checkedNanos;

  /** Whether records were returned since the last commit. */
  private boolean uncommitted;

  /** Whether some of those records came from positions that were discarded since. */
  private boolean overtaken;

  private boolean stopsAtEnd;

  private ConsumerSession(
      InputContext context, String input, CursorFile file, CursorSettings settings) {
    this.context = context;
    this.input = input;
    this.file = file;
    this.appends = new AtomicAppend(context.session(), settings.writer());
    this.settings = settings;
  }

  /** Opens a consumer, and commits its starting positions if it is new. */
  public static CompletableFuture<ConsumerSession> open(
      InputContext context, String input, String cursor, CursorSettings settings) {
    if (new InputPath(input).contains(cursor)) {
      return Steps.fail(
          Failure.Kind.INVALID_ARGUMENT,
          "the cursor " + cursor + " would be read as a part of the input " + input);
    }
    return CursorFile.open(context.session(), cursor, true)
        .thenApply(file -> new ConsumerSession(context, input, file, settings))
        .thenCompose(consumer -> consumer.load().thenApply(loaded -> consumer));
  }

  /** Returns whether a file at this path would be an input or the cursor. */
  public boolean reads(String path) {
    return new InputPath(input).contains(path) || path.equals(file.path());
  }

  /** Reads the cursor until there are positions in memory. */
  private CompletableFuture<Boolean> load() {
    return Steps.repeat(
        () ->
            inputs != null
                ? completedFuture(false)
                : file.load()
                    .thenCompose(cursor -> cursor.isEmpty() ? begin() : adopt(cursor.get())));
  }

  private CompletableFuture<Boolean> begin() {
    if (committedSequence > 0) {
      return cursorWasCut();
    }
    return file.prepare(context, input)
        .thenCompose(
            prepared -> {
              header = prepared;
              return InputSet.start(context, input);
            })
        .thenCompose(started -> store(started, Map.of(), true))
        .exceptionallyCompose(ConsumerSession::retriable)
        .thenApply(won -> true);
  }

  private CompletableFuture<Boolean> adopt(Cursor cursor) {
    String recorded = CursorPaths.resolve(file.path(), cursor.header().input());
    if (!recorded.equals(input) || cursor.header().framing() != context.settings().framing()) {
      return Steps.fail(
          Failure.Kind.INVALID_ARGUMENT,
          "the cursor "
              + file.path()
              + " is that of a consumer of "
              + recorded
              + " in the format "
              + cursor.header().framing().text()
              + "; choose another name, or delete the cursor to start again");
    } else if (cursor.sequence() < committedSequence) {
      return cursorWasCut();
    }
    follow(cursor);
    inputs = InputSet.resume(context, input, cursor.positions()).trackingChanges();
    return completedFuture(true);
  }

  private void follow(Cursor cursor) {
    header = cursor.header();
    sequence = cursor.sequence();
    checkpointBytes = cursor.checkpointBytes();
    changeBytes = cursor.changeBytes();
    checkedNanos = context.clock().nanos();
  }

  private CompletableFuture<Boolean> cursorWasCut() {
    long known = committedSequence;
    // A restore of the masters takes the name back too, and then the next attempt succeeds.
    committedSequence = 0;
    return Steps.fail(
        Failure.Kind.TRUNCATED,
        "the cursor "
            + file.path()
            + " lacks the consumer's commit "
            + known
            + ": it was truncated, or has lost its end in a restore or a failover");
  }

  /**
   * Returns the next records; see {@link InputSet#poll}.
   *
   * @param hasOutputs whether the caller has outputs for the next commit
   */
  public CompletableFuture<List<Delivery>> poll(long timeoutNanos, boolean hasOutputs) {
    uncommitted |= hasOutputs;
    long began = context.clock().nanos();
    List<Delivery> records = new ArrayList<>();
    return Steps.repeat(
            () -> {
              long left = timeoutNanos - (context.clock().nanos() - began);
              long wait = timeoutNanos == 0 ? 0 : Math.max(1, Math.min(left, IDLE_CHECK_NANOS));
              return pollOnce(wait, records)
                  .thenApply(done -> records.isEmpty() && (inputs == null || wait < left));
            })
        .thenApply(done -> records);
  }

  private CompletableFuture<Boolean> pollOnce(long waitNanos, List<Delivery> records) {
    return load()
        .thenCompose(
            loaded ->
                bounded(Objects.requireNonNull(inputs))
                    .thenCompose(set -> set.poll(waitNanos))
                    .thenApply(records::addAll)
                    .exceptionallyCompose(this::unlessOvertaken))
        .thenCompose(
            found -> {
              uncommitted |= found;
              InputSet current = inputs;
              if (found || current == null) {
                return completedFuture(true);
              } else if (!uncommitted && current.hasChanges()) {
                // Files have come, gone or ended. A caller need not commit an empty poll.
                return store(current, Map.of(), false)
                    .exceptionallyCompose(ConsumerSession::retriable);
              }
              return waitNanos == 0 || context.clock().nanos() - checkedNanos >= IDLE_CHECK_NANOS
                  ? discardIfOvertaken()
                  : completedFuture(true);
            });
  }

  private CompletableFuture<InputSet> bounded(InputSet set) {
    return stopsAtEnd && !set.isStopped()
        ? set.stopAtEnd().thenApply(stopped -> set)
        : completedFuture(set);
  }

  /** Limits the further polls to what exists at the next one, or at the first after a rollback. */
  public void stopAtEnd() {
    stopsAtEnd = true;
  }

  /** Returns the paths of the files that end within a record. */
  public List<String> incompleteFiles() {
    return inputs == null ? List.of() : inputs.incomplete();
  }

  /** A commit without records or outputs can simply be repeated, whatever became of it. */
  private static CompletableFuture<Boolean> retriable(Throwable thrown) {
    Failure failure = OperationFailed.failureOf(thrown);
    return failure.kind() == Failure.Kind.OUTCOME_UNKNOWN
        ? Steps.fail(Failure.Kind.UNAVAILABLE, failure.message())
        : OperationFailed.future(failure);
  }

  /** A position in memory that is no longer the consumer's must not cause an error. */
  private CompletableFuture<Boolean> unlessOvertaken(Throwable thrown) {
    return OF_POSITION.contains(OperationFailed.failureOf(thrown).kind())
        ? discardIfOvertaken()
            .thenCompose(
                discarded ->
                    discarded ? completedFuture(false) : CompletableFuture.failedFuture(thrown))
        : CompletableFuture.failedFuture(thrown);
  }

  private CompletableFuture<Boolean> discardIfOvertaken() {
    checkedNanos = context.clock().nanos();
    return file.lastSequence(Objects.requireNonNull(header))
        .thenApply(
            last -> {
              if (last > sequence) {
                committedSequence = last;
                overtaken |= uncommitted;
                inputs = null;
              }
              return last > sequence;
            });
  }

  /**
   * Appends the outputs and stores the positions after all returned records, atomically.
   *
   * @param outputs the bytes for each path, none of them empty
   * @return false if nothing was appended because another process has committed or is committing.
   *     The next poll then continues at the committed positions, as it does after a failure.
   */
  public CompletableFuture<Boolean> commit(Map<String, Slice> outputs) {
    InputSet current = inputs;
    if (current == null || overtaken) {
      rollBack();
      return completedFuture(false);
    }
    uncommitted = false;
    return outputs.isEmpty() && !current.hasChanges()
        ? completedFuture(true)
        : store(current, outputs, false);
  }

  /** Forgets the records that were returned since the last commit, so that they come again. */
  public void rollBack() {
    inputs = null;
    uncommitted = false;
    overtaken = false;
  }

  /** Commits. The positions are in memory afterwards only if that has succeeded. */
  private CompletableFuture<Boolean> store(
      InputSet positions, Map<String, Slice> outputs, boolean forceCheckpoint) {
    inputs = null;
    Cursor.Header known = Objects.requireNonNull(header);
    long next = sequence + 1;
    long millis = context.clock().wallMillis();
    byte[] changes = Cursor.changes(positions.takeChanges(), next, millis);
    boolean checkpoint =
        forceCheckpoint
            || changeBytes + changes.length
                > Math.max(settings.changeBytesMin(), 2 * checkpointBytes);
    byte[] record =
        checkpoint ? Cursor.checkpoint(known, positions.positions(), next, millis) : changes;
    if (checkpoint && record.length > CursorFile.CHECKPOINT_BYTES_MAX) {
      return OperationFailed.future(
          Failure.of(
              Failure.Kind.LIMIT_EXCEEDED,
              "the positions in " + input + " do not fit a cursor; read its parts separately",
              CursorFile.CHECKPOINT_BYTES_MAX));
    }
    return appends
        .commit(file.transactionName(known), next, parts(record, outputs))
        .thenCompose(
            committed -> {
              if (committed.isEmpty()) {
                return file.lastSequence(known)
                    .handle(
                        (last, thrown) -> {
                          committedSequence = thrown == null ? last : committedSequence;
                          return false;
                        });
              }
              inputs = positions.trackingChanges();
              sequence = next;
              committedSequence = next;
              checkedNanos = context.clock().nanos();
              changeBytes = checkpoint ? 0 : changeBytes + record.length;
              checkpointBytes = checkpoint ? record.length : checkpointBytes;
              return checkpoint ? trimBefore(committed.get()) : completedFuture(true);
            });
  }

  private CompletableFuture<List<AtomicAppend.Part>> parts(
      byte[] record, Map<String, Slice> outputs) {
    List<CompletableFuture<AtomicAppend.Part>> parts = new ArrayList<>();
    parts.add(completedFuture(new AtomicAppend.Part(file.id(), Slice.of(record))));
    outputs.forEach(
        (path, bytes) ->
            parts.add(
                AtomicAppend.getOrCreate(context.session(), path, FileOptions.DEFAULT)
                    .thenCompose(
                        target ->
                            target.directory()
                                ? Steps.fail(
                                    Failure.Kind.IS_A_DIRECTORY,
                                    "the output " + path + " is a directory")
                                : completedFuture(new AtomicAppend.Part(target.file(), bytes)))));
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> parts.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Boolean> trimBefore(TransactionStatus committed) {
    long offset =
        committed.parts().stream()
                .filter(each -> each.target().equals(file.id()))
                .mapToLong(TransactionStatus.Part::offset)
                .findAny()
                .orElse(0)
            - settings.historyBytes();
    return offset > 0 ? file.trim(offset).thenApply(trimmed -> true) : completedFuture(true);
  }

  /** The ways to move a consumer. */
  public sealed interface Reset {
    /** To the first readable record, or past the last one, of every file. */
    record ToEdge(boolean end) implements Reset {}

    /** To an offset of one file. */
    record ToOffset(String file, long offset) implements Reset {}

    /** Past whatever was trimmed, cut off or removed, and no further. */
    record PastLosses() implements Reset {}
  }

  /**
   * Moves an existing consumer by a commit, so its running processes follow.
   *
   * @param context its settings are not used
   */
  public static CompletableFuture<Boolean> reset(
      InputContext context, String cursorPath, String input, CursorSettings settings, Reset reset) {
    int[] attemptsLeft = {RESET_ATTEMPTS};
    Function<Boolean, CompletableFuture<Boolean>> again =
        won ->
            won || --attemptsLeft[0] > 0
                ? completedFuture(!won)
                : Steps.fail(
                    Failure.Kind.UNAVAILABLE,
                    "the consumer keeps committing; stop its processes, and try again");
    return CursorFile.open(context.session(), cursorPath, false)
        .thenCompose(
            file ->
                Steps.repeat(
                    () ->
                        file.load()
                            .thenCompose(
                                cursor -> resetOnce(context, input, file, cursor, settings, reset))
                            .thenCompose(again)));
  }

  private static CompletableFuture<Boolean> resetOnce(
      InputContext shared,
      String input,
      CursorFile file,
      Optional<Cursor> loaded,
      CursorSettings settings,
      Reset reset) {
    if (loaded.isEmpty()) {
      return Steps.fail(Failure.Kind.NOT_FOUND, file.path() + " holds no position yet");
    }
    Cursor cursor = loaded.get();
    boolean toEnd = reset instanceof Reset.ToEdge edge && edge.end();
    InputContext context =
        shared.with(ReadSettings.forLookups(cursor.header().framing(), toEnd), shared.onSkip());
    String recorded = CursorPaths.resolve(file.path(), cursor.header().input());
    if (!recorded.equals(input)) {
      // The cursor's owner can write any path there, and would learn what the caller can list in
      // it.
      return Steps.fail(
          Failure.Kind.INVALID_ARGUMENT,
          "the cursor "
              + file.path()
              + " is that of a consumer of "
              + recorded
              + ", not of "
              + input);
    }
    ConsumerSession consumer = new ConsumerSession(context, input, file, settings);
    consumer.follow(cursor);
    InputSet current = InputSet.resume(context, input, cursor.positions());
    CompletableFuture<InputSet> moved;
    if (reset instanceof Reset.ToOffset to) {
      moved = current.seek(to.file(), to.offset()).thenApply(done -> current);
    } else if (reset instanceof Reset.PastLosses) {
      moved = current.refresh().thenApply(done -> current);
    } else {
      moved = InputSet.start(context, input);
    }
    return moved.thenCompose(
        positions ->
            OwnerAccess.require(context, file.path(), new InputPath(input), positions.files())
                .thenCompose(allowed -> consumer.store(positions, Map.of(), true)));
  }
}
