package io.oncefs.storage.rocksdb.format;

/**
 * Thrown when a row does not match its format. The caller that knows the chunk reports it as
 * damage.
 */
public final class CorruptRow extends Exception {
  private static final long serialVersionUID = 1L;

  public CorruptRow(String message) {
    super(message);
  }
}
