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
  private final List<Trouble> troubles = new ArrayList<>();
  private long sealed;
  private long open;
  private long replicas;

  /**
   * A chunk with something wrong.
   *
   * @param misplaced it does not begin where the one before it ends: nothing mends that
   * @param goal so many replicas it should have
   * @param bad who has a replica that is to be replaced
   */
  record Trouble(ChunkId chunk, boolean misplaced, int goal, Set<StoreId> bad) {}

  /** Judges a chunk; says who has a replica of it that is to be replaced. */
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
      name(checked);
    }
    Set<StoreId> bad =
        checked.replicas().stream()
            .filter(each -> each.finding().isBad())
            .map(each -> each.replica().store())
            .collect(Collectors.toSet());
    if (misplaced || !checked.isAtGoal()) {
      troubles.add(new Trouble(id, misplaced, checked.goal(), bad));
    }
    return bad;
  }

  private void name(CheckedChunk checked) {
    for (ReplicaCheck each : checked.replicas()) {
      if (!each.isWhole()) {
        row(checked, each.finding().name(), each.replica().address(), each.detail());
      }
    }
    long whole = checked.wholeReplicas();
    if (whole < checked.goal()) {
      row(checked, "UNDER_GOAL", "", Counted.of(whole, "intact replica") + " of " + checked.goal());
    }
  }

  private void row(CheckedChunk checked, String problem, String address, String detail) {
    long chunk = checked.chunk().description().chunk().value();
    grid.row(checked.file().path(), chunk, problem, address, detail);
  }

  Grid grid() {
    return grid;
  }

  /** Those that are left: who sees that one is mended takes it out. */
  List<Trouble> troubles() {
    return troubles;
  }

  /** Sealed chunks. */
  long sealed() {
    return sealed;
  }

  /** Open chunks: there is nothing to hold them against yet. */
  long open() {
    return open;
  }

  /** Replicas that were read, or should have been. */
  long replicas() {
    return replicas;
  }
}
