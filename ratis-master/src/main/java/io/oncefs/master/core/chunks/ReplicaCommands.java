package io.oncefs.master.core.chunks;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.CopyPlan;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.tables.Cursor;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Records and settles orders: the logged commands for a chunkserver to copy or delete a replica of
 * a sealed chunk.
 *
 * <pre>
 *               planned       COPIED, at the decision
 *    (nothing) --------> ARRIVING --------> valid
 *        ^                  |                 |
 *        |                  | NOT_COPIED, dismissed
 *        |    DROPPED       v                 v
 *        +--------------- GARBAGE <-----------+
 * </pre>
 *
 * <p>A replica is in one of these states at a time. Order numbers are never reused, so a late
 * report settles only the order that it refers to. No copy is planned on a store that still has to
 * delete that chunk, so a late delete order can never remove the new copy.
 */
public final class ReplicaCommands {
  private final ChunkRows chunks;
  private final Table<ReplicaKey, Long> garbage;
  private final Table<ReplicaKey, Long> arriving;
  private final Table<ReplicaKey, Present> unconfirmed;
  private final Counters counters;
  private final Registry registry;
  private final ChunkIndex index;
  private final TierIndex tiers;

  public ReplicaCommands(TableSource tables, ChunkRows chunks, Counters counters) {
    this.chunks = chunks;
    this.garbage = tables.table(ChunkTables.GARBAGE);
    this.arriving = tables.table(ChunkTables.ARRIVING);
    this.unconfirmed = tables.table(ChunkTables.UNCONFIRMED);
    this.counters = counters;
    this.registry = new Registry(tables::table);
    this.index = new ChunkIndex(tables::table);
    this.tiers = new TierIndex(tables::table);
  }

  /** Orders the store to delete a replica that no chunk lists. */
  void drop(ReplicaKey key) {
    arriving.delete(key);
    unconfirmed.delete(key);
    if (garbage.get(key) == null) {
      garbage.put(key, counters.getAndIncrement(Counter.NEXT_ORDER));
    }
  }

  /** Removes a replica from a sealed chunk, and orders its deletion. */
  void dismiss(ChunkRow row, StoreId store) {
    chunks.put(row.without(store));
    drop(new ReplicaKey(store, row.id().value()));
  }

  /** Records copy orders, and skips those that are no longer possible. */
  public Result plan(Command.PlanCopies command) {
    int planned = 0;
    for (CopyPlan each : command.plans()) {
      StoreId store = each.to().store();
      ReplicaKey key = new ReplicaKey(store, each.chunk().value());
      ChunkRow row = chunks.get(each.chunk());
      ServerRow server = registry.row(store);
      if (row != null
          && !row.isOpen()
          && !row.isRemoved()
          && !row.isReplica(store)
          && garbage.get(key) == null
          && server != null
          && server.generation().equals(each.to().generation())
          && !registry.isRetiring(store)
          && !joinsOtherFragment(row, server)) {
        chunks.put(row.with(new Replica(store, each.to().generation())));
        arriving.put(key, counters.getAndIncrement(Counter.NEXT_ORDER));
        planned++;
      }
    }
    return new Result.Cleared(planned);
  }

  /**
   * Whether a fragment would share its chunkserver with another one of its stripe. The rows of a
   * restored stripe may be outdated, and must not prevent its fragments from being adopted.
   */
  private boolean joinsOtherFragment(ChunkRow row, ServerRow target) {
    return row.isFragment()
        && !index.isRestored(row.id())
        && index.stripeOf(row).storesOfOthers(row.id()).stream()
            .map(registry::row)
            .anyMatch(each -> each != null && each.chunkserver().equals(target.chunkserver()));
  }

  /** Records the orders that a store has completed. */
  public Result settle(Command.SettleOrders command) {
    int rows = 0;
    for (SettledOrder each : command.settled()) {
      ReplicaKey key = new ReplicaKey(command.store(), each.chunk().value());
      boolean dropped = each.kind() == SettledOrder.Kind.DROPPED;
      Long number = dropped ? garbage.get(key) : arriving.get(key);
      if (number != null && number == each.number()) {
        rows++;
        if (dropped) {
          garbage.delete(key);
        } else {
          finishCopy(key, each);
        }
      }
    }
    return new Result.Cleared(rows);
  }

  /**
   * Ends a copy order. The copy becomes valid if it is sealed at exactly the decided position.
   * Otherwise it is deleted, unless it may hold data that was acknowledged before a metadata
   * restore.
   */
  private void finishCopy(ReplicaKey key, SettledOrder settled) {
    arriving.delete(key);
    ChunkRow row = chunks.get(settled.chunk());
    ChunkRow.Decision decision = row == null ? null : row.decision();
    if (row == null || decision == null) {
      drop(key);
    } else if (settled.kind() == SettledOrder.Kind.COPIED && settled.at().equals(decision.at())) {
      chunks.put(row.withValid(key.store()));
    } else if (index.isRestored(row.id()) && !settled.at().equals(decision.at())) {
      chunks.put(row.without(key.store()));
    } else {
      dismiss(row, key.store());
    }
  }

  /** Removes an unwanted replica, unless too few valid ones would remain. */
  public Result dismiss(Command.DismissReplica command) {
    ChunkRow row = chunks.get(command.chunk());
    ChunkRow.Decision decision = row == null ? null : row.decision();
    if (row == null
        || decision == null
        || row.isRemoved()
        || !row.isReplica(command.store())
        || (row.isValid(command.store())
            && decision.valid().size() - 1
                < Math.max(isReplaceable(row) ? 0 : 1, command.keep()))) {
      return new Result.Cleared(0);
    }
    ReplicaKey key = new ReplicaKey(command.store(), row.id().value());
    if (arriving.get(key) != null && index.isRestored(row.id())) {
      // The store may hold a replica from before the restore, so do not order a deletion.
      arriving.delete(key);
      chunks.put(row.without(command.store()));
    } else {
      dismiss(row, command.store());
    }
    return new Result.Cleared(1);
  }

  /** Whether a chunk can be made again without any replica. */
  private boolean isReplaceable(ChunkRow row) {
    return row.isFragment()
        ? index.stripeOf(row).canRebuild(row.id(), (fragment, store) -> true)
        : tiers.hasIntactImage(row.id());
  }

  /**
   * Removes a replica from its chunk without deleting it. Does nothing if the replica is valid, or
   * has confirmed the seal in the meantime.
   */
  public Result setAside(Command.SetAside command) {
    ChunkRow row = chunks.get(command.chunk());
    if (row == null || !index.mayBeLonger(row, command.store())) {
      return new Result.Cleared(0);
    }
    unconfirmed.delete(new ReplicaKey(command.store(), row.id().value()));
    chunks.put(row.without(command.store()));
    return new Result.Cleared(1);
  }

  /**
   * Cancels the orders to delete replicas of existing chunks after a restore. The lost masters may
   * have copied such a replica again, and it may now be the only one. Intact replicas are adopted
   * when their chunkservers list them.
   */
  public void cancelDrops() {
    List<ReplicaKey> cancelled = new ArrayList<>();
    try (Cursor<ReplicaKey, Long> cursor = garbage.scan(null, null)) {
      while (cursor.next()) {
        ReplicaKey key = cursor.key();
        if (chunks.get(new ChunkId(key.chunk())) != null) {
          cancelled.add(key);
        }
      }
    }
    cancelled.forEach(garbage::delete);
  }

  /** Orders the deletion of replicas that no chunk lists. */
  public Result dropOrphans(Command.DropOrphans command) {
    int rows = 0;
    for (ChunkId each : command.chunks()) {
      ChunkRow row = chunks.get(each);
      boolean neverAllocated = each.value() >= counters.get(Counter.NEXT_CHUNK);
      // The lost masters may have made this replica, and it may now be the only one.
      boolean spared =
          row == null
              ? index.isSpared(each) && !index.isDiscarded(each) && !index.wasFreed(each)
              : index.isRestored(each);
      if (!neverAllocated
          && !spared
          && !index.isPlanned(each)
          && (row == null || (!row.isOpen() && !row.isReplica(command.store())))) {
        if (row == null) {
          new ChunkReservations(counters).revoke(each);
        }
        drop(new ReplicaKey(command.store(), each.value()));
        rows++;
      }
    }
    return new Result.Cleared(rows);
  }
}
