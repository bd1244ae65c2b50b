package io.oncefs.master.core;

import io.oncefs.master.core.namespace.PausedRetentions;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.protocol.cluster.FeatureLevel;

/** Decides how far the tables must be raised before they are served. */
public final class LevelFloor {
  private LevelFloor() {}

  public static boolean isReached(RowSource rows) {
    return Counters.level(rows).includes(FeatureLevel.FLOOR);
  }

  /**
   * Returns the lowest level at which the tables may be served. A master below level 12 would
   * ignore a paused retention, so tables that need a pause skip the floor.
   */
  public static FeatureLevel target(RowSource rows) {
    return PausedRetentions.hidden(rows).isEmpty() ? FeatureLevel.FLOOR : FeatureLevel.V12;
  }

  /** Whether the cluster has never had a level, a file or a chunkserver. */
  public static boolean isNew(RowSource rows) {
    return Counters.level(rows) == FeatureLevel.V1
        && Counters.isUnused(rows, Counter.NEXT_FILE)
        && new Registry(rows).all().isEmpty();
  }
}
