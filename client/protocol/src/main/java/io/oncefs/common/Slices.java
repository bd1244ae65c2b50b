package io.oncefs.common;

import java.util.List;

/** Joins slices. */
public final class Slices {
  private Slices() {}

  /** Returns the bytes of all pieces in order. They are copied only if several pieces have any. */
  public static Slice join(List<Slice> pieces) {
    int length = pieces.stream().mapToInt(Slice::length).sum();
    for (Slice each : pieces) {
      if (each.length() == length) {
        return each;
      }
    }
    byte[] joined = new byte[length];
    int offset = 0;
    for (Slice each : pieces) {
      each.copyTo(joined, offset);
      offset += each.length();
    }
    return Slice.of(joined);
  }
}
