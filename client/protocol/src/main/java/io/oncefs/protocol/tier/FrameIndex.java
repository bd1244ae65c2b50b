package io.oncefs.protocol.tier;

import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import java.util.List;

/**
 * The index of an image of format 2, which holds an image of format 1 in frames.
 *
 * @param innerBytes the size of the image of format 1
 * @param frameBytes how much of it each frame holds; the last may hold less
 * @param lengths the length of each frame before its encryption. A frame is compressed if this is
 *     less than what it holds.
 * @param wrappedKey the image's data key, encrypted with the named key; empty if there is none
 */
public record FrameIndex(
    long innerBytes,
    int frameBytes,
    List<Integer> lengths,
    ImageEncoding encoding,
    String wrappedKey) {
  public FrameIndex {
    lengths = List.copyOf(lengths);
    Checks.argument(
        frameBytes >= 1
            && frameBytes <= Limits.READ_BYTES_MAX
            && innerBytes >= 1
            && lengths.size() == (innerBytes - 1) / frameBytes + 1,
        "%s frames of %s bytes do not match an image of %s bytes",
        lengths.size(),
        frameBytes,
        innerBytes);
    for (int frame = 0; frame < lengths.size(); frame++) {
      int held = bytesIn(innerBytes, frameBytes, frame);
      int length = lengths.get(frame);
      Checks.argument(
          length == held || (encoding.compressed() && length >= 1 && length < held),
          "frame %s has %s bytes, and holds %s",
          frame,
          length,
          held);
    }
  }

  /** Returns how many bytes of the inner image a frame holds. */
  public int bytesIn(int frame) {
    return bytesIn(innerBytes, frameBytes, frame);
  }

  private static int bytesIn(long innerBytes, int frameBytes, int frame) {
    return (int) Math.min(frameBytes, innerBytes - (long) frame * frameBytes);
  }
}
