package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkReservations;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Hands out chunk ids from ranges that it reserves in the log. Confined to the master's event loop.
 */
final class ReservedChunkIds {
  private static final int IDS_PER_RANGE = 1_024;

  private record Waiter(Consumer<ChunkId> onId, Consumer<ProposalResult> onFailure) {}

  private final Proposer proposer;
  private final TableViews views;
  private final List<Waiter> waiting = new ArrayList<>();
  private long next;
  private long end;

  ReservedChunkIds(Proposer proposer, TableViews views) {
    this.proposer = proposer;
    this.views = views;
  }

  /** Passes on an id that is never handed out again, or else the failure of its reservation. */
  void take(Consumer<ChunkId> onId, Consumer<ProposalResult> onFailure) {
    if (next < end && views.read(rows -> ChunkReservations.isReserved(rows, new ChunkId(next)))) {
      onId.accept(new ChunkId(next++));
      return;
    }
    waiting.add(new Waiter(onId, onFailure));
    if (waiting.size() == 1) {
      proposer.propose(new Command.ReserveChunks(IDS_PER_RANGE), this::onReserved);
    }
  }

  private void onReserved(ProposalResult result) {
    List<Waiter> released = List.copyOf(waiting);
    waiting.clear();
    if (result instanceof ProposalResult.Applied applied
        && applied.result() instanceof Result.Planned first) {
      next = first.id().value();
      end = next + IDS_PER_RANGE;
      released.forEach(each -> take(each.onId(), each.onFailure()));
    } else {
      released.forEach(each -> each.onFailure().accept(result));
    }
  }
}
