package io.oncefs.client;

/**
 * Thrown when the client could not determine whether a record was written. Appending it again under
 * another sequence could duplicate it. A named writer can find out with {@link Appender#resolve}.
 * If the writer was fenced meanwhile, the cause is a {@link WriterFenced}.
 */
public final class OutcomeUnknown extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final String writer;
  private final long sequence;

  /** Creates the exception with a message and the record's writer and sequence. */
  public OutcomeUnknown(String message, String writer, long sequence) {
    super(message);
    this.writer = writer;
    this.sequence = sequence;
  }

  OutcomeUnknown(String message, String writer, long sequence, OnceFsException cause) {
    this(message, writer, sequence);
    initCause(cause);
  }

  /** Returns the writer's name, or the random id of an anonymous writer. */
  public String writer() {
    return writer;
  }

  /** Returns the record's sequence. */
  public long sequence() {
    return sequence;
  }
}
