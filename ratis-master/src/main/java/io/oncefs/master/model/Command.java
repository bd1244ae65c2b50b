package io.oncefs.master.model;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.FeatureLevel;
import io.oncefs.protocol.FileProperties.Retention;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.security.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of the master's state. Nothing else changes it. */
public sealed interface Command {
  /** The branch for this kind of command. */
  <R> R choose(Cases<R> cases);

  /**
   * A namespace change that a client asked for, validated and with defaults filled in. It is
   * applied once, however often it is logged, for as long as its request id is remembered.
   */
  record Change(MasterRequest.Change change, @Nullable User user) implements Command {
    /** A change without a user, to which no permissions apply. */
    public Change(MasterRequest.Change change) {
      this(change, null);
    }

    /** The feature level that a cluster needs to log this command. */
    public FeatureLevel level() {
      return user == null || change.level().includes(FeatureLevel.V3)
          ? change.level()
          : FeatureLevel.V3;
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.change(this);
    }
  }

  /**
   * Opens a file's next tail if its last chunk is still the one named.
   *
   * @param candidates best first; the first ones that are still registered so are taken
   */
  record OpenTail(FileId file, @Nullable ChunkId predecessor, List<Candidate> candidates)
      implements Command {
    public OpenTail {
      candidates = List.copyOf(candidates);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.openTail(this);
    }
  }

  /**
   * Proposes where a chunk ends. The first one logged decides; a later one hears that decision.
   *
   * @param valid the replicas that hold everything below {@code at}
   * @param nextTail candidates for the tail that follows; null if none is wanted
   * @param planned null, except in entries of release 09ea0a7b: a prepared chunk that follows
   *     instead if it still can
   * @param appendedMillis the time of the last append to the chunk; 0 if no replica knows it
   */
  record Seal(
      ChunkId chunk,
      Position at,
      List<StoreId> valid,
      @Nullable List<Candidate> nextTail,
      @Nullable PlannedChunk planned,
      long appendedMillis)
      implements Command {
    public Seal {
      valid = List.copyOf(valid);
      nextTail = nextTail == null ? null : List.copyOf(nextTail);
    }

    public Seal(
        ChunkId chunk,
        Position at,
        List<StoreId> valid,
        @Nullable List<Candidate> nextTail,
        @Nullable PlannedChunk planned) {
      this(chunk, at, valid, nextTail, planned, 0);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.seal(this);
    }
  }

  /**
   * Reserves the id of a chunk that may follow this open one. Only release 09ea0a7b logs it; later
   * releases still apply it.
   */
  record PlanChunk(ChunkId behind) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.planChunk(this);
    }
  }

  /**
   * A chunkserver has started under this generation.
   *
   * @param highestChunk the largest chunk id it has heard of, 0 if of none
   * @param startId random bits of this start; null if it does not say
   */
  record RegisterServer(
      StoreId store,
      Generation generation,
      long highestChunk,
      String address,
      String httpAddress,
      String rack,
      @Nullable Id128 startId)
      implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.registerServer(this);
    }
  }

  /**
   * What a server is to do from now on.
   *
   * @param forMillis of led time that a maintenance lasts
   */
  record AssignDuty(StoreId store, AdminState duty, long forMillis) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.assignDuty(this);
    }
  }

  /** Whether replicas are moved to other racks and emptier servers. */
  record SwitchBalancing(boolean on) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.switchBalancing(this);
    }
  }

  /** Raises the cluster to at least this feature level. */
  record RaiseFeatureLevel(FeatureLevel level) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.raiseFeatureLevel(this);
    }
  }

  /** Replicas that have heard of their seals. */
  record ConfirmSeals(List<SealConfirmation> confirmations) implements Command {
    public ConfirmSeals {
      confirmations = List.copyOf(confirmations);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.confirmSeals(this);
    }
  }

  /**
   * Gives up what has been in the trash for as long as it is kept: nothing can be taken back from
   * then on.
   *
   * @param keptMillis of led time
   * @param rows at most so many go
   */
  record EmptyTrash(long keptMillis, int rows) implements Command {
    /** Changes nothing but what every entry does: it says how late it is. */
    public static final EmptyTrash NONE = new EmptyTrash(0, 0);

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.emptyTrash(this);
    }
  }

  /** Orders a store to copy sealed chunks; what cannot be ordered (any more) is passed over. */
  record PlanCopies(List<CopyPlan> plans) implements Command {
    public PlanCopies {
      plans = List.copyOf(plans);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.planCopies(this);
    }
  }

  /** What a store says has come of its orders. */
  record SettleOrders(StoreId store, List<SettledOrder> settled) implements Command {
    public SettleOrders {
      settled = List.copyOf(settled);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.settleOrders(this);
    }
  }

  /**
   * A replica of a sealed chunk is not wanted (any more): it is damaged, lost, one too many, or a
   * copy that comes to nothing. The store is ordered to drop it.
   *
   * @param keep so many valid replicas must be left, or nothing happens; at least 1
   */
  record DismissReplica(ChunkId chunk, StoreId store, int keep) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.dismissReplica(this);
    }
  }

  /**
   * A replica that has not carried out the seal of its chunk is none of it any more, and is not
   * dropped: lost masters may have sealed it further on.
   */
  record SetAside(ChunkId chunk, StoreId store) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.setAside(this);
    }
  }

  /** A store holds chunks that nobody expects there; those that are right so are ordered away. */
  record DropOrphans(StoreId store, List<ChunkId> chunks) implements Command {
    public DropOrphans {
      chunks = List.copyOf(chunks);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.dropOrphans(this);
    }
  }

  /**
   * Clears away one step of a deleted tree.
   *
   * @param root of it
   * @param rows at most about this many go, so that no entry takes long
   */
  record Reclaim(FileId root, int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.reclaim(this);
    }
  }

  /**
   * Trims a file for its retention, unless the retention or the number of truncations has changed
   * since the leader chose the offset.
   */
  record TrimExpired(FileId file, long offset, long truncations, Retention retention)
      implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.trimExpired(this);
    }
  }

  /** Drops at most {@code rows} extents that lie before the first readable offset of a file. */
  record ReleaseExtents(FileId file, int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.releaseExtents(this);
    }
  }

  /** Copies about {@code rows} more rows into the snapshot that is being built, or completes it. */
  record ContinueSnapshot(int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.continueSnapshot(this);
    }
  }

  /**
   * Aborts transactions that have passed their deadline, and forgets old decisions, in about {@code
   * rows} rows.
   */
  record ExpireTransactions(int rows) implements Command {

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.expireTransactions(this);
    }
  }

  /** One method for each kind of command. */
  interface Cases<R> {
    R change(Change command);

    R openTail(OpenTail command);

    R seal(Seal command);

    R planChunk(PlanChunk command);

    R registerServer(RegisterServer command);

    R assignDuty(AssignDuty command);

    R switchBalancing(SwitchBalancing command);

    R raiseFeatureLevel(RaiseFeatureLevel command);

    R confirmSeals(ConfirmSeals command);

    R emptyTrash(EmptyTrash command);

    R planCopies(PlanCopies command);

    R settleOrders(SettleOrders command);

    R dismissReplica(DismissReplica command);

    R setAside(SetAside command);

    R dropOrphans(DropOrphans command);

    R reclaim(Reclaim command);

    R trimExpired(TrimExpired command);

    R releaseExtents(ReleaseExtents command);

    R continueSnapshot(ContinueSnapshot command);

    R expireTransactions(ExpireTransactions command);
  }
}
