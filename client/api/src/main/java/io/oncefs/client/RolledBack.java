package io.oncefs.client;

/**
 * Thrown when the masters were restored to an earlier state in which the file is shorter than this
 * reader has seen it. The same offsets may now hold different bytes, so the reader cannot continue.
 * Open the file again.
 *
 * <p>It is also thrown when a named transaction would follow one that a restore or a failover has
 * taken back. Rewind the producer to {@link Transactions#lastSequence}.
 */
public final class RolledBack extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public RolledBack(String message) {
    super(message);
  }
}
