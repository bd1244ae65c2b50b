package io.oncefs.chunk.store.memory;

/**
 * Injects a fault into the next commit on a {@link MemoryDisk}. A fault occurs once, and setting
 * another replaces it.
 */
public final class CommitFaults {
  /** How a commit ends. */
  enum Outcome {
    SUCCEEDS,
    FULL,
    FAILS_UNWRITTEN,
    FAILS_WRITTEN
  }

  private Outcome next = Outcome.SUCCEEDS;

  /** Makes the next commit find the disk full. */
  public synchronized void fullOnce() {
    next = Outcome.FULL;
  }

  /**
   * Makes the next commit throw {@link io.oncefs.chunk.store.StoreFailed}.
   *
   * @param written whether the unit is applied nevertheless
   */
  public synchronized void failOnce(boolean written) {
    next = written ? Outcome.FAILS_WRITTEN : Outcome.FAILS_UNWRITTEN;
  }

  synchronized Outcome take() {
    Outcome taken = next;
    next = Outcome.SUCCEEDS;
    return taken;
  }
}
