package io.oncefs.client.consume.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Cursor;
import io.oncefs.client.consume.CursorNotes;
import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.Delivery;
import io.oncefs.client.consume.Start;
import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.consume.input.InputPath;
import io.oncefs.client.consume.input.InputReader;
import io.oncefs.client.consume.input.InputRules;
import io.oncefs.client.consume.input.PollSize;
import io.oncefs.client.consume.input.StartPositions;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.Slice;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Performs the effects of a {@link ConsumerCore}. One call runs at a time. */
public final class ConsumerSession {
  private final InputContext context;
  private final InputPath input;
  private final String cursor;
  private final CursorFile file;
  private final ConsumerCore core;
  private final PollSize pollSize;

  /** Drives the set of the last poll. */
  private @Nullable InputReader reader;

  /** The time, and the warnings, of this process's last attempt to commit starting positions. */
  private @Nullable Instant startTime;

  private List<String> startWarnings = List.of();

  private ConsumerSession(
      InputContext context, String input, String cursor, CursorSettings settings) {
    InputRules rules =
        context.rules(
            input, false, "run `" + CursorPaths.resetCommand(cursor, input, "--skip-lost") + "`");
    this.context = context;
    this.input = rules.input();
    this.cursor = cursor;
    this.pollSize = new PollSize(context.settings().pollBytesMax());
    this.file = new CursorFile(context, settings);
    this.core = new ConsumerCore(rules, cursor, context.user(), settings.changeBytesMin());
  }

  /**
   * Opens a consumer.
   *
   * @param mayStart whether to commit its starting positions if it has none, instead of failing
   */
  public static CompletableFuture<ConsumerSession> open(
      InputContext context,
      String input,
      String cursor,
      CursorSettings settings,
      boolean mayStart) {
    ConsumerSession consumer = new ConsumerSession(context, input, cursor, settings);
    return consumer.input.encloses(cursor)
        ? Steps.fail(
            Failure.Kind.INVALID_ARGUMENT,
            "the cursor " + cursor + " would be read as a part of the input " + input)
        : consumer.drive(consumer.core.open(mayStart)).thenApply(opened -> consumer);
  }

  /** Lets polls exceed their configured size, as long as their commits stay small transactions. */
  public void growPolls() {
    pollSize.allowGrowth();
  }

  /** Returns whether the consumer had no position when this process opened it. */
  public boolean isNew() {
    return core.hasStarted();
  }

  /**
   * Returns the instant from which a {@linkplain #isNew new} consumer reads, if it starts at a
   * time.
   */
  public Optional<Instant> startTime() {
    return Optional.ofNullable(isNew() ? startTime : null);
  }

  /** Returns what the user must be told about that start. */
  public List<String> startWarnings() {
    return startWarnings;
  }

  /** Returns whether a file at this path would be an input or the cursor. */
  public boolean reads(String path) {
    return input.contains(path) || path.equals(cursor);
  }

  /**
   * Returns the next records; see {@link InputReader#poll}.
   *
   * @param hasOutputs whether the caller has outputs for the next commit
   */
  public CompletableFuture<List<Delivery>> poll(long timeoutNanos, boolean hasOutputs) {
    return drive(core.poll(timeoutNanos, hasOutputs, now()))
        .thenApply(ConsumerEffect.Return::records);
  }

  /**
   * Appends the outputs and stores the positions after all returned records, atomically.
   *
   * @param outputs the bytes for each path, none of them empty
   * @return false if nothing was appended because the positions do not follow from the last commit.
   *     The next poll then continues at the committed positions, as it does after a failure.
   */
  public CompletableFuture<Boolean> commit(Map<String, Slice> outputs) {
    pollSize.onCommit(outputs.values().stream().mapToLong(Slice::length).sum(), outputs.size());
    return drive(core.commit(outputs, now())).thenApply(ConsumerEffect.Return::committed);
  }

  /** Forgets the records that were returned since the last commit, so that they come again. */
  public void rollBack() {
    pollSize.reset();
    core.rollBack();
  }

  /** Limits the further polls to what exists at the next one, or at the first after a rollback. */
  public void stopAtEnd() {
    core.stopAtEnd();
  }

  /** Returns the paths of the files that end within a record. */
  public List<String> incompleteFiles() {
    return core.incompleteFiles();
  }

  private ConsumerCore.Now now() {
    return new ConsumerCore.Now(context.clock().nanos(), context.clock().wallMillis());
  }

  private CompletableFuture<ConsumerEffect.Return> drive(ConsumerEffect first) {
    return Steps.iterate(
            first,
            each -> each instanceof ConsumerEffect.Return || each instanceof ConsumerEffect.Fail,
            each ->
                perform(each)
                    .exceptionally(thrown -> {
                      pollSize.reset();
                      return core.onFailure(OperationFailed.failureOf(thrown), now());
                    }))
        .thenCompose(last ->
            last instanceof ConsumerEffect.Fail fail
                ? OperationFailed.future(fail.failure())
                : completedFuture((ConsumerEffect.Return) last));
  }

  private CompletableFuture<ConsumerEffect> perform(ConsumerEffect effect) {
    if (effect instanceof ConsumerEffect.Load load) {
      return load(load.delayNanos())
          .thenApply(checked -> core.onLoaded(checked.orElse(null), now()));
    } else if (effect instanceof ConsumerEffect.Create) {
      return StartPositions.check(context.settings().start())
          .thenCompose(valid -> create())
          .thenApply(created -> core.onPrepared());
    } else if (effect instanceof ConsumerEffect.Start start) {
      return start(start.empty()).thenApply(core::onStarted);
    } else if (effect instanceof ConsumerEffect.TakeOver over) {
      Cursor old = over.old().cursor();
      return file.rewrite(over.old(), input.path(), old.notes(), old.positions())
          .thenApply(won -> core.onPrepared());
    } else if (effect instanceof ConsumerEffect.Poll poll) {
      return pollInput(poll)
          .thenApply(records -> {
            long bytes = records.stream().mapToLong(each -> each.value().length() + 1L).sum();
            pollSize.onPolled(bytes);
            Objects.requireNonNull(reader).readAhead(bytes);
            return core.onPolled(records, now());
          });
    } else if (effect instanceof ConsumerEffect.Verify verify) {
      return file.isCurrent(verify.file(), verify.name(), verify.commit())
          .thenApply(isLast -> core.onVerified(isLast, now()));
    }
    CursorCommit commit = ((ConsumerEffect.Commit) effect).commit();
    return file.commit(commit)
        .thenApply(last -> core.onCommitted(commit, last.orElse(null), now()));
  }

  private CompletableFuture<Optional<CursorCheck.Checked>> load(long delayNanos) {
    return delayNanos == 0
        ? CursorLoader.load(context, cursor, input.path()).thenCompose(this::protect)
        : context.session().pause(delayNanos).thenCompose(paused -> load(0));
  }

  private CompletableFuture<Optional<CursorCheck.Checked>> protect(
      Optional<CursorCheck.Checked> loaded) {
    return loaded
        .map(each -> file.protect(each.snapshot()).thenApply(changed -> loaded))
        .orElseGet(() -> completedFuture(loaded));
  }

  /**
   * Commits the starting positions. The empty cursor tells when that was first attempted, perhaps
   * by a process that has crashed.
   */
  private CompletableFuture<Boolean> start(CursorSnapshot empty) {
    Start start =
        context
            .settings()
            .start()
            .firstAttemptedAt(Instant.ofEpochMilli(empty.file().createdMillis()));
    return StartPositions.of(context, input.path(), start)
        .thenCompose(found -> {
          startTime = found.since();
          startWarnings = found.warnings();
          return file.rewrite(
              empty, input.path(), CursorNotes.NONE.with(input.filter()), found.positions());
        });
  }

  /** A missing input must not leave a cursor behind, so it is looked up first. */
  private CompletableFuture<Boolean> create() {
    return StrayCursor.find(context, input.path(), cursor)
        .thenCompose(stray ->
            stray.isEmpty()
                ? file.create(cursor)
                : Steps.fail(
                    Failure.Kind.CURSOR_EXPIRED,
                    input.path()
                        + " was renamed, and its cursor has stayed behind at "
                        + stray.get()
                        + "; to move the cursor here, run `"
                        + CursorPaths.resetCommand(cursor, input.path(), "--adopt")
                        + "`. Otherwise choose another name"));
  }

  private CompletableFuture<List<Delivery>> pollInput(ConsumerEffect.Poll poll) {
    InputReader current =
        reader != null && reader.inputs().equals(poll.inputs())
            ? reader
            : new InputReader(context, poll.inputs());
    reader = current;
    return poll.stopFirst()
        ? current
            .stopAtEnd()
            .thenCompose(stopped -> current.poll(poll.waitNanos(), pollSize.bytes()))
        : current.poll(poll.waitNanos(), pollSize.bytes());
  }
}
