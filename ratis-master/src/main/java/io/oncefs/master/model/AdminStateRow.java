package io.oncefs.master.model;

import io.oncefs.protocol.AdminState;

/**
 * Stores the admin state that an operator has set for a chunkserver.
 *
 * @param untilLedMillis when maintenance ends, in cluster time; 0 for the other states
 */
public record AdminStateRow(AdminState duty, long untilLedMillis) {
  public static final AdminStateRow IN_SERVICE = new AdminStateRow(AdminState.IN_SERVICE, 0);

  /** What counts at this moment: a maintenance ends by itself. */
  public AdminState at(long ledMillis) {
    return duty == AdminState.MAINTENANCE && ledMillis >= untilLedMillis
        ? AdminState.IN_SERVICE
        : duty;
  }

  /** How long a maintenance lasts from this moment on; 0 if there is none. */
  public long leftMillis(long ledMillis) {
    return duty == AdminState.MAINTENANCE ? Math.max(0, untilLedMillis - ledMillis) : 0;
  }
}
