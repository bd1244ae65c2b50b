package io.oncefs.ops.sim;

import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.Counts;
import io.oncefs.master.core.Invariants;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.core.transactions.TransactionIndex;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.tables.ReadView;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.ops.sim.tier.TierCheck;
import io.oncefs.protocol.Fragment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Checks that no repair or clean-up is left once faults have stopped for a while. */
final class QuiescenceCheck {
  private static final int UNLIMITED = Integer.MAX_VALUE;

  private QuiescenceCheck() {}

  /** Returns one line for each piece of unfinished work. */
  static List<String> pending(SimCluster cluster) {
    try (ReadView view = cluster.masters.get(0).observe()) {
      List<String> pending = new ArrayList<>(Invariants.broken(view::rows));
      Counts counts = Counts.of(view::rows);
      addIfAny(pending, counts.trashed() + counts.deletedTrees(), "deleted trees");
      pending.addAll(drops(view::rows, cluster));
      addIfAny(pending, counts.arrivingCopies(), "copies to make");
      addIfAny(
          pending,
          Scans.keys(view.rows(ChunkTables.TO_RELEASE).scan(null, null), UNLIMITED).size(),
          "files with chunks to release");
      addIfAny(pending, countPinning(view::rows), "expired files that keep their last chunks");
      addIfAny(
          pending,
          new SnapshotProgress(view::rows).building() == null ? 0 : 1,
          "snapshot to complete");
      addIfAny(
          pending,
          new TransactionIndex(view::rows).undecided(0).transactions().size(),
          "undecided transactions");
      pending.addAll(misreplicated(view::rows, cluster));
      pending.addAll(crowdedTails(view::rows, cluster));
      pending.addAll(TierCheck.pending(view::rows, cluster));
      for (SimServer each : cluster.servers) {
        if (!each.isUp()) {
          pending.add(each + " is down");
          continue;
        }
        pending.addAll(orphans(view::rows, each));
        each.corruptReplicas()
            .forEach(chunk -> pending.add(chunk + " on " + each + " is still damaged"));
      }
      return pending;
    }
  }

  private static void addIfAny(List<String> pending, long count, String what) {
    if (count > 0) {
      pending.add(count + " " + what);
    }
  }

  /** Does not rely on the masters' list of the files with chunks to release. */
  private static long countPinning(RowSource rows) {
    return Scans.values(rows.rows(NamespaceTables.FILES).scan(null, null), UNLIMITED).stream()
        .filter(each -> new ChunkIndex(rows).pinnedBytes(each) > 0 && each.chargedBytes() == 0)
        .filter(each -> new PropertyIndex(rows).retention(each) != null)
        .count();
  }

  /** Returns whether any replica remains to be dropped, even on a lost disk. */
  static boolean hasGarbage(SimCluster cluster) {
    return !cluster
        .read(rows -> Scans.keys(rows.rows(ChunkTables.GARBAGE).scan(null, null), 1))
        .isEmpty();
  }

  /** Replicas on a lost disk cannot be dropped until the masters are told that it is lost. */
  private static List<String> drops(RowSource rows, SimCluster cluster) {
    ChunkIndex index = new ChunkIndex(rows);
    return Scans.keys(rows.rows(ChunkTables.GARBAGE).scan(null, null), UNLIMITED).stream()
        .filter(each -> !cluster.lostStores.contains(each.store()))
        .map(each -> each + " is still to be dropped: " + index.row(new ChunkId(each.chunk())))
        .toList();
  }

  /** Lists the open chunks that could be in more racks. */
  private static List<String> crowdedTails(RowSource rows, SimCluster cluster) {
    Registry registry = new Registry(rows);
    List<SimServer> serving =
        cluster.servers.stream().filter(each -> !registry.isRetiring(each.id())).toList();
    long racks = serving.stream().map(SimServer::rack).distinct().count();
    return new ChunkIndex(rows)
        .open(null, UNLIMITED).stream()
            .filter(row ->
                cluster.racks > 0
                    && serving.stream()
                            .filter(each -> row.isReplica(each.id()))
                            .map(SimServer::rack)
                            .distinct()
                            .count()
                        < Math.min(racks, row.replicas().size()))
            .map(row -> row.id() + " is open in too few racks: " + row)
            .toList();
  }

  /** Lists the chunks with too few or too many valid replicas. */
  private static List<String> misreplicated(RowSource rows, SimCluster cluster) {
    Set<StoreId> up = new HashSet<>();
    cluster.servers.forEach(each -> up.add(each.id()));
    List<String> wrong = new ArrayList<>();
    ChunkIndex index = new ChunkIndex(rows);
    for (ChunkRow row : Scans.values(rows.rows(ChunkTables.CHUNKS).scan(null, null), UNLIMITED)) {
      ChunkRow.Decision decision = row.decision();
      if (decision != null && !row.isRemoved() && new TierIndex(rows).image(row.id()) == null) {
        int goal =
            row.isFragment() ? 1 : Objects.requireNonNull(index.owner(row)).options().replication();
        if (decision.valid().size() != goal || !up.containsAll(decision.valid())) {
          wrong.add(row.id() + " should have " + goal + " replicas on " + up + ": " + row);
        }
      }
    }
    return wrong;
  }

  /**
   * Returns whether a restored chunk lacks a replica, and each server that could take it keeps a
   * differing one.
   */
  static boolean needsAnotherServer(SimCluster cluster) {
    return cluster.read(rows ->
        Scans.values(rows.rows(ChunkTables.CHUNKS).scan(null, null), UNLIMITED).stream()
            .anyMatch(row -> needsAnotherServer(cluster, new ChunkIndex(rows), row)));
  }

  private static boolean needsAnotherServer(SimCluster cluster, ChunkIndex index, ChunkRow row) {
    ChunkRow.Decision decision = row.decision();
    FileRow owner = index.owner(row);
    return decision != null
        && owner != null
        && index.isRestored(row.id())
        && decision.valid().size() < owner.options().replication()
        && cluster.servers.stream().allMatch(each -> each.isUp() && each.replica(row.id()) != null);
  }

  /** Lists the replicas on a server that the masters do not know. */
  private static List<String> orphans(RowSource rows, SimServer server) {
    List<String> orphans = new ArrayList<>();
    try {
      server
          .store()
          .forEachReplica(replica -> {
            if (replica.description() != null && !isWanted(rows, server, replica)) {
              orphans.add(replica.chunk() + " on " + server + " is orphaned: " + replica);
            }
          });
    } catch (StoreException unreadable) {
      orphans.add(server + " cannot be read: " + unreadable);
    }
    return orphans;
  }

  private static boolean isWanted(RowSource rows, SimServer server, StoredReplica replica) {
    ChunkIndex index = new ChunkIndex(rows);
    ChunkId chunk = replica.chunk();
    ChunkRow row = index.row(chunk);
    if (row != null) {
      // Restored masters keep the replicas that they cannot account for.
      return row.isReplica(server.id()) || index.isRestored(chunk);
    }
    // They also keep unknown chunks until those are discarded, and stripes that may still be
    // needed.
    Fragment fragment = Fragment.of(Objects.requireNonNull(replica.description()));
    ChunkId coded = fragment == null ? null : fragment.image().chunk();
    return index.isRestored(chunk)
        && (!index.isDiscarded(chunk)
            || (coded != null
                && index.row(coded) != null
                && !new TierIndex(rows).hasImageSinceRestore(coded)));
  }
}
