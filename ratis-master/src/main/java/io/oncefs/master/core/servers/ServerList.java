package io.oncefs.master.core.servers;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.AdminStateRow;
import io.oncefs.master.model.ServerRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds a decoded, point-in-time list of the registered chunkservers, except forgotten ones. */
public final class ServerList {
  private final List<ServerRow> servers;
  private final Map<StoreId, AdminStateRow> duties = new HashMap<>();

  public ServerList(Registry registry) {
    this.servers = registry.all();
    for (ServerRow each : servers) {
      duties.put(each.store(), registry.duty(each.store()));
    }
  }

  /** In the order of their stores. */
  public List<ServerRow> servers() {
    return servers;
  }

  /** What an operator wants of one of them. */
  public AdminStateRow duty(StoreId store) {
    return duties.getOrDefault(store, AdminStateRow.IN_SERVICE);
  }
}
