package io.oncefs.client.consume.input;

import static io.oncefs.common.Checks.invariant;
import static java.util.Objects.requireNonNull;

import io.oncefs.client.consume.Measurement;
import io.oncefs.client.consume.Position;
import io.oncefs.client.consume.Range;
import io.oncefs.client.consume.ReadSettings;
import io.oncefs.client.consume.RecordScanner;
import io.oncefs.client.consume.Skip;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.core.PositionRule.Evidence;
import io.oncefs.client.core.PositionRule.Verdict;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.file.FileStatus;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one file of an input. It does no I/O.
 *
 * <pre>
 * from                       event                                   to
 * NEW, UNMEASURED, EXAMINED  a lookup finds unread bytes             READABLE
 * NEW, UNMEASURED, EXAMINED  a lookup finds none                     EXAMINED
 * NEW                        a lookup finds that it is no read copy  UNMEASURED
 * any                        a listing shows the position at its end EXAMINED
 * EXAMINED                   a listing shows a change                UNMEASURED
 * EXCLUDED                   it is listed under another name         UNMEASURED
 * READABLE                   no complete record is left              EXAMINED
 * READABLE, EXAMINED         a failure, or a problem that stops it   UNMEASURED
 * any but EXCLUDED           a lookup or a read finds no file        GONE, or EXAMINED if it may return
 * </pre>
 *
 * <p>The position moves only past records that were handed over, or by a skip that {@link Problems}
 * has recorded. So the reader can go on after any failure.
 */
public final class InputFile {
  private static final String SKIP_MALFORMED =
      "to skip it, set the option skipMalformed (--skip-malformed)";

  private static final int OUTDATED_READS_MAX = 3;

  /** The failures of a read after which a new measurement tells whether the position is lost. */
  private static final Set<Kind> OUTDATED =
      Set.of(Kind.TRIMMED, Kind.TRUNCATED, Kind.ROLLED_BACK, Kind.NOT_FOUND);

  /** How much is known about the bytes after the position. */
  enum State {
    /** It may be a restored copy of a file that was read, so its position must not be stored. */
    NEW,
    /** The position has not been checked against the file. */
    UNMEASURED,
    /** Measured bytes follow the position. */
    READABLE,
    /** The measured bytes hold no further record for this reader. */
    EXAMINED,
    /** The globs leave it out. It keeps its position in case they change. */
    EXCLUDED,
    /** Its position can be dropped. */
    GONE
  }

  /** Where the file was last found. */
  enum Place {
    /** In the last listing of the input. */
    LISTED,
    /** In the input or not yet looked up, but not in a listing. */
    UNLISTED,
    /** Outside the input with an open tail, so its writers may not have noticed the move. */
    LEAVING,
    /** Outside the input. */
    LEFT,
    /** In the trash, from where it can still be read, and may come back. */
    DELETED
  }

  /**
   * Where the file is.
   *
   * @param entry its entry in the last listing; set exactly if the place is {@code LISTED}
   * @param vouched whether the file is known to have been in the input. That is not so if only a
   *     cursor says it, and another user can write that cursor.
   */
  private record Location(Place place, String path, @Nullable FileStatus entry, boolean vouched) {
    Location at(Place newPlace) {
      return new Location(newPlace, path, null, vouched);
    }
  }

  /**
   * Records that end after the offset are not read.
   *
   * @param planned set if another reader has found a record's end there
   */
  private record Bound(long offset, @Nullable Range planned) {
    static final Bound NONE = new Bound(Long.MAX_VALUE, null);
  }

  private final InputRules rules;
  private final Problems problems;

  /** The files that had this one's name when it was first listed. */
  private final List<FileId> predecessors;

  private State state;

  /** Is within the last measurement while the state is {@code READABLE}. */
  private Position position;

  private Location location;

  /** Is never before the position while the state is {@code READABLE}. */
  private Bound bound = Bound.NONE;

  /** The last measurement. It is set while the state is {@code READABLE}. */
  private Probe.@Nullable Measured measured;

  /** Whether the file was looked up since a listing last showed a change of it. */
  private boolean current;

  /** Set exactly while the state is {@code READABLE}. */
  private @Nullable RecordScanner scanner;

  /** How many reads in a row have found the measurement outdated. */
  private int outdatedReads;

  private InputFile(
      InputRules rules,
      Problems problems,
      Position position,
      State state,
      boolean vouched,
      List<FileId> predecessors) {
    this.rules = rules;
    this.problems = problems;
    this.position = position;
    this.state = state;
    this.location =
        new Location(Place.UNLISTED, rules.input().resolve(position.name()), null, vouched);
    this.predecessors = predecessors;
  }

  /** Returns a file that continues at a stored position. */
  static InputFile resumed(
      InputRules rules, Problems problems, Position position, boolean vouched) {
    State state =
        rules.input().filter().selects(position.name()) ? State.UNMEASURED : State.EXCLUDED;
    return new InputFile(rules, problems, position, state, vouched, List.of());
  }

  /** Returns a file that has no position yet. The bytes of a restored file are always sealed. */
  static InputFile discovered(
      InputRules rules, Problems problems, FileStatus entry, List<FileId> predecessors) {
    State state = entry.sealedLength() == 0 ? State.UNMEASURED : State.NEW;
    return new InputFile(rules, problems, rules.startOf(entry), state, true, predecessors);
  }

  State state() {
    return state;
  }

  public Position position() {
    return position;
  }

  public String path() {
    return bound.planned() == null ? location.path() : bound.planned().path();
  }

  boolean isVouched() {
    return location.vouched();
  }

  Place place() {
    return location.place();
  }

  /** Returns the last known length, or -1 if there is none. */
  public long length() {
    return measured == null ? -1 : measured.measurement().length();
  }

  private Measurement measurement() {
    return requireNonNull(measured).measurement();
  }

  /** Returns whether the last listing showed an open tail, which can grow unnoticed. */
  boolean hadOpenTail() {
    return location.entry() != null && location.entry().openTail();
  }

  /** Returns whether the file must be looked up without delay. */
  boolean isDue() {
    return state == State.NEW || state == State.UNMEASURED || (state == State.EXAMINED && !current);
  }

  /** Returns whether the position is kept only in case the file becomes an input again. */
  public boolean isRetired() {
    return state == State.EXCLUDED
        || (state == State.EXAMINED && position.complete() && hasDeparted());
  }

  private boolean hasDeparted() {
    return place() == Place.LEFT || place() == Place.DELETED;
  }

  /** Returns whether the examined bytes end within a record. */
  boolean isIncomplete() {
    return state == State.EXAMINED
        && !position.complete()
        && position.offset() < length()
        && length() <= bound.offset();
  }

  /** Returns whether no further record will be read. A file without a bound may be undeleted. */
  boolean hasEnded() {
    boolean bounded = !bound.equals(Bound.NONE);
    return switch (state) {
      case NEW, UNMEASURED, READABLE -> false;
      case EXAMINED -> bounded || (position.complete() && measurement().finished());
      case EXCLUDED -> bounded;
      case GONE -> true;
    };
  }

  void stopAt(long offset, @Nullable Range planned) {
    bound = new Bound(offset, planned);
    checkInvariants();
  }

  /** Drops the measured bytes, so that the file is looked up again. */
  void invalidate() {
    enter(state == State.NEW ? State.NEW : State.UNMEASURED);
  }

  private void enter(State next) {
    state = next;
    scanner = null;
    checkInvariants();
  }

  void onListed(FileStatus entry) {
    current &= entry.equals(location.entry());
    location = new Location(Place.LISTED, entry.path(), entry, true);
    boolean finished = entry.access() != FileStatus.Access.WRITABLE;
    boolean atEnd =
        !entry.openTail()
            && position.offset() == entry.sealedLength()
            && position.isWithin(entry.sealedLength(), entry.revisions());
    position =
        position
            .foundAs(rules.keyOf(entry), rules.input().nameOf(entry.path()))
            .withComplete(atEnd && finished);
    if (atEnd) {
      Measurement sealed =
          new Measurement(
              entry.firstOffset(),
              entry.sealedLength(),
              entry.revisions(),
              finished,
              RecordEnds.NONE);
      measured = new Probe.Measured(null, sealed, position.sinceMillis(), 0, Evidence.NONE);
      current = true;
      enter(State.EXAMINED);
    } else if (state == State.EXCLUDED || (state == State.EXAMINED && !current)) {
      enter(State.UNMEASURED);
    }
  }

  void onUnlisted() {
    if (place() == Place.LISTED) {
      location = location.at(Place.UNLISTED);
      current = false;
    }
  }

  Probe probe() {
    invariant(isDue() || state == State.EXAMINED, "%s is looked up while it is %s", path(), state);
    Probe.Scope unlisted =
        position.complete() && !rules.assigned()
            ? Probe.Scope.LOCATE
            : Probe.Scope.LOCATE_AND_MEASURE;
    Range planned = bound.planned();
    return new Probe(
        planned == null ? position.beforeCut() : planned.to(),
        bound.equals(Bound.NONE) ? 0 : bound.offset(),
        location.path(),
        place() == Place.LISTED ? Probe.Scope.MEASURE : unlisted,
        state == State.NEW ? predecessors : null);
  }

  void onFound(Probe.Finding finding) {
    current = true;
    if (finding instanceof Probe.Measured found) {
      onMeasured(found);
    } else if (finding instanceof Probe.Located found) {
      relocate(found.status());
      enter(State.EXAMINED);
    } else if (finding instanceof Probe.Failed failed) {
      onFailure(failed.failure());
    } else {
      onRemoved(!rules.assigned());
    }
  }

  private void relocate(@Nullable FileStatus status) {
    if (status == null) {
      location = location.at(Place.DELETED);
    } else if (rules.assigned() || rules.input().contains(status.path())) {
      location = new Location(Place.UNLISTED, status.path(), null, true);
    } else {
      Place place = status.openTail() && !position.complete() ? Place.LEAVING : Place.LEFT;
      location =
          location.vouched() ? new Location(place, status.path(), null, true) : location.at(place);
    }
  }

  private void onFailure(Failure failure) {
    invalidate();
    if (failure.kind() == Kind.NOT_FOUND && place() == Place.LISTED) {
      onUnlisted();
    } else if (failure.kind() == Kind.NOT_FOUND) {
      onRemoved(false);
    } else if (failure.kind() != Kind.PERMISSION_DENIED) {
      problems.fail(failure);
    } else if (place() == Place.LISTED || rules.assigned()) {
      problems.fail(InputPath.unreadable(path(), position.name(), failure));
    } else if (position.complete()
        || problems.skipsLoss(
            skipsHere().rest("has left the input, and this user may no longer read it"),
            Kind.PERMISSION_DENIED,
            0)) {
      retire(Place.LEFT);
    }
  }

  private void onRemoved(boolean mayReturn) {
    invalidate();
    String what =
        position.key().cluster() == rules.cluster()
            ? "was removed, and may have had further records"
            : "was read on another cluster, and this cluster has no copy of it";
    boolean isRead = position.complete() && bound.planned() == null;
    if (!isRead && !problems.skipsLoss(skipsHere().rest(what), Kind.NOT_FOUND, 0)) {
      return;
    }
    if (mayReturn) {
      retire(Place.DELETED);
    } else {
      enter(State.GONE);
    }
  }

  /** Gives up a file that has left the input, until it is listed again. */
  private void retire(Place place) {
    position = position.withComplete(true);
    location = location.at(place);
    enter(State.EXAMINED);
  }

  private void onMeasured(Probe.Measured found) {
    Place before = place();
    if (before != Place.LISTED) {
      relocate(found.status());
    }
    Measurement file = found.measurement();
    boolean unchanged =
        state == State.EXAMINED
            && before == place()
            && measured != null
            && file.equals(measurement());
    measured = found;
    if (unchanged) {
      return;
    }
    invalidate();
    Range planned = bound.planned();
    Verdict verdict =
        (planned == null ? position : planned.to())
            .judge(file.length(), file.revisions(), found.evidence());
    if (planned == null && verdict.isSame()) {
      position = position.after(verdict, file.revisions());
    }
    if (!location.vouched() && (position.offset() != file.length() || !verdict.isSame())) {
      onUnvouched();
    } else if (passRestored(found.restoredLength())
        && (planned == null ? passLoss(verdict) && passBound(file.length()) : passPlanned(verdict))
        && passTrim(file)) {
      beginScan(file);
    }
  }

  private void onUnvouched() {
    if (position.complete()
        || problems.skipsIf(
            rules.settings().skipLost(),
            skipsHere()
                .rest(
                    "is not in the input, and another user may have written the cursor that names"
                        + " it"),
            Kind.PERMISSION_DENIED,
            0,
            "bring the file back into the input, or " + InputRules.SKIP_LOST + " (--skip-lost)")) {
      retire(Place.LEFT);
    }
  }

  /** Like the other checks of a measurement, it returns whether the reader can go on. */
  private boolean passRestored(long restoredLength) {
    boolean passed =
        restoredLength == 0
            || skipTo(
                at(restoredLength),
                Kind.TRUNCATED,
                Skip.Cause.RESTORED,
                path()
                    + " was restored from a snapshot or a copy, so the records before offset "
                    + restoredLength
                    + " may have been read already");
    if (passed) {
      state = State.UNMEASURED;
    }
    return passed;
  }

  private boolean passLoss(Verdict verdict) {
    if (verdict.isSame()) {
      return true;
    }
    boolean skips =
        problems.skipsLoss(skipsHere().afterLoss(verdict), Kind.TRUNCATED, verdict.resume());
    if (skips) {
      position = position.after(verdict, measurement().revisions());
    }
    return skips;
  }

  /** Only the bytes that the planner has seen are read, under the revisions that they have now. */
  private boolean passPlanned(Verdict verdict) {
    long left = verdict.isSame() ? bound.offset() : verdict.doubtStart();
    // A batch of version 0.3.0 can begin before a truncation, and end after it.
    Verdict start = position.judge(length(), measurement().revisions(), Evidence.NONE);
    if (start.kind() == Verdict.Kind.CUT && !passLoss(start)) {
      return false;
    } else if (position.offset() <= left) {
      position = at(position.offset()).withChecksum(position.checksum());
    }
    return passBound(Math.max(left, position.offset()));
  }

  private boolean passBound(long left) {
    if (bound.equals(Bound.NONE) || left >= bound.offset()) {
      return true;
    }
    boolean skips =
        problems.skipsLoss(skipsHere().beforeBound(left, bound.offset()), Kind.TRUNCATED, left);
    if (skips) {
      bound = new Bound(left, bound.planned());
    }
    return skips;
  }

  private boolean passTrim(Measurement file) {
    long first = Math.min(file.firstOffset(), bound.offset());
    return position.offset() >= first
        || skipTo(
            at(first),
            Kind.TRIMMED,
            Skip.Cause.TRIMMED,
            "the bytes of "
                + path()
                + " from offset "
                + position.offset()
                + " to "
                + first
                + " were trimmed before they were read");
  }

  private boolean skipTo(Position next, Kind kind, Skip.Cause cause, String problem) {
    boolean skips =
        problems.skipsLoss(skipsHere().upTo(next.offset(), cause, problem), kind, next.offset());
    if (skips) {
      position = next;
    }
    return skips;
  }

  private Skips skipsHere() {
    return new Skips(path(), position);
  }

  private Position at(long offset) {
    return position.at(offset, measurement().revisions());
  }

  private long limit() {
    return Math.min(length(), bound.offset());
  }

  private void beginScan(Measurement file) {
    if (position.offset() >= limit()) {
      onExamined();
      return;
    }
    Range planned = bound.planned();
    boolean endsRecord =
        (file.finished() && limit() == file.length())
            || (planned != null && limit() == planned.to().offset());
    scanner =
        new RecordScanner(rules.settings(), file.ends(), limit(), endsRecord, passesMalformed());
    state = State.READABLE;
    checkInvariants();
  }

  /** Deleting a file is a way to get past a record that has stopped a reader. */
  private boolean passesMalformed() {
    return rules.settings().skipMalformed() || place() == Place.DELETED;
  }

  private boolean isOutside() {
    return hasDeparted() || place() == Place.LEAVING;
  }

  /**
   * Hands over records until the turn is over or the state changes.
   *
   * @return the read that must happen before the turn can go on, or null if it has ended
   */
  InputEffect.@Nullable Read read(PollResult result, int readBytes) {
    invariant(state == State.READABLE, "%s is read while it is %s", path(), state);
    while (scanner != null && (!result.isTurnOver() || position.offset() == limit())) {
      RecordScanner.Step step =
          scanner.next(position.offset(), result.uncountedBytesMax(), readBytes);
      if (step instanceof RecordScanner.Found record) {
        Position next = at(record.end()).withChecksum(scanner.checksum(position.offset(), record));
        if (result.offer(path(), position, next, record.value())) {
          position = next;
        }
      } else if (step instanceof RecordScanner.Blank blank) {
        position = at(blank.end());
      } else if (step instanceof RecordScanner.Malformed bad) {
        onMalformed(
            passesMalformed(),
            bad.end(),
            skipsHere().recordThat(bad.problem()),
            SKIP_MALFORMED + ", or delete the file");
      } else if (step instanceof RecordScanner.Foreign foreign) {
        // The bytes that are appended later could not be recognized, so they would be delivered.
        onMalformed(
            isOutside(),
            limit(),
            path() + " is " + foreign.kind() + ", so its records cannot be read",
            InputPath.excludeOr(position.name(), "delete it"));
      } else if (step instanceof RecordScanner.Need need) {
        return new InputEffect.Read(position.key(), need.offset(), need.count(), length());
      } else {
        onExamined();
      }
    }
    checkInvariants();
    return null;
  }

  private void onMalformed(boolean skips, long end, String problem, String remedy) {
    if (problems.skipsIf(
        skips,
        skipsHere().upTo(end, Skip.Cause.MALFORMED, problem),
        Kind.MALFORMED_RECORD,
        position.offset(),
        remedy)) {
      invariant(end > position.offset(), "a skip in %s ends at %s", position, end);
      position = at(end);
    } else {
      // The remedy may be to delete the file, which a reader without listings must notice too.
      onUnlisted();
      invalidate();
    }
  }

  /** Notes that the measured bytes hold no further complete record. */
  private void onExamined() {
    boolean toEnd = bound.offset() >= length();
    if (hasDeparted() && toEnd && position.offset() < length()) {
      ReadSettings settings = rules.settings();
      onMalformed(
          settings.skipMalformed()
              || settings.skipLost()
              || length() - position.offset() > settings.recordBytesMax(),
          length(),
          skipsHere()
              .recordThat(
                  "is incomplete, and the file was "
                      + (place() == Place.LEFT ? "moved away" : "deleted")
                      + "; the file ends at offset "
                      + length()),
          SKIP_MALFORMED);
      if (position.offset() < length()) {
        return;
      }
    }
    position =
        position.withComplete(
            (measurement().finished() || hasDeparted()) && position.offset() == length());
    if (state == State.READABLE && toEnd) {
      position = position.since(requireNonNull(measured).millis());
    }
    enter(State.EXAMINED);
  }

  void onBytes(long offset, List<Slice> bytes) {
    outdatedReads = 0;
    requireNonNull(scanner).onBytes(position.offset(), offset, bytes);
  }

  void onReadFailed(Failure failure) {
    if (!OUTDATED.contains(failure.kind())) {
      onFailure(failure);
      return;
    }
    invalidate();
    if (++outdatedReads > OUTDATED_READS_MAX) {
      problems.fail(failure);
    }
  }

  /** See {@link RecordScanner#shrinkTo}. */
  void shrinkTo(long bytesMax) {
    requireNonNull(scanner).shrinkTo(bytesMax);
  }

  private void checkInvariants() {
    invariant(
        (state == State.READABLE) == (scanner != null),
        "the scanner of %s does not match %s",
        position,
        state);
    invariant(
        (place() == Place.LISTED) == (location.entry() != null), "%s is inconsistent", location);
    if (state == State.READABLE) {
      invariant(location.vouched(), "%s is read, but may never have been in the input", position);
      invariant(
          position.offset() >= measurement().firstOffset()
              && position.isWithin(limit(), measurement().revisions()),
          "%s is not within %s and %s",
          position,
          measured,
          bound);
    }
  }
}
