package io.oncefs.master.core.servers;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.row.AdminStateRow;
import io.oncefs.master.model.row.ServerRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds a decoded, point-in-time list of the registered chunkservers, except forgotten ones. */
public final class ServerList {
  private final List<ServerRow> servers;
  private final Map<StoreId, AdminStateRow> adminStates = new HashMap<>();

  public ServerList(Registry registry) {
    this.servers = registry.all();
    for (ServerRow each : servers) {
      adminStates.put(each.store(), registry.adminState(each.store()));
    }
  }

  /** Returns the chunkservers, sorted by store id. */
  public List<ServerRow> servers() {
    return servers;
  }

  /** Returns the admin state that an operator has set for a store. */
  public AdminStateRow adminState(StoreId store) {
    return adminStates.getOrDefault(store, AdminStateRow.IN_SERVICE);
  }
}
