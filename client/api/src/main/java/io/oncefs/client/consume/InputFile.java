package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Framing.Frame;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one file. {@link #measure} checks the position against the file, and {@link
 * #read} then returns the records up to the measured length. One call runs at a time.
 *
 * <p>The position moves only past records that were handed over, or past a loss that the settings
 * allow to skip. So any call can be repeated after it has failed.
 */
final class InputFile {
  private static final int READ_BYTES = 2 * FileReadSession.PIECE_BYTES;

  /** How far to look back from an offset for the end of a line. */
  private static final int LOOK_BACK_BYTES = 64 << 10;

  private static final byte[] NO_BYTES = new byte[0];

  /** The failures of a read after which a new measurement tells whether the position is lost. */
  private static final Set<Failure.Kind> OUTDATED =
      Set.of(
          Failure.Kind.TRIMMED,
          Failure.Kind.TRUNCATED,
          Failure.Kind.ROLLED_BACK,
          Failure.Kind.NOT_FOUND);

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
    DELETED,
    /** Nowhere that matters any more. Its position can be dropped. */
    GONE
  }

  private final InputContext context;
  private final InputPath input;
  private final boolean followsMoves;

  private Position position;
  private String path;
  private Place place = Place.UNLISTED;

  /** Records that end after this offset are not read. */
  private long bound = Long.MAX_VALUE;

  /** Set while measured bytes remain to be examined. */
  private @Nullable FileReadSession reader;

  private long length = -1;
  private Revisions revisions = Revisions.NONE;
  private boolean finished;
  private long measuredMillis;
  private boolean hadOpenTail;

  /** Whether the measured bytes were examined, and hold no further complete record. */
  private boolean examined;

  /** From {@link #index} on, it has the bytes that follow the position. */
  private byte[] buffer = NO_BYTES;

  private int index;

  /**
   * @param followsMoves whether the file stays an input wherever it is moved
   */
  InputFile(InputContext context, InputPath input, Position position, boolean followsMoves) {
    this.context = context;
    this.input = input;
    this.followsMoves = followsMoves;
    this.position = position;
    this.path = input.resolve(position.name());
  }

  Position position() {
    return position;
  }

  String path() {
    return path;
  }

  Place place() {
    return place;
  }

  /** Returns the last known length, or -1 if there is none. */
  long length() {
    return length;
  }

  /** Returns whether {@link #read} has bytes to examine. */
  boolean isReadable() {
    return reader != null;
  }

  /** Returns whether the last listing showed an open tail, which can grow unnoticed. */
  boolean hadOpenTail() {
    return hadOpenTail;
  }

  /** Returns whether all known bytes were examined. */
  boolean isExamined() {
    return examined;
  }

  /** Returns whether no further record will be read. A file without a bound may be undeleted. */
  boolean hasEnded() {
    boolean mayReturn = place == Place.DELETED && !finished && bound == Long.MAX_VALUE;
    return place == Place.GONE
        || (examined && !mayReturn && (position.complete() || length >= bound));
  }

  long bound() {
    return bound;
  }

  void stopAt(long offset) {
    bound = offset;
  }

  /**
   * Notes the file's entry in a listing, and returns whether its sealed bytes show that there is
   * nothing to measure or read.
   */
  boolean onListed(FileStatus status) {
    place = Place.LISTED;
    path = status.path();
    hadOpenTail = status.openTail();
    boolean closed = status.access() != FileStatus.Access.WRITABLE;
    position =
        position
            .foundAs(new Position.Key(context.cluster(), status.file().value()), input.nameOf(path))
            .withComplete(position.complete() && closed);
    if (status.openTail() || isReadable()) {
      return false;
    }
    if (position.offset() == status.sealedLength()
        && position.isWithin(status.sealedLength(), status.revisions())) {
      length = status.sealedLength();
      revisions = status.revisions();
      finished = closed;
      examined = true;
      position = position.withComplete(closed);
      return true;
    }
    return isUnchanged(status.sealedLength(), status.revisions(), closed)
        && status.firstOffset() <= position.offset();
  }

  private boolean isUnchanged(long newLength, Revisions newRevisions, boolean newFinished) {
    return examined
        && newLength == length
        && newRevisions.equals(revisions)
        && newFinished == finished;
  }

  void onUnlisted() {
    place = place == Place.LISTED ? Place.UNLISTED : place;
  }

  /** Looks the file up, and fails if the position is lost. */
  CompletableFuture<Boolean> measure() {
    release();
    if (position.key().cluster() != context.cluster()) {
      return onMissing("was read on another cluster, and this cluster has no copy of it");
    }
    CompletableFuture<Boolean> measured =
        (place == Place.LISTED ? completedFuture(true) : locate())
            .thenCompose(located -> open())
            .thenCompose(this::check);
    return measured.exceptionallyCompose(
        thrown -> {
          Failure.Kind kind = OperationFailed.failureOf(thrown).kind();
          if (kind == Failure.Kind.NOT_FOUND && place == Place.LISTED) {
            place = Place.UNLISTED;
            return measure();
          }
          return kind == Failure.Kind.NOT_FOUND
                  || (kind == Failure.Kind.PERMISSION_DENIED && place == Place.DELETED)
              ? onMissing("was removed, and may have had further records")
              : CompletableFuture.failedFuture(thrown);
        });
  }

  /** Finds the present path and place of a file that was not listed. */
  CompletableFuture<Boolean> locate() {
    CompletableFuture<Place> found =
        context
            .session()
            .ask(new MasterRequest.StatFile(id()), MasterReply.Status.class)
            .thenApply(
                reply -> {
                  path = reply.status().path();
                  if (followsMoves || input.contains(path)) {
                    return Place.UNLISTED;
                  }
                  return reply.status().openTail() ? Place.LEAVING : Place.LEFT;
                });
    return Steps.recover(found, InputPath.ABSENT, () -> completedFuture(Place.DELETED))
        .thenApply(
            newPlace -> {
              examined &= newPlace == place;
              place = newPlace;
              return true;
            });
  }

  private FileId id() {
    return new FileId(position.key().file());
  }

  /** Measures the file with a new reader, which never returns bytes of a later revision. */
  private CompletableFuture<FileReadSession> open() {
    long millis = context.clock().wallMillis();
    return context
        .session()
        .reader(id())
        .thenCompose(
            opened ->
                opened
                    .length()
                    .thenApply(
                        measured -> {
                          examined = isUnchanged(measured, opened.revisions(), opened.isFinished());
                          length = measured;
                          revisions = opened.revisions();
                          finished = opened.isFinished();
                          measuredMillis = millis;
                          return opened;
                        }));
  }

  private CompletableFuture<Boolean> onMissing(String what) {
    if (!position.complete()) {
      Failure lost =
          Failure.of(
              Failure.Kind.NOT_FOUND,
              path + " " + what + "; the position in it is " + position.offset());
      if (!maySkip(lost, "forgetting the file")) {
        return OperationFailed.future(lost);
      }
    }
    place = Place.GONE;
    return completedFuture(true);
  }

  private CompletableFuture<Boolean> check(FileReadSession opened) {
    long offset = position.offset();
    if (!position.isWithin(length, revisions)) {
      long unchanged = unchangedBytes();
      Failure cut =
          Failure.of(
              Failure.Kind.TRUNCATED,
              path
                  + " was read up to offset "
                  + offset
                  + ", but only its first "
                  + unchanged
                  + " bytes are still the same: it was truncated, or has lost its end in a restore"
                  + " or a failover",
              unchanged);
      if (!skipTo(unchanged, cut)) {
        return OperationFailed.future(cut);
      }
    }
    if (bound != Long.MAX_VALUE && length < bound) {
      Failure cut =
          Failure.of(
              Failure.Kind.TRUNCATED,
              path
                  + " was to be read up to offset "
                  + bound
                  + ", but was truncated to "
                  + length
                  + " bytes",
              length);
      if (!maySkip(cut, "ending there")) {
        return OperationFailed.future(cut);
      }
      bound = length;
    }
    long first = opened.firstOffset();
    if (first > length) {
      // The trim came after the measurement.
      return open().thenCompose(this::check);
    }
    if (position.offset() < first) {
      Failure trimmed =
          Failure.of(
              Failure.Kind.TRIMMED,
              "the bytes of "
                  + path
                  + " from offset "
                  + position.offset()
                  + " to "
                  + first
                  + " were trimmed before they were read",
              first);
      if (!skipTo(first, trimmed)) {
        return OperationFailed.future(trimmed);
      }
    }
    if (position.offset() >= limit()) {
      return onExamined();
    }
    reader = examined ? null : opened;
    return completedFuture(true);
  }

  /** Returns the offset at which the file first differs from what was read. */
  private long unchangedBytes() {
    return revisions.entries().stream()
        .filter(each -> each.number() > position.revision())
        .mapToLong(Revisions.Entry::start)
        .reduce(Math.min(length, position.offset()), Math::min);
  }

  private boolean skipTo(long offset, Failure lost) {
    examined = false;
    boolean skips = maySkip(lost, "continuing at offset " + offset);
    if (skips) {
      position = position.at(offset, revisions);
    }
    return skips;
  }

  private boolean maySkip(Failure lost, String how) {
    if (context.settings().skipLost()) {
      context.onSkip().accept(lost.message() + "; " + how);
    }
    return context.settings().skipLost();
  }

  private long limit() {
    return Math.min(length, bound);
  }

  /** Hands over the records in the buffer, or reads more bytes. The file must be readable. */
  CompletableFuture<Boolean> read(PollResult result) {
    while (index < buffer.length) {
      Frame frame =
          context
              .settings()
              .framing()
              .next(
                  buffer,
                  index,
                  position.offset() == 0,
                  finished && bufferEnd() == length,
                  context.settings().recordBytesMax());
      if (frame instanceof Frame.Complete record) {
        if (!deliver(record, result)) {
          return completedFuture(true);
        }
      } else if (frame instanceof Frame.Blank blank) {
        advanceTo(blank.end());
      } else if (frame instanceof Frame.Malformed malformed) {
        release();
        return OperationFailed.future(malformed(malformed.problem()));
      } else {
        break;
      }
    }
    if (bufferEnd() >= limit()) {
      return onExamined();
    }
    return (result.isFull() ? completedFuture(true) : readMore(result))
        .exceptionallyCompose(
            thrown -> {
              release();
              return Steps.recover(
                  CompletableFuture.failedFuture(thrown), OUTDATED, () -> remeasure(thrown));
            });
  }

  /** Measures again after a read has failed. The failure stands if the file has not changed. */
  private CompletableFuture<Boolean> remeasure(Throwable thrown) {
    Position before = position;
    Revisions earlier = revisions;
    return measure()
        .thenCompose(
            measured -> {
              if (isReadable() && position.equals(before) && revisions.equals(earlier)) {
                release();
                return CompletableFuture.failedFuture(thrown);
              }
              return completedFuture(true);
            });
  }

  private boolean deliver(Frame.Complete record, PollResult result) {
    if (!result.admit(record.end() - index)) {
      return false;
    }
    long offset = position.offset();
    advanceTo(record.end());
    if (result.keepsRecords()) {
      Slice value =
          Slice.copyOf(buffer, record.valueStart(), record.valueEnd() - record.valueStart());
      result.add(new Delivery(path, offset, value, position));
    }
    return true;
  }

  private void advanceTo(int newIndex) {
    position = position.at(position.offset() + newIndex - index, revisions);
    index = newIndex;
  }

  private long bufferEnd() {
    return position.offset() + buffer.length - index;
  }

  private Failure malformed(String problem) {
    return Failure.of(
        Failure.Kind.MALFORMED_RECORD,
        "the record at offset " + position.offset() + " of " + path + " " + problem,
        position.offset());
  }

  /** Lines that need not be counted are passed over by finding the end of the last one. */
  private CompletableFuture<Boolean> readMore(PollResult result) {
    long span = Math.min(limit() - position.offset(), result.uncountedBytesMax());
    if (context.settings().framing() != Framing.LINES || span <= LOOK_BACK_BYTES) {
      return extendBuffer();
    }
    return lineEndBefore(position.offset() + span)
        .thenCompose(
            end -> {
              if (end < 0 || !result.admit(end - position.offset())) {
                return extendBuffer();
              }
              buffer = NO_BYTES;
              index = 0;
              position = position.at(end, revisions);
              return completedFuture(true);
            });
  }

  /** The buffer at most doubles, so it stays below twice the largest record plus one read. */
  private CompletableFuture<Boolean> extendBuffer() {
    byte[] rest = Arrays.copyOfRange(buffer, index, buffer.length);
    int count = (int) Math.min(limit() - bufferEnd(), Math.max(READ_BYTES, rest.length));
    return readAfter(rest, bufferEnd(), count)
        .thenApply(
            bytes -> {
              buffer = bytes;
              index = 0;
              return true;
            });
  }

  private CompletableFuture<byte[]> readAfter(byte[] head, long offset, int count) {
    return Objects.requireNonNull(reader)
        .read(offset, count, length)
        .thenApply(slices -> joined(head, slices));
  }

  static byte[] joined(byte[] head, List<Slice> slices) {
    byte[] bytes = Arrays.copyOf(head, head.length + slices.stream().mapToInt(Slice::length).sum());
    int at = head.length;
    for (Slice each : slices) {
      each.copyTo(bytes, at);
      at += each.length();
    }
    return bytes;
  }

  /** Returns the offset after the last line feed shortly before an offset, or -1. */
  private CompletableFuture<Long> lineEndBefore(long end) {
    long from = Math.max(position.offset(), end - LOOK_BACK_BYTES);
    return readAfter(NO_BYTES, from, (int) (end - from))
        .thenApply(
            bytes -> {
              int last = bytes.length - 1;
              while (last >= 0 && bytes[last] != '\n') {
                last--;
              }
              return last < 0 ? -1 : from + last + 1;
            });
  }

  /** Notes that the measured bytes hold no further complete record. */
  private CompletableFuture<Boolean> onExamined() {
    boolean hasRead = isReadable();
    release();
    boolean departed = place == Place.LEFT || place == Place.DELETED;
    if (departed && position.offset() < length && bound >= length) {
      Failure torn =
          malformed(
              "is incomplete, and the file was "
                  + (place == Place.LEFT ? "moved away" : "deleted")
                  + "; the file ends at offset "
                  + length);
      if (!skipTo(length, torn)) {
        return OperationFailed.future(torn);
      }
    }
    examined = true;
    position = position.withComplete((finished || departed) && position.offset() == length);
    if (hasRead && bound >= length) {
      position = position.since(measuredMillis);
    }
    place = place == Place.LEFT && position.complete() ? Place.GONE : place;
    return completedFuture(true);
  }

  /** Drops the measurement's reader and bytes. */
  private void release() {
    reader = null;
    buffer = NO_BYTES;
    index = 0;
  }

  /** Moves the position to the first readable offset of a listed file. */
  void seekToStart(FileStatus status) {
    position = position.at(status.firstOffset(), status.revisions());
  }

  /** Moves the position past the last complete line, or else to the end of the file. */
  CompletableFuture<Boolean> seekToEnd() {
    return open()
        .thenCompose(
            opened -> {
              position = position.at(Math.min(length, opened.firstOffset()), revisions);
              if (finished
                  || position.offset() == length
                  || context.settings().framing() != Framing.LINES) {
                return completedFuture(length);
              }
              reader = opened;
              long fallback =
                  length - position.offset() <= LOOK_BACK_BYTES ? position.offset() : length;
              return lineEndBefore(length).thenApply(end -> end < 0 ? fallback : end);
            })
        .whenComplete((end, thrown) -> release())
        .thenApply(
            end -> {
              position = position.at(end, revisions).since(measuredMillis);
              examined = false;
              return true;
            });
  }

  /** Moves the position to an offset, which must be readable or the end of the file. */
  CompletableFuture<Boolean> seekTo(long offset) {
    return open()
        .thenCompose(
            opened -> {
              if (offset < opened.firstOffset() || offset > length) {
                return Steps.fail(
                    Failure.Kind.INVALID_ARGUMENT,
                    "an offset of "
                        + path
                        + " must be between "
                        + opened.firstOffset()
                        + " and "
                        + length
                        + "; got "
                        + offset);
              }
              release();
              examined = false;
              // The age of earlier bytes is not known, so they count as old.
              position =
                  position
                      .since(offset < position.offset() ? 0 : position.sinceMillis())
                      .at(offset, revisions);
              return completedFuture(true);
            });
  }
}
