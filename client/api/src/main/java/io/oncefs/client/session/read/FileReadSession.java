package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.Checks;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileLayout.Truncations;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads one file. Thread-safe. Its futures complete on the event loop or a network thread, so
 * callbacks must not block.
 */
public final class FileReadSession {
  /**
   * Bytes asked of a replica at once. Below half of the smallest region of Java's default
   * collector: larger arrays are a trouble of their own to it.
   */
  public static final int PIECE_BYTES = 496 << 10;

  private final ClientContext context;
  private final ReadContext source;
  private final RestoreCheck restores;
  private final ReadSizeEstimator speed;

  /** The greatest length that was told; for the loop. */
  private long told;

  /** The number of truncations that the reported lengths refer to. Only the loop changes it. */
  private volatile long truncations;

  public FileReadSession(ReadContext source) {
    this(source, ChunkLocationCache.ANY_TRUNCATIONS);
  }

  private FileReadSession(ReadContext source, long truncations) {
    this.truncations = truncations;
    this.context = source.context();
    this.source = source;
    this.restores = new RestoreCheck(context, source.chunks());
    this.speed =
        new ReadSizeEstimator(context.host().clock(), context.settings().readAttemptNanos());
  }

  /** Returns a reader that knows no length yet, for lengths that refer to this many truncations. */
  FileReadSession afresh(long seenTruncations) {
    return new FileReadSession(source, seenTruncations);
  }

  /**
   * Returns a session that follows the file from an offset within the lengths that this reader has
   * reported.
   */
  public TailSession follow(long from, long readAheadBytes) {
    return new TailSession(context, source.chunks(), afresh(truncations), from, readAheadBytes);
  }

  long truncations() {
    return truncations;
  }

  /** Returns the first readable offset, as of the last {@link #length} or later. */
  public long firstOffset() {
    return source.chunks().firstOffset();
  }

  public FileId file() {
    return source.chunks().file();
  }

  /** Room for pieces that nobody waits for yet, of all readers of this client. */
  Semaphore piecesAhead() {
    return context.piecesAhead();
  }

  /** So many bytes of this reader would come well in time, if asked for together. */
  int bytesInTime() {
    return speed.bytesInTime();
  }

  /**
   * The file's committed length at some instant between this call and the future's completion.
   * Fails if masters were restored to less of the file than was told before, or if it was truncated
   * to less.
   */
  public CompletableFuture<Long> length() {
    return context.onLoop(this::measure);
  }

  private CompletableFuture<Long> measure() {
    long before = told;
    long seenBefore = truncations;
    return FileLengthLookup.measure(context, source.chunks(), context.deadline())
        .thenCompose(
            measured -> {
              Truncations known = measured.layout().truncations();
              if (truncations != seenBefore && known.count() < truncations) {
                // A later lookup has overtaken this one.
                return measure();
              }
              Failure cut = source.chunks().cutBelow(known, truncations, told);
              if (cut != null) {
                return OperationFailed.future(cut);
              }
              truncations = known.count();
              return confirmed(measured.length(), before);
            });
  }

  private CompletableFuture<Long> confirmed(long length, long before) {
    if (length < before) {
      return OperationFailed.future(restores.lost(before));
    }
    if (restores.isDue()) {
      return restores.check(before).thenCompose(same -> confirmed(length, before));
    }
    told = Math.max(told, length);
    return CompletableFuture.completedFuture(length);
  }

  /**
   * All of these bytes, in runs that follow one another. Fails once it is heard that masters were
   * restored to less of the file than the proven length.
   *
   * @param provenLength a length of the file that {@link #length} or an acknowledgement told
   */
  public CompletableFuture<List<Slice>> read(long offset, int count, long provenLength) {
    Checks.argument(
        offset >= 0 && count >= 1 && offset + count <= provenLength,
        "%s bytes at %s are not within %s",
        count,
        offset,
        provenLength);
    return begun(
        all -> {
          if (count <= ReadSizeEstimator.FIRST_BYTES) {
            readOn(offset, count, provenLength, List.of(), all);
          } else {
            readInSteps(offset, count, provenLength, List.of(), all);
          }
        });
  }

  /** The same for at most {@link #PIECE_BYTES}, in one question. */
  CompletableFuture<List<Slice>> piece(long offset, int count, long provenLength) {
    return speed.timed(
        count, () -> begun(all -> readOn(offset, count, provenLength, List.of(), all)));
  }

  /** What a read ends in; it is not begun if the client is closed. */
  private CompletableFuture<List<Slice>> begun(Consumer<CompletableFuture<List<Slice>>> read) {
    CompletableFuture<List<Slice>> all = new CompletableFuture<>();
    context.work().add(all);
    if (!all.isDone()) {
      read.accept(all);
    }
    return all;
  }

  /** As much at once as comes in time. */
  private void readInSteps(
      long offset,
      int count,
      long provenLength,
      List<Slice> before,
      CompletableFuture<List<Slice>> all) {
    int step = Math.min(count, speed.bytesInTime());
    context.when(
        inPieces(offset, step, provenLength),
        runs -> {
          if (step == count) {
            all.complete(joined(before, runs));
          } else {
            readInSteps(offset + step, count - step, provenLength, joined(before, runs), all);
          }
        },
        failure -> context.fail(all, failure));
  }

  /** All pieces are asked for at once. */
  private CompletableFuture<List<Slice>> inPieces(long offset, int count, long provenLength) {
    List<CompletableFuture<List<Slice>>> pieces = new ArrayList<>();
    for (int done = 0; done < count; done += PIECE_BYTES) {
      pieces.add(piece(offset + done, Math.min(PIECE_BYTES, count - done), provenLength));
    }
    return CompletableFuture.allOf(pieces.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            ready -> pieces.stream().map(CompletableFuture::join).flatMap(List::stream).toList());
  }

  /** Until all of it is there: one replica serves no more than its chunk has. */
  private void readOn(
      long offset,
      int count,
      long provenLength,
      List<Slice> before,
      CompletableFuture<List<Slice>> all) {
    Failure refused = source.chunks().refusal(truncations, offset, offset + count);
    if (refused != null) {
      context.fail(all, refused);
      return;
    }
    if (restores.isDue()) {
      context.when(
          restores.check(provenLength),
          same -> readOn(offset, count, provenLength, before, all),
          failure -> context.fail(all, failure));
      return;
    }
    context.when(
        ReplicaRead.read(source, offset, count, provenLength, truncations),
        run -> {
          // The bytes may come from a chunk that was appended after a truncation.
          if (restores.isDue()
              || source
                      .chunks()
                      .cutBelow(source.chunks().truncations(), truncations, offset + count)
                  != null) {
            readOn(offset, count, provenLength, before, all);
            return;
          }
          List<Slice> runs = joined(before, List.of(run));
          if (run.length() == count) {
            all.complete(runs);
          } else {
            readOn(offset + run.length(), count - run.length(), provenLength, runs, all);
          }
        },
        failure -> {
          if (failure.kind() == Failure.Kind.STALE) {
            readOn(offset, count, provenLength, before, all);
          } else {
            context.fail(all, failure);
          }
        });
  }

  private static List<Slice> joined(List<Slice> before, List<Slice> more) {
    return before.isEmpty() ? more : Stream.concat(before.stream(), more.stream()).toList();
  }
}
