package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.ServerRow;
import java.util.Map;

/**
 * Detects whether an admin state may have changed since a repair round began, even briefly between
 * two checks. The tables count admin state changes and chunkserver starts in one counter, and each
 * start also leaves a new generation. So no admin state has changed as long as the new generations
 * account for all counted changes.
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
