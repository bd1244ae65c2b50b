package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.Copy;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.CopyPlan;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Says which servers make the copies that chunks are in need of, for one step of the repair. */
final class CopyPlanner {
  private static final int PLANS_MAX = 64;

  /** A replica on a failed or draining disk may be replaced on the same chunkserver; these not. */
  private static final Set<ServerState> STAYING =
      Set.of(ServerState.GOOD, ServerState.UNHEARD, ServerState.RESTING);

  private final RepairRound.View view;
  private final int arrivingMax;

  /** With what was planned for them in this step. */
  private final Map<StoreId, Target> targets = new LinkedHashMap<>();

  /** The targets of each chunkserver. */
  private final Map<String, List<StoreId>> disks = new HashMap<>();

  private final List<CopyPlan> plans = new ArrayList<>();

  /**
   * Nothing is planned yet.
   *
   * @param arrivingMax copies one server makes at a time
   */
  CopyPlanner(RepairRound.View view, int arrivingMax) {
    this.view = view;
    this.arrivingMax = arrivingMax;
    targets.putAll(view.targets());
    for (StoreId each : targets.keySet()) {
      disks.computeIfAbsent(view.chunkserver(each), key -> new ArrayList<>()).add(each);
    }
  }

  List<CopyPlan> plans() {
    return List.copyOf(plans);
  }

  /** Whether nothing more can be planned in this step. */
  boolean isFull() {
    return plans.size() >= PLANS_MAX
        || targets.values().stream()
            .allMatch(each -> each.arriving() >= arrivingMax || !each.hasRoom(0));
  }

  /**
   * Plans the copies of one chunk, as far as there are servers that can take them; false if one of
   * these cannot just now.
   */
  boolean plan(ChunkId chunk) {
    ChunkIndex index = new ChunkIndex(view.rows());
    ChunkRow row = index.row(chunk);
    FileRow file = row == null ? null : index.owner(row);
    ChunkRow.Decision decision = row == null ? null : row.decision();
    if (row == null
        || file == null
        || decision == null
        || !(view.need(row, file) instanceof ReplicaNeed.Copies copies)) {
      return true;
    }
    Set<StoreId> taken = new HashSet<>();
    Set<String> racks = new HashSet<>();
    for (Replica each : row.replicas()) {
      taken.add(each.store());
      if (STAYING.contains(view.state(each.store()))) {
        taken.addAll(siblings(each.store()));
      }
      if (view.state(each.store()) == ServerState.GOOD) {
        racks.add(view.rack(each.store()));
      }
    }
    Target best = target(taken, racks, decision);
    if (best == null || best.arriving() >= arrivingMax) {
      // Most chunks end here while there are many: to ask each server about each would take long.
      return best == null;
    }
    for (int i = 0; i < copies.missing(); i++) {
      Target target = able(chunk, taken, racks, decision);
      ServerRow server = target == null ? null : view.registered().get(target.store());
      if (target == null || server == null) {
        return target(taken, racks, decision) == null;
      }
      if (target.arriving() >= arrivingMax) {
        return false;
      }
      plans.add(new CopyPlan(chunk, new Candidate(target.store(), server.generation())));
      taken.addAll(siblings(target.store()));
      racks.add(target.rack());
      targets.put(target.store(), target.withArriving());
    }
    return true;
  }

  /** The targets on the chunkserver of this store, which may include the store itself. */
  private List<StoreId> siblings(StoreId store) {
    return disks.getOrDefault(view.chunkserver(store), List.of());
  }

  private @Nullable Target target(
      Set<StoreId> taken, Set<String> racks, ChunkRow.Decision decision) {
    return RepairPolicy.target(
        List.copyOf(targets.values()), taken, racks, decision.at().length(), arrivingMax);
  }

  /**
   * The best of those that did not fail to copy it lately, and have nothing of it yet to drop. That
   * takes a read, so it is looked up only for one that would get the order.
   */
  private @Nullable Target able(
      ChunkId chunk, Set<StoreId> taken, Set<String> racks, ChunkRow.Decision decision) {
    Set<StoreId> out = new HashSet<>(taken);
    targets.keySet().stream().filter(each -> !view.mayTake(each, chunk)).forEach(out::add);
    Target target = target(out, racks, decision);
    while (target != null && target.arriving() < arrivingMax && isToDrop(target.store(), chunk)) {
      out.add(target.store());
      target = target(out, racks, decision);
    }
    return target;
  }

  private boolean isToDrop(StoreId store, ChunkId chunk) {
    return view.rows().rows(ChunkTables.GARBAGE).get(new Copy(store, chunk.value())) != null;
  }
}
