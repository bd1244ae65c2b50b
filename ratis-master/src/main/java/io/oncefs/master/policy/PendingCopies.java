package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.Copy;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.FileRow;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks replicas that are being added to or removed from chunkservers, and that their reported
 * free space may not reflect yet. That figure is as old as the last heartbeat, and a deletion waits
 * for the next heartbeat. A balancer that used it alone would move too many replicas and then move
 * them back, indefinitely. Losing this state costs only a few such moves.
 */
public final class PendingCopies {
  /** So many are looked at in a few milliseconds. */
  private static final int COPIES_MAX = 1_000;

  private final Shares coming = new Shares();
  private final Shares going = new Shares();

  /**
   * By how much a copy changes its server.
   *
   * @param doneNanos when it was first seen to have come or gone; null before that
   */
  private record Share(long bytes, @Nullable Long doneNanos) {}

  /** Of all servers, and what they come to for each. */
  private static final class Shares {
    private final Map<Copy, Share> copies = new HashMap<>();
    private final Map<StoreId, Long> sums = new HashMap<>();

    void put(Copy copy, Share share) {
      sums.merge(copy.store(), share.bytes - bytes(copy), Long::sum);
      copies.put(copy, share);
    }

    long bytes(Copy copy) {
      Share share = copies.get(copy);
      return share == null ? 0 : share.bytes;
    }

    long bytes(StoreId store) {
      return sums.getOrDefault(store, 0L);
    }

    void look(Predicate<Copy> isUnderWay, Liveness liveness, long nowNanos) {
      copies
          .entrySet()
          .removeIf(each -> isShown(each.getKey(), each.getValue(), liveness, nowNanos));
      copies.replaceAll(
          (copy, share) ->
              share.doneNanos != null || isUnderWay.test(copy)
                  ? share
                  : new Share(share.bytes, nowNanos));
      sums.clear();
      copies.forEach((copy, share) -> sums.merge(copy.store(), share.bytes, Long::sum));
    }

    /** A server that is away is no part of any move; if it comes back it says how full it is. */
    private static boolean isShown(Copy copy, Share share, Liveness liveness, long nowNanos) {
      return !liveness.isLive(copy.store(), nowNanos)
          || (share.doneNanos != null && liveness.isHeardSince(copy.store(), share.doneNanos));
    }
  }

  /** Finds out what has come and gone: that shows in the first heartbeat from now on. */
  public void look(RowSource rows, Liveness liveness, long nowNanos) {
    coming.look(copy -> rows.rows(ChunkTables.ARRIVING).get(copy) != null, liveness, nowNanos);
    going.look(
        copy -> rows.rows(ChunkTables.GARBAGE).get(copy) != null || isOneTooMany(rows, copy),
        liveness,
        nowNanos);
  }

  private static boolean isOneTooMany(RowSource rows, Copy copy) {
    ChunkRow row = new ChunkIndex(rows).row(new ChunkId(copy.chunk()));
    FileRow file = row == null ? null : new ChunkIndex(rows).owner(row);
    return row != null
        && file != null
        && row.isReplica(copy.store())
        && row.replicas().size() > file.options().replication();
  }

  /** Whether nothing more should be moved for now. */
  public boolean isFull() {
    return coming.copies.size() >= COPIES_MAX || going.copies.size() >= COPIES_MAX;
  }

  /** So many bytes of the chunk are ordered there. */
  void comes(StoreId store, ChunkId chunk, long bytes) {
    coming.put(new Copy(store, chunk.value()), new Share(bytes, null));
  }

  /** So many bytes of the chunk are to go from there, now or once there is a copy elsewhere. */
  void goes(StoreId store, ChunkId chunk, long bytes) {
    going.put(new Copy(store, chunk.value()), new Share(bytes, null));
  }

  /** What the server may have more of than it says. */
  long comingBytes(StoreId store) {
    return coming.bytes(store);
  }

  /** What the server may have less of than it says, beside this chunk. */
  long goingBytes(StoreId store, ChunkId but) {
    return going.bytes(store) - going.bytes(new Copy(store, but.value()));
  }
}
