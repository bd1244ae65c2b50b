package io.oncefs.storage.rocksdb.extent;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** All extents of one chunk, in order of offset. It does not change once it is filled. */
public final class ChunkExtents {
  /** A chunk with more extents is not cached. */
  static final int COUNT_MAX = 4_096;

  private static final int WEIGHT = 128;

  private final List<Extent> extents = new ArrayList<>();
  private long[] starts = new long[16];
  private int weight = WEIGHT;
  private boolean complete = true;

  /**
   * Adds the next extent, and returns whether there is room for more.
   *
   * @param start its offset in the chunk, which is above all earlier ones
   */
  boolean add(long start, Extent extent) {
    if (extents.size() == COUNT_MAX) {
      markIncomplete();
      return false;
    }
    if (extents.size() == starts.length) {
      starts = Arrays.copyOf(starts, starts.length * 2);
    }
    starts[extents.size()] = start;
    extents.add(extent);
    weight += extent.weight();
    return true;
  }

  /** Discards all extents and marks the list as incomplete. */
  void markIncomplete() {
    extents.clear();
    starts = new long[0];
    weight = WEIGHT;
    complete = false;
  }

  /** Whether it holds all extents of the chunk. Otherwise it holds none. */
  boolean isComplete() {
    return complete;
  }

  /** Estimates the memory used, in bytes. */
  int weight() {
    return weight + starts.length * Long.BYTES;
  }

  int count() {
    return extents.size();
  }

  /** Returns the index of the last extent that starts at or before this offset, or -1. */
  int floor(long offset) {
    int found = Arrays.binarySearch(starts, 0, extents.size(), offset);
    return found >= 0 ? found : -found - 2;
  }

  long start(int index) {
    return starts[index];
  }

  Extent get(int index) {
    return extents.get(index);
  }
}
