package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.cluster.AdminState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the open chunks that must be sealed. These are chunks of deleted files, chunks with a
 * replica whose chunkserver has restarted or lost its lease, and under-replicated chunks for which
 * enough chunkservers exist. After those come chunks on a chunkserver that takes no new replicas,
 * and chunks that could be spread over more racks, because only a sealed chunk can be copied away.
 *
 * <p>A chunk is skipped while the leases of all its replicas have expired, because its end cannot
 * be determined. It is found when one of them returns.
 */
public final class TailPolicy {
  private final Function<StoreId, @Nullable ServerRow> servers;
  private final Function<ChunkRow, @Nullable FileRow> files;
  private final Predicate<StoreId> expired;
  private final Function<StoreId, AdminState> adminStates;
  private final ToIntFunction<ChunkRow> eligibleServers;
  private final ToIntFunction<ChunkRow> eligibleRacks;
  private final Predicate<ChunkId> mayHoldLostRounds;

  /**
   * Creates the policy for one point in time.
   *
   * @param files returns a chunk's file, or null if it was deleted
   * @param eligibleServers returns how many chunkservers could take a replica of such a chunk now
   * @param eligibleRacks returns in how many racks those chunkservers are
   * @param mayHoldLostRounds whether a chunk predates a metadata restore, and may hold transactions
   *     that its seal must roll back
   */
  public TailPolicy(
      Function<StoreId, @Nullable ServerRow> servers,
      Function<ChunkRow, @Nullable FileRow> files,
      Predicate<StoreId> expired,
      Function<StoreId, AdminState> adminStates,
      ToIntFunction<ChunkRow> eligibleServers,
      ToIntFunction<ChunkRow> eligibleRacks,
      Predicate<ChunkId> mayHoldLostRounds) {
    this.eligibleRacks = eligibleRacks;
    this.servers = servers;
    this.files = files;
    this.expired = expired;
    this.adminStates = adminStates;
    this.eligibleServers = eligibleServers;
    this.mayHoldLostRounds = mayHoldLostRounds;
  }

  /**
   * Returns at most {@code max} of these chunks that must be sealed, each with its most urgent
   * reason.
   */
  public List<OverdueChunk> overdue(List<ChunkRow> open, int max) {
    List<OverdueChunk> overdue = new ArrayList<>();
    List<OverdueChunk> leaving = new ArrayList<>();
    for (ChunkRow row : open) {
      if (allLeasesExpired(row)) {
        continue;
      }
      SealReason reason = overdue.size() < max ? reason(row) : null;
      if (reason != null) {
        overdue.add(new OverdueChunk(row.id(), reason));
      } else if (overdue.size() + leaving.size() < max && (mustMove(row) || isCrowded(row))) {
        leaving.add(new OverdueChunk(row.id(), SealReason.REQUESTED));
      }
    }
    overdue.addAll(leaving.subList(0, Math.min(leaving.size(), max - overdue.size())));
    return overdue;
  }

  private boolean allLeasesExpired(ChunkRow row) {
    return row.replicas().stream().allMatch(each -> expired.test(each.store()));
  }

  /** Whether its file cannot be appended to or read to its end until a chunkserver returns. */
  public boolean isUnavailable(ChunkRow row) {
    return allLeasesExpired(row) && files.apply(row) != null;
  }

  /**
   * Whether it has fewer working replicas than it could have now. Replicas on restarted or silent
   * chunkservers do not count.
   */
  public boolean isUnderReplicated(ChunkRow row) {
    return !allLeasesExpired(row) && isUnderReplicated(reason(row));
  }

  /**
   * Whether a chunk that must be sealed for this reason is under-replicated. A null reason means
   * that it need not be sealed.
   */
  public static boolean isUnderReplicated(@Nullable SealReason reason) {
    return reason != null && reason != SealReason.REQUESTED;
  }

  /** Whether a new chunk with as many replicas would be in more racks. */
  public boolean isCrowded(ChunkRow row) {
    int possible = Math.min(row.replicas().size(), eligibleRacks.applyAsInt(row));
    if (possible < 2) {
      return false;
    }
    List<ServerRow> holders =
        row.replicas().stream()
            .flatMap(each -> Stream.ofNullable(servers.apply(each.store())))
            .toList();
    return holders.size() == row.replicas().size() && Placement.racks(holders.stream()) < possible;
  }

  /** Whether it must be sealed for a reason other than where its replicas are. */
  public boolean isUrgent(ChunkRow row) {
    return reason(row) != null;
  }

  /**
   * Whether the chunk should move off a chunkserver that takes no new replicas. For
   * decommissioning, the next tail must get as many replicas as this one has. For maintenance the
   * file's minimum is enough, or one of three chunkservers could never be stopped safely. The next
   * tail is then under-replicated when the maintenance ends.
   */
  private boolean mustMove(ChunkRow row) {
    int replicas = row.replicas().size();
    for (Replica each : row.replicas()) {
      AdminState adminState = adminStates.apply(each.store());
      int wanted =
          adminState == AdminState.MAINTENANCE ? Math.min(minimum(row), replicas) : replicas;
      if (!adminState.acceptsNewReplicas() && eligibleServers.applyAsInt(row) >= wanted) {
        return true;
      }
    }
    return false;
  }

  private int minimum(ChunkRow row) {
    FileRow file = files.apply(row);
    return file == null ? row.replicas().size() : file.options().minimumReplicas();
  }

  private @Nullable SealReason reason(ChunkRow row) {
    if (files.apply(row) == null) {
      return SealReason.REQUESTED;
    }
    for (Replica replica : row.replicas()) {
      ServerRow server = servers.apply(replica.store());
      if (server != null && !server.generation().equals(replica.generation())) {
        return replica.equals(row.replicas().get(0))
            ? SealReason.PRIMARY_RESTARTED
            : SealReason.REPLICA_BROKEN;
      }
    }
    for (Replica replica : row.replicas()) {
      if (expired.test(replica.store())) {
        return SealReason.LEASE_EXPIRED;
      }
    }
    if (couldHaveMoreReplicas(row)) {
      return SealReason.UNDER_REPLICATED;
    }
    return mayHoldLostRounds.test(row.id()) ? SealReason.REQUESTED : null;
  }

  private boolean couldHaveMoreReplicas(ChunkRow row) {
    if (row.replicas().size() >= eligibleServers.applyAsInt(row)) {
      return false;
    }
    FileRow file = files.apply(row);
    return file != null
        && row.replicas().size() < file.options().replication()
        && eligibleServers.applyAsInt(row) >= file.options().replication();
  }
}
