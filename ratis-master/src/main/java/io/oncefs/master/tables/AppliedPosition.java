package io.oncefs.master.tables;

/**
 * Identifies the last entry of the replicated log that the tables include.
 *
 * @param term the term of the leader that logged the entry; it never decreases as the index grows
 * @param index the index of the entry; -1 for {@link #NOTHING}
 */
public record AppliedPosition(long term, long index) {
  /** The position before the first entry. */
  public static final AppliedPosition NOTHING = new AppliedPosition(0, -1);

  public AppliedPosition {
    if (term < 0 || index < -1) {
      throw new IllegalArgumentException("no such log position: term " + term + ", index " + index);
    }
  }

  public boolean isBehind(AppliedPosition other) {
    return index < other.index && term <= other.term;
  }
}
