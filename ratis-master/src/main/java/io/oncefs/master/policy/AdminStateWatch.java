package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.ServerRow;
import java.util.Map;

/**
 * Whether a duty may have changed since a round began, if only for a moment between two looks. The
 * rows count changes of duties and starts of servers together; a start also leaves a new
 * generation. So no duty has changed while there are as many of these as changes.
 */
final class AdminStateWatch {
  private Map<StoreId, ServerRow> servers = Map.of();
  private long changes;
  private boolean changed;

  /** What was before this moment does not count. */
  void begin(RepairRound.View view) {
    look(view);
    changed = false;
  }

  void look(RepairRound.View view) {
    long now = Counters.read(view.rows(), Counter.SERVER_CHANGES);
    changed |= now - changes != view.registered().values().stream().filter(this::isNew).count();
    changes = now;
    servers = view.registered();
  }

  private boolean isNew(ServerRow server) {
    ServerRow before = servers.get(server.store());
    return before == null || !before.generation().equals(server.generation());
  }

  boolean mayHaveChanged() {
    return changed;
  }
}
