package io.oncefs.client.consume.input;

import static io.oncefs.common.Checks.invariant;
import static java.util.Objects.requireNonNull;

import io.oncefs.client.consume.Cursor;
import io.oncefs.client.consume.Position;
import io.oncefs.client.consume.Range;
import io.oncefs.client.consume.input.InputFile.Place;
import io.oncefs.client.consume.input.InputFile.State;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.Steps;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the positions in the files of an input, and decides which file is looked up or read next.
 * It either finds the files in listings, or is assigned them. It does no I/O; {@link InputReader}
 * drives it. Times are nanoseconds since it was created.
 *
 * <p>A file waits in {@link #readable} while it has measured bytes, or in the {@link #schedule}
 * while it may change unnoticed, but never in both. Otherwise it rests until a listing shows a
 * change.
 */
public final class InputSet {
  /** How many files that were moved away keep their positions, in case they come back. */
  static final int MOVED_AWAY_MAX = 10_000;

  private static final long MILLI = 1_000_000;

  /** The pause between two listings grows with their size, which bounds the load on the masters. */
  private static final long LISTING_PAUSE_NANOS_PER_REQUEST = 100 * MILLI;

  private static final long LISTING_PAUSE_NANOS_PER_FILE = MILLI;

  /** How often to check whether a deleted file that was read to its end has left the trash. */
  private static final long TRASH_PAUSE_NANOS = 600_000 * MILLI;

  /** No listing shows that an assigned file has come back, so it is checked more often. */
  private static final long ASSIGNED_TRASH_PAUSE_NANOS_PER_FILE = 1_000 * MILLI;

  /** The files that wait for their turns share this much memory. */
  private static final int BUFFERED_BYTES_MAX = 32 << 20;

  private static final int READ_BYTES_MIN = 32 << 10;
  private static final int READ_BYTES_MAX = 2 * FileReadSession.PIECE_BYTES;

  /** With how many earlier files of its name a new file is compared. */
  private static final int PREDECESSORS_MAX = 4;

  private final InputRules rules;
  private final Problems problems;

  /** Each file by the key of its position. None is {@code GONE}. */
  private final Map<Position.Key, InputFile> files = new LinkedHashMap<>();

  /** Exactly the {@code READABLE} files, in the order of their turns. */
  private final Set<InputFile> readable = new LinkedHashSet<>();

  /** Has every file that {@linkplain InputFile#isDue is due}, except while it is looked up. */
  private final LookupSchedule schedule = new LookupSchedule();

  /** The retired files in the trash. */
  private final Set<InputFile> trashed = new HashSet<>();

  /** The retired files that were moved away, oldest first. */
  private final Set<InputFile> movedAway = new LinkedHashSet<>();

  /** The keys in {@link #files} whose positions have changed since {@link #takeChanges}. */
  private final Set<Position.Key> changed = new LinkedHashSet<>();

  /** The former keys of the files whose copies were found since {@link #takeChanges}. */
  private final List<Position.Key> replaced = new ArrayList<>();

  /** The last positions of the files that were dropped since they were last taken. */
  private final List<Position> ended = new ArrayList<>();

  /** Is {@link Long#MAX_VALUE} exactly if the files are assigned, or the set was stopped. */
  private long listingDueNanos;

  /** How many files of the last listing have an open tail, or end within a record. */
  private int polledFiles;

  /**
   * Continues at some positions. Files that are listed and have none are read from offset 0.
   *
   * @param trusted says which of these files are known to have been in the input
   */
  public InputSet(
      InputRules rules, Collection<Position> positions, Predicate<Position.Key> trusted) {
    this.rules = rules;
    this.problems = new Problems(rules);
    this.listingDueNanos = rules.assigned() ? Long.MAX_VALUE : LookupSchedule.NOW;
    positions.forEach(each ->
        files.put(each.key(), InputFile.resumed(rules, problems, each, trusted.test(each.key()))));
  }

  public InputRules rules() {
    return rules;
  }

  public Problems problems() {
    return problems;
  }

  /**
   * Reads a file's records that end at or before an offset. Returns false if it is read already.
   */
  boolean assign(Position from, long endOffset, @Nullable Range planned) {
    InputFile file = InputFile.resumed(rules, problems, from, true);
    if (!rules.assigned() || files.putIfAbsent(from.key(), file) != null) {
      return false;
    }
    update(file, LookupSchedule.NOW, () -> file.stopAt(endOffset, planned));
    return true;
  }

  /** Returns the positions that may be stored. */
  public List<Position> positions() {
    return files.values().stream()
        .filter(each -> each.state() != State.NEW)
        .map(InputFile::position)
        .toList();
  }

  public List<InputFile> files() {
    return List.copyOf(files.values());
  }

  public @Nullable InputFile file(Position.Key key) {
    return files.get(key);
  }

  /**
   * Returns whether a position from another cluster waits for its copy, which only a listing can
   * find.
   */
  boolean awaitsCopies() {
    return files.values().stream()
        .anyMatch(each -> each.position().key().cluster() != rules.cluster() && !each.isRetired());
  }

  public boolean isUnvouched(Position.Key key) {
    InputFile file = files.get(key);
    return file != null && !file.isVouched();
  }

  /** Returns the paths of the files that end within a record, as far as they were examined. */
  public List<String> incomplete() {
    return files.values().stream()
        .filter(InputFile::isIncomplete)
        .map(InputFile::path)
        .sorted()
        .toList();
  }

  boolean hasEndedAssignment() {
    return rules.assigned() && !ended.isEmpty();
  }

  List<Position> takeEnded() {
    List<Position> taken = List.copyOf(ended);
    ended.clear();
    return taken;
  }

  public boolean hasChanges() {
    return !changed.isEmpty() || !ended.isEmpty();
  }

  /** Returns the changes since the last call. */
  public Cursor.Changes takeChanges() {
    Cursor.Changes changes =
        new Cursor.Changes(
            changed.stream().map(each -> requireNonNull(files.get(each)).position()).toList(),
            Stream.concat(replaced.stream(), takeEnded().stream().map(Position::key)).toList());
    changed.clear();
    replaced.clear();
    return changes;
  }

  /** Makes the listing and the lookup of every scheduled file due at once. */
  void expedite() {
    schedule.expedite();
    expediteListing();
  }

  void expediteListing() {
    if (!rules.assigned() && !isStopped()) {
      listingDueNanos = LookupSchedule.NOW;
    }
  }

  /** Like {@link #expedite}, but also for the files that have measured bytes. */
  void invalidate() {
    List.copyOf(readable).forEach(each -> update(each, LookupSchedule.NOW, each::invalidate));
    expedite();
  }

  /** Limits all further reading to the files and bytes that are known now. */
  void stop() {
    listingDueNanos = Long.MAX_VALUE;
    for (InputFile each : files.values()) {
      invariant(!each.isDue(), "the end of %s is not known", each.position());
      each.stopAt(each.length(), null);
      schedule.forget(each);
    }
  }

  public boolean isStopped() {
    return !rules.assigned() && listingDueNanos == Long.MAX_VALUE;
  }

  long nextDueNanos() {
    return Math.min(listingDueNanos, schedule.nextDueNanos());
  }

  /** Returns the listing or the lookups that are due at a time, or null if none is. */
  @Nullable InputEffect takeDue(long nanos) {
    if (listingDueNanos <= nanos) {
      return new InputEffect.ListFiles();
    }
    List<InputFile> due = schedule.takeDue(nanos, Steps.PARALLEL_MAX);
    return due.isEmpty()
        ? null
        : new InputEffect.LookUp(due.stream().map(InputFile::probe).toList());
  }

  int readableFiles() {
    return readable.size();
  }

  /** Continues the turn of the first readable file; see {@link InputFile#read}. */
  InputEffect.@Nullable Read read(PollResult result, long now) {
    InputFile file = readable.iterator().next();
    Position before = file.position();
    int share = BUFFERED_BYTES_MAX / readable.size();
    InputEffect.Read read =
        file.read(result, Math.max(READ_BYTES_MIN, Math.min(READ_BYTES_MAX, share / 2)));
    // A file whose next record did not fit begins the next poll, in which that record always fits.
    boolean keepsTurn = read != null || (result.hasRefused() && before.equals(file.position()));
    if (!keepsTurn && file.state() == State.READABLE) {
      file.shrinkTo(share);
      readable.remove(file);
    }
    settle(file, before, now);
    return read;
  }

  void onBytes(InputEffect.Read read, List<Slice> bytes) {
    requireNonNull(files.get(read.file())).onBytes(read.offset(), bytes);
  }

  void onReadFailed(InputEffect.Read read, Failure failure, long now) {
    InputFile file = requireNonNull(files.get(read.file()));
    update(file, now, () -> file.onReadFailed(failure));
  }

  void onFound(Probe probe, Probe.Finding finding, long now) {
    InputFile file = requireNonNull(files.get(probe.position().key()));
    if (finding instanceof Probe.Measured found
        && file.length() >= 0
        && file.length() != found.measurement().length()) {
      schedule.onGrowth(file, now);
    }
    update(file, now, () -> file.onFound(finding));
  }

  /** Gives each listed file its position, and schedules the files that have changed or left. */
  void onListed(InputPath.Listing listing, long now) {
    Set<Position.Key> listed =
        listing.files().stream().map(rules::keyOf).collect(Collectors.toSet());
    List<FileStatus> unknown =
        listing.files().stream().filter(each -> !files.containsKey(rules.keyOf(each))).toList();
    List<InputFile> absent =
        files.values().stream().filter(each -> !listed.contains(each.position().key())).toList();
    FileMatcher matcher =
        new FileMatcher(rules.input(), absent.stream().map(InputFile::position).toList(), unknown);
    Set<Position> matched = Set.copyOf(matcher.matched());
    List<InputFile> missing =
        absent.stream().filter(each -> !matched.contains(each.position())).toList();
    if (!rules.settings().skipLost()
        && missing.stream().anyMatch(each -> failIfRenamedCopy(each, matcher))) {
      return;
    }
    polledFiles =
        (int) listing.files().stream().filter(FileStatus::openTail).count()
            + (int)
                files.values().stream()
                    .filter(each -> each.isIncomplete() && !each.hadOpenTail())
                    .count();
    // Missing files come first, so that their loss is reported before any further record.
    missing.stream()
        .filter(each -> !each.isRetired())
        .forEach(each -> update(each, now, each::onUnlisted));
    add(unknown, matcher, missing);
    for (FileStatus each : listing.files()) {
      InputFile file = requireNonNull(files.get(rules.keyOf(each)));
      // The close of a stream can end a record without any change that a listing shows.
      if (!each.openTail() && !file.isIncomplete()) {
        schedule.forget(file);
      }
      update(file, now, () -> file.onListed(each));
    }
    listingDueNanos =
        now
            + listing.requests() * LISTING_PAUSE_NANOS_PER_REQUEST
            + listing.files().size() * LISTING_PAUSE_NANOS_PER_FILE;
  }

  private boolean failIfRenamedCopy(InputFile missing, FileMatcher matcher) {
    if (missing.position().key().cluster() == rules.cluster()) {
      return false;
    }
    Optional<FileStatus> candidate = matcher.candidates(missing.position()).stream().findFirst();
    candidate.ifPresent(copy ->
        problems.fail(
            Failure.of(
                    Failure.Kind.NOT_FOUND,
                    missing.path()
                        + " was read on another cluster, and is missing here. If "
                        + copy.path()
                        + " is its copy, give it that name again. Otherwise "
                        + rules.lossRemedy())
                .because(new Reason.InputRenamed(missing.path(), copy.path()))));
    return candidate.isPresent();
  }

  private void add(List<FileStatus> unknown, FileMatcher matcher, List<InputFile> missing) {
    if (unknown.isEmpty()) {
      return;
    }
    Map<String, List<FileId>> byName =
        missing.stream()
            .map(InputFile::position)
            .filter(each -> each.key().cluster() == rules.cluster())
            .collect(
                Collectors.groupingBy(
                    Position::name, Collectors.mapping(Position::file, Collectors.toList())));
    for (FileStatus each : unknown) {
      Position copied = matcher.positionOf(each);
      InputFile file;
      if (copied == null) {
        List<FileId> earlier = byName.getOrDefault(rules.input().nameOf(each.path()), List.of());
        file =
            InputFile.discovered(
                rules,
                problems,
                each,
                List.copyOf(
                    earlier.subList(
                        Math.max(0, earlier.size() - PREDECESSORS_MAX), earlier.size())));
      } else {
        forget(copied.key());
        replaced.add(copied.key());
        file = InputFile.resumed(rules, problems, copied, true);
      }
      files.put(rules.keyOf(each), file);
      if (file.state() != State.NEW) {
        changed.add(rules.keyOf(each));
      }
    }
  }

  private void update(InputFile file, long now, Runnable event) {
    Position before = file.state() == State.NEW ? null : file.position();
    event.run();
    settle(file, before, now);
  }

  /**
   * Notes what an event has done to a file, and decides where the file waits.
   *
   * @param before its position before the event; null if that was not to be stored
   */
  private void settle(InputFile file, @Nullable Position before, long now) {
    if (file.state() == State.GONE || (rules.assigned() && file.hasEnded())) {
      drop(file);
      return;
    } else if (file.state() != State.NEW && !file.position().equals(before)) {
      changed.add(file.position().key());
    }
    keepIf(readable, file, file.state() == State.READABLE);
    keepIf(trashed, file, file.isRetired() && file.place() == Place.DELETED);
    keepIf(movedAway, file, file.isRetired() && file.place() == Place.LEFT);
    if (file.isDue()) {
      schedule.set(file, LookupSchedule.NOW);
    } else if (file.state() == State.EXAMINED && !isStopped() && !schedule.contains(file)) {
      scheduleLater(file, now);
    }
    invariant(
        !(readable.contains(file) && schedule.contains(file)), "%s waits twice", file.position());
    if (movedAway.size() > MOVED_AWAY_MAX) {
      drop(movedAway.iterator().next());
    }
  }

  private static void keepIf(Set<InputFile> set, InputFile file, boolean belongs) {
    if (belongs) {
      set.add(file);
    } else {
      set.remove(file);
    }
  }

  private void scheduleLater(InputFile file, long now) {
    if (trashed.contains(file)) {
      long pause =
          rules.assigned()
              ? trashed.size() * ASSIGNED_TRASH_PAUSE_NANOS_PER_FILE
              : TRASH_PAUSE_NANOS;
      schedule.set(file, now + Math.min(pause, TRASH_PAUSE_NANOS));
    } else if (file.place() == Place.LISTED
        ? !file.position().complete()
            && (file.hadOpenTail() || file.isIncomplete() || schedule.hasGrown(file))
        : !file.isRetired()) {
      schedule.setAfterPause(
          file, now, rules.assigned() ? files.size() - trashed.size() : polledFiles);
    }
  }

  private void drop(InputFile file) {
    forget(file.position().key());
    ended.add(file.position());
  }

  /** Removes a file, if there is one with this key, without reporting that. */
  void forget(Position.Key key) {
    InputFile file = files.remove(key);
    if (file != null) {
      changed.remove(key);
      readable.remove(file);
      trashed.remove(file);
      movedAway.remove(file);
      schedule.forget(file);
    }
  }
}
