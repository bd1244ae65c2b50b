package io.oncefs.ops.cli.chunk;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.text.Counted;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the problems found in chunks, as rows to print and as a list of repairs. */
final class ChunkFindings {
  private final Grid grid = Grid.of("file", "chunk", "problem", "address", "detail");
  private final List<FaultyChunk> faulty = new ArrayList<>();
  private final List<CheckedChunk> lost = new ArrayList<>();
  private long sealed;
  private long open;
  private long replicas;

  /**
   * A chunk that has a problem.
   *
   * @param misplaced whether it does not begin where the previous one ends, which cannot be
   *     repaired
   * @param replication the number of replicas that it should have
   * @param bad the stores whose replicas must be replaced
   */
  record FaultyChunk(ChunkId chunk, boolean misplaced, int replication, Set<StoreId> bad) {}

  /** Records the problems of a chunk, and returns the stores whose replicas must be replaced. */
  Set<StoreId> add(CheckedChunk checked) {
    ChunkId id = checked.chunk().description().chunk();
    long start = checked.chunk().start();
    boolean misplaced = checked.gap() != 0;
    if (misplaced) {
      row(checked, "GAP", "", "starts at " + start + ", not " + (start - checked.gap()));
    }
    if (checked.chunk().isOpen()) {
      open++;
    } else {
      if (!checked.repeated()) {
        sealed++;
        replicas += checked.replicas().size();
      }
      addReplicaProblems(checked);
    }
    Set<StoreId> bad =
        checked.replicas().stream()
            .filter(each -> each.finding().isBad())
            .map(each -> each.replica().store())
            .collect(Collectors.toSet());
    if (!checked.replicas().isEmpty()
        && checked.replicas().stream().allMatch(each -> each.finding().isBad())) {
      lost.add(checked);
    }
    if (misplaced || !checked.isHealthy()) {
      faulty.add(new FaultyChunk(id, misplaced, checked.replication(), bad));
    }
    return bad;
  }

  private void addReplicaProblems(CheckedChunk checked) {
    for (ReplicaCheck each : checked.replicas()) {
      if (!each.isIntact()) {
        row(checked, each.finding().name(), each.replica().address(), each.detail());
      }
    }
    long intact = checked.intactReplicas();
    if (intact < checked.replication() && checked.chunk().tier().isEmpty()) {
      row(
          checked,
          "UNDER_GOAL",
          "",
          Counted.of(intact, "intact replica") + " of " + checked.replication());
    }
  }

  private void row(CheckedChunk checked, String problem, String address, String detail) {
    long chunk = checked.chunk().description().chunk().value();
    grid.row(checked.file().path(), chunk, problem, address, detail);
  }

  Grid grid() {
    return grid;
  }

  /** Returns the mutable list of remaining faults. The caller removes those that are repaired. */
  List<FaultyChunk> faulty() {
    return faulty;
  }

  /** Returns the extents whose chunks have only bad replicas. */
  List<CheckedChunk> lost() {
    return lost;
  }

  /** Returns the number of sealed chunks. */
  long sealed() {
    return sealed;
  }

  /** Returns the number of open chunks, which have no seal to be verified against. */
  long open() {
    return open;
  }

  /** Returns the number of replicas whose verification was attempted. */
  long replicas() {
    return replicas;
  }
}
