package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.CopyPlan;
import io.oncefs.master.model.ServerRow;
import java.util.ArrayList;
import java.util.List;

/** Plans the balancer's moves during one repair step. */
final class MovePlanner {
  private final RepairRound.View view;
  private final List<CopyPlan> plans = new ArrayList<>();

  MovePlanner(RepairRound.View view) {
    this.view = view;
  }

  List<CopyPlan> plans() {
    return List.copyOf(plans);
  }

  /**
   * Plans to move one replica of a healthy chunk, if that improves the balance.
   *
   * @param bytes the chunk's length
   * @param goal its replication factor
   */
  void plan(ChunkRow row, long bytes, int goal) {
    BalancePolicy balance = view.balance();
    if (balance == null) {
      return;
    }
    BalancePolicy.Move move = balance.move(row, goal, view);
    ServerRow server = move == null ? null : view.registered().get(move.to());
    ChunkId chunk = row.id();
    if (move != null
        && server != null
        && view.rows().rows(ChunkTables.GARBAGE).get(new ReplicaKey(move.to(), chunk.value()))
            == null) {
      plans.add(new CopyPlan(chunk, new Candidate(move.to(), server.generation())));
      balance.ordered(move);
      view.pendingCopies().addOutgoing(move.from(), chunk, bytes);
      view.pendingCopies().addIncoming(move.to(), chunk, bytes);
    }
  }
}
