package io.oncefs.ops.sim.coverage;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.LogEntry;
import io.oncefs.master.model.Outcome;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import io.oncefs.protocol.MasterRequest;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Observes a simulated cluster and counts its rare branches. */
public final class CoverageObserver {
  private final CoverageCounts sightings = new CoverageCounts();
  private final ObservedCluster stories = new ObservedCluster();
  private final WriterObserver writers;
  private final ReplicaObserver replicas;
  private final MasterObserver log;

  /**
   * @param hasLeader whether some master leads now
   */
  public CoverageObserver(BooleanSupplier hasLeader) {
    this.writers = new WriterObserver(sightings, stories, hasLeader);
    this.replicas = new ReplicaObserver(sightings, stories);
    this.log = new MasterObserver(sightings, stories);
  }

  public CoverageCounts sightings() {
    return sightings;
  }

  /**
   * A request is about to be heard by a chunkserver.
   *
   * @param sender is dead by now if {@code ofTheDead}
   * @param store it is for
   * @return what should hear the answer instead
   */
  public Consumer<ChunkReply> heard(
      String sender,
      boolean ofTheDead,
      StoreId store,
      ChunkRequest request,
      Consumer<ChunkReply> answer) {
    if (request instanceof ReturnTurn turn) {
      sightings.saw(turn.everywhere() ? CoverageProbe.TURN_NOT_TAKEN : CoverageProbe.TURN_BROKEN);
    }
    if (request instanceof Append append) {
      return writers.append(store, append, answer);
    } else if (request instanceof OpenWriter open) {
      return writers.open(open, answer);
    }
    return replicas.heard(sender, ofTheDead, store, request, answer);
  }

  /** A fence will get no answer. */
  public void fenceUnanswered(ChunkId chunk, StoreId store) {
    replicas.fenceUnanswered(chunk, store);
  }

  /** A request is about to be heard by a master. */
  public void heard(String sender, MasterRequest request) {
    log.heard(sender, request);
  }

  /** An entry was applied for the first time. */
  public void logged(LogEntry entry, Outcome outcome) {
    log.logged(entry.command(), outcome.result());
  }

  /**
   * A change is durable on a store.
   *
   * @param before the replica before it
   * @param full whether the disk has no room
   */
  public void stored(StoreId store, Change change, @Nullable StoredReplica before, boolean full) {
    replicas.stored(store, change, before, full);
  }

  /** A server begins a new life. */
  public void started(StoreId store, Generation generation) {
    stories.started(store, generation);
  }
}
