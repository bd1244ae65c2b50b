package io.oncefs.client.session.common;

/** Tracks the recent average size of this client's appends. Used on the event loop. */
public final class AppendSizeEstimator {
  /** Larger ones cost what their bytes cost, whatever else is under way. */
  private static final long SMALL_BYTES_MAX = 64 << 10;

  /** How many of the last appends count, more or less. */
  private static final double APPENDS = 16;

  private static final double NONE_YET = -1;

  private double mean = NONE_YET;

  public void add(long bytes) {
    mean = mean == NONE_YET ? bytes : mean + (bytes - mean) / APPENDS;
  }

  /** Whether they are small, as they are until there was one. */
  public boolean isSmall() {
    return mean <= SMALL_BYTES_MAX;
  }
}
