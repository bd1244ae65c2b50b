package io.oncefs.ops.sim.coverage;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.SealConfirmation;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.ReportDamage;
import io.oncefs.protocol.MasterRequest.SealChunk;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Observes the masters' requests and log entries. */
final class MasterObserver {
  private final CoverageCounts sightings;
  private final ObservedCluster stories;

  /** The last chunk of each file that was opened, in it or not any more. */
  private final Map<FileId, ChunkId> opened = new HashMap<>();

  /** Servers that are to be emptied and are not said to be empty yet. */
  private final Set<StoreId> leaving = new HashSet<>();

  MasterObserver(CoverageCounts sightings, ObservedCluster stories) {
    this.sightings = sightings;
    this.stories = stories;
  }

  void heard(String sender, MasterRequest request) {
    if (request instanceof SealChunk seal) {
      asked(seal);
    } else if (request instanceof ReportDamage) {
      sightings.saw(CoverageProbe.DAMAGE_REPORTED);
    } else if (request instanceof DescribeChunk describe && !sender.startsWith("client")) {
      sightings.sawIf(
          stories.of(describe.chunk()).fencedAt.isEmpty()
              && stories.of(describe.chunk()).offeredBatchZero.isEmpty(),
          CoverageProbe.CLIENT_BEFORE_ORDER);
    }
  }

  private void asked(SealChunk seal) {
    CleanSeal clean = seal.clean();
    if (clean != null) {
      ObservedChunk story = stories.of(seal.chunk());
      story.cleanAt = clean.at();
      lookForLostCleanSeal(story);
      // The primary of a full chunk always wants the next one.
      sightings.sawIf(!seal.wantTail(), CoverageProbe.SEAL_OF_IDLE_CHUNK);
    }
    switch (seal.reason()) {
      case REPLICA_BROKEN -> sightings.saw(CoverageProbe.SEAL_FOR_BROKEN_REPLICA);
      case REPLICA_SILENT -> sightings.saw(CoverageProbe.SEAL_FOR_SILENT_REPLICA);
      case PRIMARY_UNREACHABLE -> sightings.saw(CoverageProbe.SEAL_FOR_LOST_PRIMARY);
      case PRIMARY_RESTARTED -> sightings.saw(CoverageProbe.SEAL_FOR_RESTARTED_PRIMARY);
      case TAIL_NOT_STARTED -> sightings.saw(CoverageProbe.SEAL_FOR_UNSTARTED_TAIL);
      default -> {
        // Not rare, or the master's own.
      }
    }
  }

  /** Once the primary has asked and the log has decided, in whatever order. */
  private void lookForLostCleanSeal(ObservedChunk story) {
    Position wanted = story.cleanAt;
    Position at = story.decidedAt;
    ChunkDescription chunk = story.description;
    if (wanted != null && at != null && chunk != null && !story.cleanLost) {
      story.cleanLost = !at.equals(wanted) || story.valid.size() < chunk.replicas().size();
      sightings.sawIf(story.cleanLost, CoverageProbe.CLEAN_SEAL_LOST);
    }
  }

  void logged(Command command, Result result) {
    if (result instanceof Result.Tail tail && tail.opened()) {
      opened(tail.chunk().description());
    } else if (command instanceof Command.Seal seal && result instanceof Result.Decided decided) {
      sealed(seal, decided);
    } else if (command instanceof Command.ConfirmSeals confirm) {
      confirm.confirmations().forEach(this::confirmed);
    } else if (command instanceof Command.AssignDuty assign
        && result instanceof Result.Cleared changed
        && changed.rows() > 0) {
      assigned(assign);
    } else if (command instanceof Command.PlanCopies) {
      sightings.sawIf(!leaving.isEmpty(), CoverageProbe.COPIED_FROM_LEAVING);
    }
  }

  private void assigned(Command.AssignDuty assign) {
    leaving.remove(assign.store());
    switch (assign.adminState()) {
      case IN_SERVICE -> {
        // Where everything begins.
      }
      case MAINTENANCE -> sightings.saw(CoverageProbe.SERVER_RESTED);
      case LEAVING -> leaving.add(assign.store());
      case LEFT -> sightings.saw(CoverageProbe.SERVER_EMPTIED);
      case FORGOTTEN -> sightings.saw(CoverageProbe.STORE_FORGOTTEN);
    }
  }

  private void opened(ChunkDescription chunk) {
    stories.of(chunk.chunk()).description = chunk;
    ChunkId before = opened.put(chunk.file(), chunk.chunk());
    if (before != null) {
      Position at = stories.of(before).decidedAt;
      sightings.sawIf(
          at != null && at.lsn() == 0 && chunk.predecessor() != null,
          CoverageProbe.TABLE_OVER_EMPTY_CHUNK);
    }
  }

  private void sealed(Command.Seal seal, Result.Decided decided) {
    ObservedChunk story = stories.of(seal.chunk());
    if (decided.first()) {
      story.decidedAt = seal.at();
      story.valid = seal.valid();
      sightings.sawIf(seal.at().lsn() == 0, CoverageProbe.SEAL_OF_NOTHING);
      sightings.sawIf(seal.at().lsn() == 1, CoverageProbe.SEAL_OF_TABLE_ONLY);
      sightings.sawIf(seal.valid().size() == 1, CoverageProbe.ONE_VALID_COPY);
      sightings.sawIf(seal.at().equals(story.cleanAt), CoverageProbe.CLEAN_SEAL);
      lookForLostCleanSeal(story);
    } else {
      Set<Object> valid = new HashSet<>(seal.valid());
      boolean same = seal.at().equals(story.decidedAt) && valid.equals(Set.copyOf(story.valid));
      sightings.saw(CoverageProbe.LATER_PROPOSAL);
      sightings.sawIf(!same, CoverageProbe.OTHER_PROPOSAL);
    }
    Result.Tail tail = decided.nextTail();
    if (tail != null && tail.opened()) {
      opened(tail.chunk().description());
    }
  }

  private void confirmed(SealConfirmation confirmation) {
    ObservedChunk story = stories.of(confirmation.chunk());
    Position at = story.decidedAt;
    sightings.sawIf(
        confirmation.matches()
            && at != null
            && at.lsn() > 0
            && !story.valid.contains(confirmation.store()),
        CoverageProbe.REPLICA_JOINED_LATER);
  }
}
