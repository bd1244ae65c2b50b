package io.oncefs.master.model.row;

import io.oncefs.protocol.cluster.AdminState;

/**
 * Stores the admin state that an operator has set for a chunkserver.
 *
 * @param untilClusterTimeMillis when maintenance ends, in cluster time; 0 for the other states
 */
public record AdminStateRow(AdminState state, long untilClusterTimeMillis) {
  public static final AdminStateRow IN_SERVICE = new AdminStateRow(AdminState.IN_SERVICE, 0);

  /**
   * Returns the effective state at this cluster time, which is {@code IN_SERVICE} once maintenance
   * has expired.
   */
  public AdminState at(long clusterTimeMillis) {
    return state == AdminState.MAINTENANCE && clusterTimeMillis >= untilClusterTimeMillis
        ? AdminState.IN_SERVICE
        : state;
  }

  /** Returns the remaining duration of maintenance, or 0 if there is none. */
  public long remainingMillis(long clusterTimeMillis) {
    return state == AdminState.MAINTENANCE
        ? Math.max(0, untilClusterTimeMillis - clusterTimeMillis)
        : 0;
  }
}
