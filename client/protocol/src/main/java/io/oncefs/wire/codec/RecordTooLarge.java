package io.oncefs.wire.codec;

/** A record is larger than records may be, which its sender hears as such. */
final class RecordTooLarge extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final long limit;

  RecordTooLarge(String message, long limit) {
    super(message);
    this.limit = limit;
  }

  /** In bytes. */
  long limit() {
    return limit;
  }
}
