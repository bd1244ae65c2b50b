package io.oncefs.master.policy;

import io.oncefs.protocol.tier.ErasureCode;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the sealed chunks as of the leader's last complete scan. It is all zeros on other
 * masters. An erasure-coded chunk counts once, with its fragments in the place of replicas.
 *
 * @param chunks the number of sealed chunks
 * @param underGoal chunks with fewer healthy replicas than their replication factor
 * @param lastCopy those of them that would not survive the loss of one more chunkserver
 * @param unavailable chunks, including open ones, whose replicas are all on offline chunkservers
 * @param sharingRack chunks that would survive the loss of more racks if they were spread better
 * @param needingRacks erasure-coded chunks that the cluster has too few racks for
 * @param waiting chunks in the backlog, whose copies are not ordered yet
 * @param damaged chunks with a bad replica and no verified intact one
 * @param moved the moves that the balancer has ordered since this node became the leader
 * @param silentStores the stores that the scan counted on, and that have since fallen silent. While
 *     there are any, more chunks may be at risk than the other figures say.
 * @param audited whether a pass over all chunks has ended. Until then, {@code sharingRack} and
 *     {@code needingRacks} may be too low.
 * @param indexErrors the chunks about which the index of off-goal chunks was found to be wrong
 * @param chunksRead how many chunks the last count had to read
 */
public record RepairSummary(
    long chunks,
    long underGoal,
    long lastCopy,
    long unavailable,
    long sharingRack,
    long needingRacks,
    long waiting,
    long damaged,
    long moved,
    long silentStores,
    Map<ErasureCode, Long> degradedStripes,
    boolean audited,
    long indexErrors,
    long chunksRead) {
  public static final RepairSummary NONE =
      new RepairSummary(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, Map.of(), false, 0, 0);

  /** Returns this summary with one more chunk. */
  RepairSummary with(Redundancy pieces, RepairPolicy.Servers servers, Racks racks) {
    int healthy = pieces.healthyTolerance(servers).hosts();
    int readable =
        pieces.tolerance(servers, (chunk, store) -> servers.state(store).isReadable()).hosts();
    int intact =
        pieces
            .tolerance(
                servers,
                (chunk, store) ->
                    servers.state(store).isReadable() && !servers.isSuspect(store, chunk))
            .hosts();
    boolean isLast = (healthy == 0 || readable == 0 || intact == 0) && pieces.hostsAtGoal() > 0;
    Racks.Spread spread = racks.spreadOf(pieces);
    return new RepairSummary(
        chunks + 1,
        underGoal + (healthy < pieces.hostsAtGoal() ? 1 : 0),
        lastCopy + (isLast ? 1 : 0),
        unavailable + (readable < 0 ? 1 : 0),
        sharingRack + (spread == Racks.Spread.CROWDED ? 1 : 0),
        needingRacks + (spread == Racks.Spread.TOO_FEW_RACKS ? 1 : 0),
        waiting,
        damaged,
        moved,
        silentStores,
        degradedStripes,
        audited,
        indexErrors,
        chunksRead);
  }

  /** Returns this summary with the number of all sealed chunks, and of those that were read. */
  RepairSummary withChunks(long all, long read) {
    return new RepairSummary(
        all,
        underGoal,
        lastCopy,
        unavailable,
        sharingRack,
        needingRacks,
        waiting,
        damaged,
        moved,
        silentStores,
        degradedStripes,
        audited,
        indexErrors,
        read);
  }

  /** Returns this summary with at least the chunks at risk that an unfinished pass has found. */
  RepairSummary raisedTo(RepairSummary unfinished) {
    return new RepairSummary(
        chunks,
        Math.max(underGoal, unfinished.underGoal),
        Math.max(lastCopy, unfinished.lastCopy),
        Math.max(unavailable, unfinished.unavailable),
        sharingRack,
        needingRacks,
        waiting,
        damaged,
        moved,
        silentStores,
        degradedStripes,
        audited,
        indexErrors,
        chunksRead);
  }

  /**
   * Returns this summary with what only a pass over all chunks finds.
   *
   * @param full the result of the last such pass; null if none has ended
   */
  RepairSummary withAudit(@Nullable RepairSummary full, long errors) {
    RepairSummary racks = full == null ? this : full;
    return new RepairSummary(
        chunks,
        underGoal,
        lastCopy,
        unavailable,
        racks.sharingRack,
        racks.needingRacks,
        waiting,
        damaged,
        moved,
        silentStores,
        degradedStripes,
        full != null,
        errors,
        chunksRead);
  }

  /** Returns this summary with the current state of the repair. */
  RepairSummary withProgress(long nowWaiting, long nowMoved) {
    return new RepairSummary(
        chunks,
        underGoal,
        lastCopy,
        unavailable,
        sharingRack,
        needingRacks,
        nowWaiting,
        damaged,
        nowMoved,
        silentStores,
        degradedStripes,
        audited,
        indexErrors,
        chunksRead);
  }

  /**
   * Returns this summary with what the leader knows apart from the scan.
   *
   * @param unavailableTails the open chunks whose replicas are all on offline chunkservers
   * @param crowdedTails the open chunks that could be in more racks
   */
  public RepairSummary withFindings(
      long nowDamaged, long unavailableTails, long crowdedTails, long nowSilent) {
    return new RepairSummary(
        chunks,
        underGoal,
        lastCopy,
        unavailable + unavailableTails,
        sharingRack + crowdedTails,
        needingRacks,
        waiting,
        nowDamaged,
        moved,
        nowSilent,
        degradedStripes,
        audited,
        indexErrors,
        chunksRead);
  }

  /** Counts a stripe that has lost a fragment. */
  RepairSummary withDegraded(ErasureCode code) {
    Map<ErasureCode, Long> counts = new HashMap<>(degradedStripes);
    counts.merge(code, 1L, Long::sum);
    return new RepairSummary(
        chunks,
        underGoal,
        lastCopy,
        unavailable,
        sharingRack,
        needingRacks,
        waiting,
        damaged,
        moved,
        silentStores,
        Map.copyOf(counts),
        audited,
        indexErrors,
        chunksRead);
  }
}
