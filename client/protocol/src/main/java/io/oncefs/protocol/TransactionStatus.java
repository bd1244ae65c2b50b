package io.oncefs.protocol;

import io.oncefs.common.FileId;
import java.util.List;

/**
 * What the masters know about a transaction.
 *
 * @param id 0 for a committed sequence that is older than the last one of its name
 * @param name empty if it has none
 * @param createdMillis wall clock
 * @param deadlineMillis the earliest wall-clock time at which it expires if it is undecided
 */
public record TransactionStatus(
    long id,
    String name,
    long sequence,
    State state,
    long createdMillis,
    long deadlineMillis,
    List<Part> parts) {

  public TransactionStatus {
    parts = List.copyOf(parts);
  }

  /** {@code OPEN} may become any other state, and {@code PREPARED} any but {@code FENCED}. */
  public enum State {
    OPEN,
    PREPARED,
    COMMITTED,
    /** Aborted on request. */
    ABORTED,
    /** Aborted because another transaction took over its name. */
    FENCED,
    /** Aborted at its deadline. */
    EXPIRED;

    public boolean isDecided() {
      return this != OPEN && this != PREPARED;
    }
  }

  /**
   * What a transaction appends to one file.
   *
   * @param path the target's path at the time of the answer; empty if it was deleted
   * @param staged the hidden file that holds the bytes until the decision. A small transaction has
   *     none, and gives its own id.
   * @param truncations how often the target had been truncated when the part was added
   * @param offset where the bytes are in the target; -1 until the commit, and for an empty part
   * @param length 0 until the transaction is prepared or committed
   */
  public record Part(
      FileId target, String path, FileId staged, long truncations, long offset, long length) {

    /** Returns a part of which only this is known: it has appended some bytes to the file. */
    public static Part outline(FileId target) {
      return new Part(target, "", target, 0, -1, 0);
    }

    public boolean isOutline() {
      return staged.equals(target);
    }

    /** Whether a prepared or committed transaction has bytes for the file. */
    public boolean hasBytes() {
      return length > 0 || isOutline();
    }

    public Part at(String newPath) {
      return new Part(target, newPath, staged, truncations, offset, length);
    }

    public Part placed(long newOffset, long newLength) {
      return new Part(target, path, staged, truncations, newOffset, newLength);
    }
  }

  public TransactionStatus with(State newState, List<Part> newParts) {
    return new TransactionStatus(
        id, name, sequence, newState, createdMillis, deadlineMillis, newParts);
  }

  public TransactionStatus until(long newDeadlineMillis) {
    return new TransactionStatus(
        id, name, sequence, state, createdMillis, newDeadlineMillis, parts);
  }
}
