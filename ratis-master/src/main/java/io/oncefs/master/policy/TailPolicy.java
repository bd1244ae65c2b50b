package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.ServerRow;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the open chunks that have to end: of a file that was deleted, on a server that has started
 * again, on one whose lease has expired, or with fewer replicas than the file should have while
 * there are servers enough. And, after all of these, those on a server that is to take nothing new:
 * what is sealed can be copied away.
 *
 * <p>None of them is a chunk whose replicas are all on servers whose leases have expired: nobody
 * could say where it ends. It is found once one of them is back.
 */
public final class TailPolicy {
  private final Function<StoreId, @Nullable ServerRow> servers;
  private final Function<ChunkRow, @Nullable FileRow> files;
  private final Predicate<StoreId> expired;
  private final Function<StoreId, AdminState> duties;
  private final ToIntFunction<ChunkRow> places;

  /**
   * Looks at one moment.
   *
   * @param files null for one that was deleted
   * @param places how many servers would take a replica of such a chunk now
   */
  public TailPolicy(
      Function<StoreId, @Nullable ServerRow> servers,
      Function<ChunkRow, @Nullable FileRow> files,
      Predicate<StoreId> expired,
      Function<StoreId, AdminState> duties,
      ToIntFunction<ChunkRow> places) {
    this.servers = servers;
    this.files = files;
    this.expired = expired;
    this.duties = duties;
    this.places = places;
  }

  /** At most {@code max} of these, the most urgent reason for each. */
  public List<OverdueChunk> overdue(List<ChunkRow> open, int max) {
    List<OverdueChunk> overdue = new ArrayList<>();
    List<OverdueChunk> leaving = new ArrayList<>();
    for (ChunkRow row : open) {
      if (isAway(row)) {
        continue;
      }
      SealReason reason = overdue.size() < max ? reason(row) : null;
      if (reason != null) {
        overdue.add(new OverdueChunk(row.id(), reason));
      } else if (overdue.size() + leaving.size() < max && isToLeave(row)) {
        leaving.add(new OverdueChunk(row.id(), SealReason.REQUESTED));
      }
    }
    overdue.addAll(leaving.subList(0, Math.min(leaving.size(), max - overdue.size())));
    return overdue;
  }

  private boolean isAway(ChunkRow row) {
    return row.replicas().stream().allMatch(each -> expired.test(each.store()));
  }

  /** Whether its file can be neither appended to nor read to its end until a server is back. */
  public boolean isUnavailable(ChunkRow row) {
    return isAway(row) && files.apply(row) != null;
  }

  /**
   * Whether it has fewer replicas than its file could have now, one on a server that has started
   * again or is silent not counted: until it is sealed and goes on elsewhere, appends depend on the
   * others.
   */
  public boolean isShortNow(ChunkRow row) {
    return !isAway(row) && isShortNow(reason(row));
  }

  /** The same of one that has to end for this reason; null for none. */
  public static boolean isShortNow(@Nullable SealReason reason) {
    return reason != null && reason != SealReason.REQUESTED;
  }

  /** Whether more speaks for its end than that a server is to take nothing new. */
  public boolean isUrgent(ChunkRow row) {
    return reason(row) != null;
  }

  /**
   * What is to leave a server for good gets as many replicas elsewhere as it has. For a maintenance
   * the file's minimum will do, or it would never be safe to stop one server of three; once it is
   * over the chunk is short.
   */
  private boolean isToLeave(ChunkRow row) {
    int replicas = row.replicas().size();
    for (Replica each : row.replicas()) {
      AdminState duty = duties.apply(each.store());
      int wanted = duty == AdminState.MAINTENANCE ? Math.min(minimum(row), replicas) : replicas;
      if (!duty.acceptsNewReplicas() && places.applyAsInt(row) >= wanted) {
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
    return isShort(row) ? SealReason.UNDER_REPLICATED : null;
  }

  private boolean isShort(ChunkRow row) {
    if (row.replicas().size() >= places.applyAsInt(row)) {
      return false;
    }
    FileRow file = files.apply(row);
    return file != null
        && row.replicas().size() < file.options().replication()
        && places.applyAsInt(row) >= file.options().replication();
  }
}
