package io.oncefs.ops.bench;

import io.oncefs.ops.bench.measure.Latencies;
import java.util.Arrays;

/**
 * Separates the appends that waited for a chunk rollover from the others. Those that waited are the
 * first appends in each new chunk, up to the number that may be outstanding.
 */
final class ChunkEnds {
  private long[] offsets = new long[1 << 12];
  private long[] nanos = new long[1 << 12];
  private int count;

  /** Records an append. Thread-safe. */
  synchronized void add(long offset, long latencyNanos) {
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * count);
      nanos = Arrays.copyOf(nanos, 2 * count);
    }
    offsets[count] = offset;
    nanos[count] = latencyNanos;
    count++;
  }

  synchronized void reset() {
    count = 0;
  }

  /** The latencies of the appends at a rollover, and of all others. */
  record Split(Latencies atEnds, Latencies elsewhere) {}

  /**
   * Splits the recorded appends.
   *
   * @param starts the start offsets of all chunks, ascending; the first is not a rollover
   * @param withinBytes an append counts as at a rollover if it lies within this distance of a
   *     chunk's start
   */
  synchronized Split split(long[] starts, long withinBytes) {
    Split split = new Split(new Latencies(), new Latencies());
    for (int i = 0; i < count; i++) {
      int at = Arrays.binarySearch(starts, offsets[i]);
      int chunk = at >= 0 ? at : -at - 2;
      boolean atRollover = chunk > 0 && offsets[i] - starts[chunk] < withinBytes;
      (atRollover ? split.atEnds : split.elsewhere).add(nanos[i]);
    }
    return split;
  }
}
