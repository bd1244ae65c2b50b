package io.oncefs.ops.http;

import io.oncefs.protocol.CallContext;
import java.util.Map;

/** Who may use a route of a server that requires TLS. A route that is not listed is for admins. */
public enum RouteAccess {
  /** Anybody who connects with TLS: probes, and the page that holds no data by itself. */
  PUBLIC,
  /** Any identity of the cluster. */
  AUTHENTICATED,
  /** Administrators, and masters, which collect the status of other servers. */
  STATUS,
  /** Administrators only. */
  ADMIN;

  private static final Map<String, RouteAccess> BY_PATH =
      Map.of(
          Route.HOME.path(), PUBLIC,
          Route.LIVE.path(), PUBLIC,
          Route.READY.path(), PUBLIC,
          Route.IS_LEADER.path(), PUBLIC,
          Route.METRICS.path(), AUTHENTICATED,
          Route.VERSION.path(), AUTHENTICATED,
          Route.FILES.path(), AUTHENTICATED,
          Route.RAFT_STATUS.path(), STATUS,
          Route.DISKS.path(), STATUS);

  public static RouteAccess of(String path) {
    return BY_PATH.getOrDefault(path, ADMIN);
  }

  boolean admits(CallContext caller) {
    return this == PUBLIC
        || this == AUTHENTICATED
        || caller.roles().contains(CallContext.Role.ADMIN)
        || (this == STATUS && caller.roles().contains(CallContext.Role.MASTER));
  }
}
