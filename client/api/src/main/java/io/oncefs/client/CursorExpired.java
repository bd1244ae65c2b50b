package io.oncefs.client;

/**
 * A change feed cannot be continued from a cursor, and events may have been missed. Watch the
 * directory again without a cursor, which lists it first.
 *
 * <p>A consumer throws it if its cursor was written for another file or place, for example after
 * the restore of a snapshot. {@link Consumers#adopt} lets it continue.
 */
public final class CursorExpired extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public CursorExpired(String message) {
    super(message);
  }
}
