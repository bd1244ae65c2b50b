package io.oncefs.client.session.read;

import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Reads a file from front to back with several pieces on their way at once, across chunks; over a
 * slow link with fewer and smaller ones, so that the last of them is not given up as late. Who
 * reads only the beginning gets a small piece, and no other is asked for. All of a client share the
 * room for what comes ahead: who finds none gets one piece after the other. For one thread; any may
 * end it.
 */
public final class ReadAhead {
  private final FileReadSession file;
  private final long end;
  private final int pieces;
  private final Deque<CompletableFuture<List<Slice>>> coming = new ArrayDeque<>();
  private long askedTo;
  private int pieceBytes = ReadSizeEstimator.FIRST_BYTES;

  /** How many are to be on their way besides the one that is waited for. */
  private int window;

  private boolean ended;

  /**
   * @param end where to stop; a proven length of the file
   * @param bytes at most so many are asked for ahead, at least one piece
   */
  public ReadAhead(FileReadSession file, long from, long end, long bytes) {
    Checks.argument(from >= 0 && from <= end, "%s is not within %s", from, end);
    this.file = file;
    this.end = end;
    this.pieces = (int) Math.max(1, bytes / FileReadSession.PIECE_BYTES);
    this.askedTo = from;
  }

  /** Room for so many bytes of all readers, counted in pieces. */
  public static Semaphore room(long bytes) {
    return new Semaphore((int) Math.min(Integer.MAX_VALUE, bytes / FileReadSession.PIECE_BYTES));
  }

  /** Whether {@link #next} has been given everything. */
  public boolean isAtEnd() {
    return coming.isEmpty() && askedTo == end;
  }

  /** The next piece; not at the end. Each time more is asked for ahead, until this is ended. */
  public synchronized CompletableFuture<List<Slice>> next() {
    Checks.argument(!isAtEnd(), "read past the end");
    CompletableFuture<List<Slice>> piece = coming.poll();
    if (piece == null) {
      piece = ask();
    } else if (!ended) {
      file.piecesAhead().release();
    }
    askAhead(Math.min(window, Math.max(1, file.bytesInTime() / FileReadSession.PIECE_BYTES)));
    window = Math.min(pieces, Math.max(1, window * 2));
    return piece;
  }

  /** To be called when no more is wanted: what is still to come gives its room back as it comes. */
  public synchronized void end() {
    if (!ended) {
      ended = true;
      for (CompletableFuture<List<Slice>> each : coming) {
        CompletableFuture<List<Slice>> unused =
            each.whenComplete((runs, failed) -> file.piecesAhead().release());
      }
    }
  }

  private void askAhead(int together) {
    while (!ended && coming.size() < together && askedTo < end && file.piecesAhead().tryAcquire()) {
      coming.add(ask());
    }
  }

  private CompletableFuture<List<Slice>> ask() {
    long from = askedTo;
    int count = (int) Math.min(Math.min(pieceBytes, file.bytesInTime()), end - from);
    askedTo += count;
    pieceBytes = Math.min(FileReadSession.PIECE_BYTES, pieceBytes * 2);
    return file.piece(from, count, end);
  }
}
