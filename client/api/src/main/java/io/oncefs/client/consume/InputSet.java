package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.InputFile.Place;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of several files, and keeps their positions in memory. It either finds the
 * files by listing the input, or is assigned them. One call runs at a time, and a call that has
 * failed can be repeated.
 *
 * <p>A file is in one of three states. It waits in {@link #readable} while it has measured bytes,
 * or in the {@link LookupSchedule} while it may grow unnoticed. Otherwise it rests until a listing
 * shows a change.
 */
public final class InputSet {
  private static final long MILLI = 1_000_000;

  /** The pause between two listings grows with their size, which bounds the load on the masters. */
  private static final long LISTING_PAUSE_NANOS_PER_REQUEST = 100 * MILLI;

  private static final long LISTING_PAUSE_NANOS_PER_FILE = MILLI;

  /** How often to check whether a deleted file that was read to its end has left the trash. */
  private static final long TRASH_PAUSE_NANOS = 600_000 * MILLI;

  /** No listing shows that an assigned file has come back, so it is checked more often. */
  private static final long ASSIGNED_TRASH_PAUSE_NANOS_PER_FILE = 1_000 * MILLI;

  private final InputContext context;
  private final InputPath input;
  private final boolean assigned;
  private final long originNanos;
  private final Map<Position.Key, InputFile> files = new LinkedHashMap<>();
  private final Deque<InputFile> readable = new ArrayDeque<>();
  private final LookupSchedule schedule = new LookupSchedule();

  /** The files whose positions have changed or were dropped since {@link #takeChanges}. */
  private final Set<Position.Key> changed = new LinkedHashSet<>();

  /** The files that were read to their ends, and wait in the trash. */
  private final Set<InputFile> trashed = new HashSet<>();

  private final List<Position> ended = new ArrayList<>();
  private long listingDueNanos;
  private int openTails;
  private boolean stopped;
  private boolean tracksChanges;

  /** A failure that came after the first record of a poll, and that the next poll reports. */
  private @Nullable Failure deferred;

  private InputSet(InputContext context, String path, boolean assigned) {
    this.context = context;
    this.input = new InputPath(path);
    this.assigned = assigned;
    this.originNanos = context.clock().nanos();
    this.listingDueNanos = assigned ? Long.MAX_VALUE : LookupSchedule.NOW;
  }

  /** Returns a set that reads only the files that are {@linkplain #assign assigned} to it. */
  public static InputSet assigned(InputContext context, String path) {
    return new InputSet(context, path, true);
  }

  /** Returns a set that continues at these positions, and reads all other files from offset 0. */
  public static InputSet resume(InputContext context, String path, Collection<Position> positions) {
    InputSet set = new InputSet(context, path, false);
    positions.forEach(set::add);
    return set;
  }

  /** Returns a set that starts in the existing files where the settings say. */
  public static CompletableFuture<InputSet> start(InputContext context, String path) {
    InputSet set = new InputSet(context, path, false);
    return set.input
        .list(context)
        .thenCompose(
            listing -> {
              for (FileStatus each : listing.files()) {
                set.add(set.startOf(each)).seekToStart(each);
              }
              List<InputFile> skipped =
                  context.settings().fromEnd() ? List.copyOf(set.files.values()) : List.of();
              return Steps.forEach(
                  skipped,
                  each ->
                      Steps.recover(
                          each.seekToEnd(), InputPath.ABSENT, () -> completedFuture(true)));
            })
        .thenApply(done -> set);
  }

  /** Lists the input. Each file has its position at offset 0. */
  public static CompletableFuture<List<Position>> list(InputContext context, String path) {
    InputSet set = new InputSet(context, path, false);
    return set.input
        .list(context)
        .thenApply(listing -> listing.files().stream().map(set::startOf).toList());
  }

  private Position startOf(FileStatus file) {
    return Position.startOf(context.cluster(), file, input.nameOf(file.path()));
  }

  private InputFile add(Position position) {
    InputFile file = new InputFile(context, input, position, assigned);
    files.put(position.key(), file);
    return file;
  }

  /**
   * Reads a file's records that end at or before an offset. Returns false if it is read already.
   */
  public boolean assign(Position from, long endOffset) {
    if (files.containsKey(from.key())) {
      return false;
    }
    InputFile file = add(from);
    file.stopAt(endOffset);
    schedule.set(file, LookupSchedule.NOW);
    return true;
  }

  public List<Position> positions() {
    return files.values().stream().map(InputFile::position).toList();
  }

  List<InputFile> files() {
    return List.copyOf(files.values());
  }

  /** Returns the known length of a file, or -1. */
  public long lengthOf(Position position) {
    InputFile file = files.get(position.key());
    return file == null ? -1 : file.length();
  }

  /** Returns the last positions of the files that were dropped since the last call. */
  public List<Position> takeEnded() {
    List<Position> taken = List.copyOf(ended);
    ended.clear();
    return taken;
  }

  /** Starts to record what {@link #takeChanges} returns. */
  InputSet trackingChanges() {
    tracksChanges = true;
    return this;
  }

  boolean hasChanges() {
    return !changed.isEmpty();
  }

  /** Returns the changes since the last call. */
  Cursor.Changes takeChanges() {
    List<Position> moved = new ArrayList<>();
    List<Position.Key> dropped = new ArrayList<>();
    for (Position.Key each : changed) {
      InputFile file = files.get(each);
      if (file == null) {
        dropped.add(each);
      } else {
        moved.add(file.position());
      }
    }
    changed.clear();
    return new Cursor.Changes(moved, dropped);
  }

  private long now() {
    return context.clock().nanos() - originNanos;
  }

  /**
   * Returns the next records, and waits for one if there is none.
   *
   * @param timeoutNanos 0 to look at every file instead of waiting, so that an empty result means
   *     that all records from before the call were returned
   */
  public CompletableFuture<List<Delivery>> poll(long timeoutNanos) {
    ReadSettings settings = context.settings();
    PollResult result = new PollResult(settings.pollBytesMax(), settings.pollRecordsMax(), true);
    return new Poll(result, timeoutNanos).run().thenApply(done -> result.deliveries());
  }

  /** Moves past the records of the files that are due, without waiting. Returns their size. */
  public CompletableFuture<Long> skip(long bytesMax, long recordsMax) {
    PollResult result = new PollResult(bytesMax, recordsMax, false);
    return new Poll(result, 1).run().thenApply(done -> result.bytes());
  }

  /** Lists the input and measures every file that may have changed. No record is read. */
  CompletableFuture<Boolean> refresh() {
    schedule.expedite();
    return listInput()
        .thenCompose(listed -> measure(schedule.takeDue(LookupSchedule.NOW, Integer.MAX_VALUE)));
  }

  /** Limits all further reading to the files and bytes that exist now. */
  public CompletableFuture<Boolean> stopAtEnd() {
    // Files with measured bytes may have grown since.
    readable.forEach(each -> schedule.set(each, LookupSchedule.NOW));
    readable.clear();
    return refresh()
        .thenApply(
            done -> {
              for (InputFile each : files.values()) {
                each.stopAt(each.length());
                schedule.forget(each);
              }
              listingDueNanos = Long.MAX_VALUE;
              stopped = true;
              return true;
            });
  }

  boolean isStopped() {
    return stopped;
  }

  /** Returns the paths of the files that end within a record, as far as they were examined. */
  List<String> incomplete() {
    return files.values().stream()
        .filter(
            each ->
                each.isExamined()
                    && each.position().offset() < each.length()
                    && each.length() <= each.bound())
        .map(InputFile::path)
        .sorted()
        .toList();
  }

  /** Moves the position of one file. */
  CompletableFuture<Boolean> seek(String path, long offset) {
    return listInput()
        .thenCompose(
            listed ->
                Steps.forEach(
                    files.values().stream()
                        .filter(
                            each ->
                                each.place() != Place.LISTED
                                    && each.position().key().cluster() == context.cluster())
                        .toList(),
                    InputFile::locate))
        .thenCompose(
            located ->
                files.values().stream()
                    .filter(each -> each.path().equals(path))
                    .min(Comparator.comparing(InputFile::place))
                    .map(each -> each.seekTo(offset))
                    .orElseGet(
                        () ->
                            Steps.fail(
                                Failure.Kind.NOT_FOUND,
                                path
                                    + " is not among the files that are read in "
                                    + input.path())));
  }

  /** One call that collects records. */
  private final class Poll {
    private final PollResult result;
    private final long beganNanos = now();
    private final long deadlineNanos;
    private boolean mustLookAtAll;

    Poll(PollResult result, long timeoutNanos) {
      this.result = result;
      this.deadlineNanos = beganNanos + Math.min(timeoutNanos, Long.MAX_VALUE / 2);
      this.mustLookAtAll = timeoutNanos == 0;
    }

    CompletableFuture<Boolean> run() {
      Failure earlier = deferred;
      deferred = null;
      if (earlier != null) {
        return OperationFailed.future(earlier);
      }
      return Steps.repeat(this::step)
          .exceptionallyCompose(
              thrown -> {
                Failure failure = OperationFailed.failureOf(thrown);
                if (result.isEmpty()) {
                  return OperationFailed.future(failure);
                }
                deferred = failure.isTransient() ? null : failure;
                return completedFuture(true);
              });
    }

    private CompletableFuture<Boolean> step() {
      if (result.isFull()) {
        return completedFuture(false);
      } else if (!readable.isEmpty()) {
        return update(List.of(readable.remove()), file -> file.read(result), true);
      }
      // Whatever falls due later is left to the next call, so that this one ends.
      long horizon = result.isEmpty() ? Math.min(now(), deadlineNanos) : beganNanos;
      if (listingDueNanos <= horizon) {
        return listInput();
      } else if (schedule.nextDueNanos() <= horizon) {
        return measure(schedule.takeDue(horizon, Steps.PARALLEL_MAX));
      } else if (!result.isEmpty() || (assigned && !ended.isEmpty())) {
        return completedFuture(false);
      } else if (mustLookAtAll) {
        mustLookAtAll = false;
        schedule.expedite();
        listingDueNanos = assigned || stopped ? listingDueNanos : LookupSchedule.NOW;
        return completedFuture(true);
      } else if (horizon == deadlineNanos) {
        return completedFuture(false);
      }
      long wake = Math.min(deadlineNanos, Math.min(listingDueNanos, schedule.nextDueNanos()));
      return context.session().pause(Math.max(1, wake - now()));
    }
  }

  private CompletableFuture<Boolean> measure(List<InputFile> due) {
    return update(due, InputFile::measure, false);
  }

  /**
   * Runs an action on files that were taken from their queue, and then queues each again. That also
   * happens after a failure.
   *
   * @param keepsTurn whether a file that is still readable is read next
   */
  private CompletableFuture<Boolean> update(
      List<InputFile> some, Function<InputFile, CompletableFuture<?>> action, boolean keepsTurn) {
    List<Position> positions = some.stream().map(InputFile::position).toList();
    List<Long> lengths = some.stream().map(InputFile::length).toList();
    return Steps.forEach(some, action)
        .whenComplete(
            (done, thrown) -> {
              for (int i = 0; i < some.size(); i++) {
                InputFile file = some.get(i);
                noteChange(positions.get(i), file);
                if (lengths.get(i) >= 0 && file.length() != lengths.get(i)) {
                  schedule.onGrowth(file, now());
                }
                if (file.isReadable() && keepsTurn) {
                  readable.addFirst(file);
                } else if (file.isReadable()) {
                  readable.addLast(file);
                } else {
                  rest(file, thrown != null);
                }
              }
            });
  }

  private void noteChange(Position before, InputFile file) {
    if (!before.equals(file.position())) {
      markChanged(before.key());
      markChanged(file.position().key());
    }
  }

  private void markChanged(Position.Key key) {
    if (tracksChanges) {
      changed.add(key);
    }
  }

  /** Decides when a file without measured bytes is looked at again. */
  private void rest(InputFile file, boolean failed) {
    trashed.remove(file);
    if (file.place() == Place.GONE || (assigned && file.hasEnded() && !failed)) {
      files.remove(file.position().key());
      schedule.forget(file);
      if (tracksChanges) {
        changed.add(file.position().key());
      } else {
        ended.add(file.position());
      }
    } else if (failed || !file.isExamined()) {
      schedule.set(file, LookupSchedule.NOW);
    } else if (stopped) {
      schedule.forget(file);
    } else if (file.position().complete() && file.place() == Place.DELETED) {
      trashed.add(file);
      long pause =
          assigned ? trashed.size() * ASSIGNED_TRASH_PAUSE_NANOS_PER_FILE : TRASH_PAUSE_NANOS;
      schedule.set(file, now() + Math.min(pause, TRASH_PAUSE_NANOS));
    } else if (file.place() != Place.LISTED
        || (!file.position().complete() && (file.hadOpenTail() || schedule.hasGrown(file)))) {
      schedule.setAfterPause(file, now(), assigned ? files.size() - trashed.size() : openTails);
    }
  }

  private CompletableFuture<Boolean> listInput() {
    // An input that is one file is missing for a moment while it is rotated.
    boolean mayBeMissing =
        files.values().stream().limit(1).anyMatch(each -> each.position().name().isEmpty());
    return Steps.recover(
            input.list(context),
            mayBeMissing ? InputPath.ABSENT : Set.of(),
            () -> completedFuture(new InputPath.Listing(List.of(), 1)))
        .thenCompose(this::reconcile);
  }

  /** Gives each listed file its position, and schedules the files that have changed or left. */
  private CompletableFuture<Boolean> reconcile(InputPath.Listing listing) {
    Set<Position.Key> listed = new HashSet<>();
    List<FileStatus> unknown = new ArrayList<>();
    for (FileStatus each : listing.files()) {
      listed.add(keyOf(each));
      if (!files.containsKey(keyOf(each))) {
        unknown.add(each);
      }
    }
    List<InputFile> absent =
        files.values().stream().filter(each -> !listed.contains(each.position().key())).toList();
    FileMatcher matcher =
        new FileMatcher(input, absent.stream().map(InputFile::position).toList(), unknown);
    Set<Position> matched = Set.copyOf(matcher.matched());
    List<InputFile> missing =
        absent.stream().filter(each -> !matched.contains(each.position())).toList();
    for (InputFile each : missing) {
      List<FileStatus> candidates = matcher.candidates(each.position());
      if (each.position().key().cluster() != context.cluster()
          && !candidates.isEmpty()
          && !context.settings().skipLost()) {
        return Steps.fail(
            Failure.Kind.NOT_FOUND,
            each.path()
                + " was read on another cluster, and is missing here. If "
                + candidates.get(0).path()
                + " is its copy, give it that name again");
      }
    }

    // Missing files come first, so that their loss is reported before any further record.
    for (InputFile each : missing) {
      if (each.place() == Place.LISTED || !schedule.contains(each)) {
        each.onUnlisted();
        scheduleNow(each);
      }
    }
    openTails = (int) listing.files().stream().filter(FileStatus::openTail).count();
    for (FileStatus each : listing.files()) {
      onListed(each, matcher);
    }
    listingDueNanos =
        now()
            + listing.requests() * LISTING_PAUSE_NANOS_PER_REQUEST
            + listing.files().size() * LISTING_PAUSE_NANOS_PER_FILE;
    return completedFuture(true);
  }

  private Position.Key keyOf(FileStatus file) {
    return new Position.Key(context.cluster(), file.file().value());
  }

  private void onListed(FileStatus status, FileMatcher matcher) {
    InputFile file = files.get(keyOf(status));
    if (file == null) {
      Position copied = matcher.positionOf(status);
      file =
          copied == null
              ? add(startOf(status))
              : Objects.requireNonNull(files.remove(copied.key()));
      files.put(keyOf(status), file);
      markChanged(keyOf(status));
    }
    Position before = file.position();
    boolean returned = file.place() != Place.LISTED;
    boolean unchanged = file.onListed(status);
    noteChange(before, file);
    if (unchanged) {
      schedule.forget(file);
    } else if (returned
        || !status.openTail()
        || !schedule.contains(file)
        || status.sealedLength() > file.length()) {
      scheduleNow(file);
    }
  }

  private void scheduleNow(InputFile file) {
    if (!file.isReadable() || schedule.contains(file)) {
      schedule.set(file, LookupSchedule.NOW);
    }
  }
}
