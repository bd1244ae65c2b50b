package io.oncefs.client;

/**
 * The writer is past this sequence, so nothing was appended. Its original result is no longer
 * known, because the part of the file that would hold its record was trimmed.
 */
public final class RecordTrimmed extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  public RecordTrimmed(String message, long sequence) {
    super(message);
    this.sequence = sequence;
  }

  /** Returns the sequence of the append. */
  public long sequence() {
    return sequence;
  }
}
