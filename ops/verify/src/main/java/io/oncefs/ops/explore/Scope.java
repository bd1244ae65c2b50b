package io.oncefs.ops.explore;

/**
 * How much happens in an exploration.
 *
 * @param appends of one named writer, under way at once when the exploration begins
 * @param coordinators masters that seal the chunk at the same time
 * @param crashes how often one server, any of them, ends at any moment, loses what was not stored,
 *     and starts again
 * @param retry whether the writer asks again in the next chunk
 * @param beginning how far the chunk is when it begins
 * @param overtaking whether an append may arrive before the one it follows
 */
public record Scope(
    int appends,
    int coordinators,
    int crashes,
    boolean retry,
    Beginning beginning,
    boolean overtaking) {
  static final int SERVERS = 3;

  /** How far the chunk is when an exploration begins. */
  public enum Beginning {
    /** It was just logged, and no server has it. */
    OPENING,
    /** It serves, and the writer is open. */
    SERVING,
    /**
     * The next LSN is left to the writer, which sends its appends to all replicas itself, one after
     * the other; its connection may break once. Another writer appends, too.
     */
    TURN
  }

  /** Of a chunk that serves already, and appends that arrive in order. */
  public Scope(int appends, int coordinators, int crashes, boolean retry) {
    this(appends, coordinators, crashes, retry, Beginning.SERVING, false);
  }

  boolean begins(Beginning how) {
    return beginning == how;
  }

  /** How many appends the writer has made before: two, for the next LSN to be left to it. */
  long appendsBefore() {
    return begins(Beginning.TURN) ? 2 : 0;
  }

  @Override
  public String toString() {
    return SERVERS
        + " replicas, "
        + appends
        + " appends under way, "
        + coordinators
        + " coordinators, "
        + crashes
        + (crashes == 1 ? " crash, " : " crashes of one server, ")
        + (retry ? "a retry in the next chunk" : "no retry")
        + (begins(Beginning.OPENING) ? ", from the opening of the chunk" : "")
        + (begins(Beginning.TURN) ? ", a writer that has the turn, another one" : "")
        + (overtaking ? ", appends that overtake" : "");
  }
}
