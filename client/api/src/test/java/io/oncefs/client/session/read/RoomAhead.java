package io.oncefs.client.session.read;

/** For tests of those who read through this package. */
public final class RoomAhead {
  private RoomAhead() {}

  /** What all readers of this client may still ask for ahead. */
  public static int pieces(FileReadSession file) {
    return file.piecesAhead().availablePermits();
  }
}
