package io.oncefs.client;

/**
 * The next bytes of a file are not a record of the chosen format: the record is larger than the
 * limit, or it is incomplete although the file cannot grow. It is also thrown for a compressed or
 * UTF-16 file. The message names the file.
 */
public final class MalformedRecord extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long offset;

  /** Creates the exception for the record at an offset. */
  public MalformedRecord(String message, long offset) {
    super(message);
    this.offset = offset;
  }

  /** Returns the offset at which the record begins. */
  public long offset() {
    return offset;
  }
}
