package io.oncefs.ops.gateway.stream;

import java.util.Arrays;

/** The bytes of one response or event, and where the reader goes on. */
public final class Piece {
  /** The most bytes in a piece, unless one JSON message is longer. */
  static final int BYTES_MAX = 1 << 20;

  final OffsetSpace offsets;
  public final StreamOffset start;
  public final StreamOffset next;
  public final byte[] bytes;

  /** Whether the stream has nothing further to send now. */
  public final boolean upToDate;

  /** Whether it never will. */
  public final boolean closed;

  /** Up to where the bytes were examined. It is beyond {@link #next} if a message is incomplete. */
  public final long examined;

  /**
   * Takes the complete messages from bytes that were read.
   *
   * @param length the committed length of the file
   */
  Piece(
      OffsetSpace offsets,
      long position,
      byte[] read,
      Framing framing,
      long length,
      boolean finished) {
    this.offsets = offsets;
    this.start = offsets.at(position);
    this.upToDate = start.position() + read.length == length;
    this.closed = upToDate && finished;
    int complete = closed ? read.length : framing.completeLength(read);
    this.bytes = complete == read.length ? read : Arrays.copyOf(read, complete);
    this.next = offsets.at(position + complete);
    this.examined = upToDate ? length : next.position();
  }

  private Piece(Piece sent) {
    this.offsets = sent.offsets;
    this.start = sent.next;
    this.next = sent.next;
    this.bytes = new byte[0];
    this.upToDate = sent.upToDate;
    this.closed = sent.closed;
    this.examined = sent.examined;
  }

  /** Returns what a reader must remember once it has sent this piece. */
  public Piece withoutBytes() {
    return new Piece(this);
  }

  /** Whether its first message needs a longer read. */
  boolean isTooShort() {
    return bytes.length == 0 && !upToDate;
  }
}
