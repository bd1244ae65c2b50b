package io.oncefs.ops.sim.coverage;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Fenced;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.ChunkRequest.Sealed;
import io.oncefs.protocol.FirstBatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Observes the replicas' requests, replies and writes. */
final class ReplicaObserver {
  private final CoverageCounts counts;
  private final ObservedCluster cluster;

  ReplicaObserver(CoverageCounts counts, ObservedCluster cluster) {
    this.counts = counts;
    this.cluster = cluster;
  }

  Consumer<ChunkReply> onRequest(
      String sender,
      boolean senderDead,
      StoreId store,
      ChunkRequest request,
      Consumer<ChunkReply> answer) {
    ObservedChunk observed = cluster.of(request.chunk());
    if (request instanceof Fence) {
      observed.coordinators.add(sender);
      counts.hitIf(
          observed.decidedAt == null && observed.coordinators.size() > 1,
          CoverageProbe.TWO_COORDINATORS);
    } else if (request instanceof FetchWriters) {
      observed.tableFetchers.add(sender);
      counts.hitIf(observed.tableFetchers.size() > 1, CoverageProbe.TABLE_FETCHED_AGAIN);
    } else if (request instanceof Prepare prepare) {
      counts.hitIf(senderDead, CoverageProbe.PREPARE_OF_THE_DEAD);
      counts.hitIf(
          prepare.content() instanceof FirstBatch && !observed.offeredBatchZero.add(store),
          CoverageProbe.BATCH_ZERO_AGAIN);
    }
    return reply -> {
      answered(store, observed, request, reply);
      answer.accept(reply);
    };
  }

  private void answered(
      StoreId store, ObservedChunk observed, ChunkRequest request, ChunkReply reply) {
    counts.hitIf(
        reply instanceof ChunkReply.Vote
            && request instanceof ChunkRequest.PrepareParts round
            && !round.pushed().isEmpty(),
        CoverageProbe.PUSHED_PART_STORED);
    counts.hitIf(
        reply instanceof ChunkReply.Done
            && request instanceof ChunkRequest.PushPart push
            && push.user() != null,
        CoverageProbe.PUSHED_PART_MOVED);
    counts.hitIf(
        reply instanceof Refused repeat
            && request instanceof ChunkRequest.UploadImage
            && repeat.code() == Refused.Code.UNAVAILABLE
            && repeat.detail() == ChunkRequest.TierTask.ALREADY_BEGUN,
        CoverageProbe.IMAGE_REPEATED);
    counts.hitIf(
        reply instanceof Refused
            && request instanceof ChunkRequest.ClaimPart claim
            && claim.primary() != null,
        CoverageProbe.PUSHED_PART_MISSING);
    if (reply instanceof Fenced fenced) {
      observed.answers.put(store, fenced);
      detectLostSuffix(observed);
    } else if (reply instanceof ChunkReply.FoundRecords found) {
      counts.hitIf(!found.results().isEmpty(), CoverageProbe.RECORD_FOUND_BEHIND);
    } else if (reply instanceof Refused refused) {
      refused(store, observed, request, refused.code());
    }
  }

  private void refused(StoreId store, ObservedChunk observed, ChunkRequest request, Code code) {
    if (request instanceof Prepare prepare) {
      if (code == Code.FENCED) {
        boolean first = prepare.content() instanceof FirstBatch;
        counts.hit(first ? CoverageProbe.BATCH_ZERO_MET_FENCE : CoverageProbe.PREPARE_MET_FENCE);
        counts.hitIf(
            cluster.hasRestarted(observed, store), CoverageProbe.RESTARTED_REPLICA_REFUSED);
      }
      counts.hitIf(code == Code.UNEXPECTED_LSN, CoverageProbe.PREPARE_OUT_OF_ORDER);
    }
    counts.hitIf(code == Code.CORRUPT && request instanceof Read, CoverageProbe.DAMAGE_MET_BY_READ);
    counts.hitIf(code == Code.NOT_REGISTERED, CoverageProbe.UNREGISTERED_START);
    counts.hitIf(code == Code.WRONG_STORE, CoverageProbe.OTHER_STORE_AT_ADDRESS);
    counts.hitIf(
        code == Code.DIVERGED && (request instanceof Sealed || request instanceof FetchWriters),
        CoverageProbe.REPLICA_TOO_SHORT);
  }

  private void detectLostSuffix(ObservedChunk observed) {
    long committed =
        observed.answers.values().stream()
            .filter(each -> !each.sealed())
            .mapToLong(Fenced::committed)
            .max()
            .orElse(0);
    counts.hitIf(
        observed.decidedAt == null
            && observed.answers.values().stream()
                .anyMatch(each -> each.prepared().lsn() < committed),
        CoverageProbe.LOST_SUFFIX_EXCLUDED);
  }

  void fenceUnanswered(ChunkId chunk, StoreId store) {
    ObservedChunk observed = cluster.of(chunk);
    ChunkDescription description = observed.description;
    observed.unanswered.add(store);
    counts.hitIf(
        description != null
            && observed.answers.isEmpty()
            && observed.unanswered.size() == description.replicas().size(),
        CoverageProbe.NO_ANSWER_TO_ANY_FENCE);
  }

  void stored(StoreId store, Change change, @Nullable StoredReplica before, boolean full) {
    ChunkId chunk = Change.chunkOf(change);
    if (chunk == null) {
      return;
    }
    ObservedChunk observed = cluster.of(chunk);
    if (change instanceof Change.Fence) {
      observed.fencedAt.add(store);
      counts.hitIf(before == null, CoverageProbe.FENCE_OF_UNKNOWN_CHUNK);
      counts.hitIf(full, CoverageProbe.FENCE_WITHOUT_SPACE);
    } else if (change instanceof Change.Seal seal) {
      observed.fencedAt.add(store);
      counts.hitIf(
          before != null && before.prepared().lsn() > seal.at().lsn() && seal.at().lsn() > 0,
          CoverageProbe.CUT_ABOVE_SEAL);
    }
  }
}
