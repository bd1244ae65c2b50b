package io.oncefs.client.session.read;

import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Reads a file sequentially, with several pieces in flight across chunks. Over a slow link it uses
 * fewer and smaller pieces, so that none times out. It starts with a single small piece, in case
 * the reader wants no more. All readers of a client share one budget, and a reader that gets none
 * of it fetches one piece at a time. One thread reads, and any thread may end it.
 *
 * <p>A bucket takes long to answer, so the ranges of cold chunks are announced to their servers
 * even earlier. That distance follows what the reader has taken in the last second or two, so that
 * no server keeps a range for long.
 */
public final class ReadAhead {
  private static final long PREFETCH_DISTANCE_MAX = 4L * Limits.PREFETCH_BYTES_MAX;

  private static final long PERIOD_NANOS = 1_000_000_000L;

  private final FileReadSession file;

  private final long end;
  private final int windowMax;
  private final Deque<CompletableFuture<List<Slice>>> inFlight = new ArrayDeque<>();
  private long requestedTo;
  private long prefetchedTo;
  private long periodStartNanos;

  /** About how many bytes the reader has taken in the current period, and in the one before it. */
  private long taken;

  private long takenBefore;
  private int pieceBytes = ReadSizeEstimator.INITIAL_BYTES;

  /** How many pieces to keep in flight in addition to the one that the reader waits for. */
  private int window;

  private boolean ended;

  /**
   * @param end the offset at which to stop, which must be a proven length of the file
   * @param bytes the read-ahead limit, which is raised to at least one piece
   */
  public ReadAhead(FileReadSession file, long from, long end, long bytes) {
    Checks.argument(from >= 0 && from <= end, "%s is not within %s", from, end);
    this.file = file;
    this.periodStartNanos = file.now();

    this.end = end;
    this.windowMax = (int) Math.max(1, bytes / FileReadSession.PIECE_BYTES);
    this.requestedTo = from;
  }

  /** Creates a budget of this many bytes for all readers, counted in pieces. */
  public static Semaphore newBudget(long bytes) {
    return new Semaphore((int) Math.min(Integer.MAX_VALUE, bytes / FileReadSession.PIECE_BYTES));
  }

  /** Whether {@link #next} has returned all pieces. */
  public boolean isAtEnd() {
    return inFlight.isEmpty() && requestedTo == end;
  }

  /** Returns the next piece, and widens the read-ahead window. It must not be called at the end. */
  public synchronized CompletableFuture<List<Slice>> next() {
    Checks.argument(!isAtEnd(), "read past the end");
    CompletableFuture<List<Slice>> piece = inFlight.poll();
    if (piece == null) {
      piece = requestPiece();
    } else if (!ended) {
      file.readAheadPermits().release();
    }
    fillWindow(Math.min(window, Math.max(1, file.bytesInTime() / FileReadSession.PIECE_BYTES)));
    window = Math.min(windowMax, Math.max(1, window * 2));
    if (!ended) {
      prefetch();
    }
    return piece;
  }

  private void prefetch() {
    long elapsed = file.now() - periodStartNanos;
    if (elapsed >= PERIOD_NANOS) {
      takenBefore = elapsed < 2 * PERIOD_NANOS ? taken : 0;
      taken = 0;
      periodStartNanos += elapsed;
    }
    taken += pieceBytes;
    long distance =
        Math.min(Math.min(PREFETCH_DISTANCE_MAX, file.bytesInTime()), 3 * (takenBefore + taken));
    prefetchedTo =
        file.prefetch(
            Math.max(prefetchedTo, requestedTo), Math.min(end, requestedTo + distance), end);
  }

  /** Stops reading ahead. The pieces in flight release their permits when they arrive. */
  public synchronized void end() {
    if (!ended) {
      ended = true;
      for (CompletableFuture<List<Slice>> each : inFlight) {
        CompletableFuture<List<Slice>> unused =
            each.whenComplete((slices, failed) -> file.readAheadPermits().release());
      }
    }
  }

  private void fillWindow(int limit) {
    while (!ended
        && inFlight.size() < limit
        && requestedTo < end
        && file.readAheadPermits().tryAcquire()) {
      inFlight.add(requestPiece());
    }
  }

  private CompletableFuture<List<Slice>> requestPiece() {
    long from = requestedTo;
    int count = (int) Math.min(Math.min(pieceBytes, file.bytesInTime()), end - from);
    requestedTo += count;
    pieceBytes = Math.min(FileReadSession.PIECE_BYTES, pieceBytes * 2);
    return file.readPiece(from, count, end);
  }
}
