package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.row.ServerRow;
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

  /** Starts watching, and ignores all earlier changes. */
  void begin(RepairRound.View view) {
    update(view);
    changed = false;
  }

  void update(RepairRound.View view) {
    long current = Counters.read(view.rows(), Counter.SERVER_CHANGES);
    changed |= current - changes != view.registered().values().stream().filter(this::isNew).count();
    changes = current;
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
