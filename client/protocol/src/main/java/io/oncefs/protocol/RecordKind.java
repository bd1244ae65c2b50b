package io.oncefs.protocol;

/** What a replicated record does. All but {@link #APPEND} are zero bytes long. */
public enum RecordKind {
  /** Appends bytes to the file. */
  APPEND(1),
  /**
   * Records an append whose precondition failed. Its sequence is used up, and every retry gets the
   * same outcome.
   */
  REFUSED(2),
  /** Opens a named writer, and raises its epoch. */
  OPEN_WRITER(3),
  /** Closes an anonymous writer, which is forgotten later. */
  CLOSE_WRITER(4),
  /** Removes an anonymous writer's row from the table. */
  EVICT_WRITER(5),
  /** Removes a named writer for an operator. Its row answers {@code WRITER_EXPIRED} forever. */
  EXPIRE_WRITER(6);

  private final int code;

  RecordKind(int code) {
    this.code = code;
  }

  /** Returns the number that digests and stored records use for this kind. It never changes. */
  public int code() {
    return code;
  }
}
