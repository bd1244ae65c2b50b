package io.oncefs.storage.rocksdb.format;

/** A row does not hold what its format says; whoever knows the chunk reports it as damage. */
public final class CorruptRow extends Exception {
  private static final long serialVersionUID = 1L;

  public CorruptRow(String message) {
    super(message);
  }
}
