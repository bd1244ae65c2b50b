package io.oncefs.client.session.common;

/** Tracks the recent average size of this client's appends. Used on the event loop. */
public final class AppendSizeEstimator {
  /**
   * Larger appends gain nothing from sharing servers with others, because their bytes dominate the
   * cost.
   */
  private static final long SMALL_BYTES_MAX = 64 << 10;

  /** The approximate number of recent appends in the moving average. */
  private static final double WINDOW = 16;

  private static final double NONE_YET = -1;

  private double mean = NONE_YET;

  public void add(long bytes) {
    mean = mean == NONE_YET ? bytes : mean + (bytes - mean) / WINDOW;
  }

  /** Whether recent appends were small. True before the first one. */
  public boolean isSmall() {
    return mean <= SMALL_BYTES_MAX;
  }
}
