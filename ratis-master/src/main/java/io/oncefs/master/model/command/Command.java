package io.oncefs.master.model.command;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.TimeMarks;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes a change of the master's state. The state changes only through commands. */
public sealed interface Command {
  /** Calls the method of {@code cases} for this kind of command. */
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

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.change(this);
    }
  }

  /**
   * Opens a file's next tail if its last chunk is still the named predecessor.
   *
   * @param candidates in order of preference; the first ones whose registration is unchanged are
   *     used
   * @param recordBytes the size of a record that the tail must be able to hold; 0 if none is known,
   *     and below feature level 4
   */
  record OpenTail(
      FileId file, @Nullable ChunkId predecessor, List<Candidate> candidates, int recordBytes)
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
   * Proposes where a chunk ends. The first seal in the log decides, and a later one returns that
   * decision.
   *
   * @param valid the replicas that hold everything below {@code at}
   * @param nextTail candidates for the next tail; null if none is wanted
   * @param planned null, except in entries of release 09ea0a7b: a prepared chunk that becomes the
   *     next tail if it still can
   * @param appendedMillis the time of the last append to the chunk; 0 if no replica knows it
   * @param uncommitted the parts of transactions in the chunk that the log may not have committed
   * @param times when its bytes were stored, as far as a replica knows
   */
  record Seal(
      ChunkId chunk,
      Position at,
      List<StoreId> valid,
      @Nullable List<Candidate> nextTail,
      @Nullable PlannedChunk planned,
      long appendedMillis,
      UncommittedParts uncommitted,
      TimeMarks times)
      implements Command {
    public Seal {
      valid = List.copyOf(valid);
      nextTail = nextTail == null ? null : List.copyOf(nextTail);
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
  record PlanChunk(ChunkId predecessor) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.planChunk(this);
    }
  }

  /**
   * Registers the start of a chunkserver in a generation.
   *
   * @param highestChunk the largest chunk id that it knows; 0 if it knows none
   * @param startId a random id of this start; null if it reported none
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
   * Sets a chunkserver's admin state.
   *
   * @param forMillis the duration of maintenance, in cluster time
   */
  record AssignDuty(StoreId store, AdminState adminState, long forMillis) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.assignDuty(this);
    }
  }

  /**
   * Enables or disables the balancer, which moves replicas to other racks and emptier chunkservers.
   */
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

  /** Records that replicas have processed their seals. */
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
   * Permanently deletes the expired entries of the trash.
   *
   * @param keptMillis how long entries stay in the trash, in cluster time
   * @param rows the most entries to delete
   */
  record EmptyTrash(long keptMillis, int rows) implements Command {
    /** Deletes nothing. Like every entry, it advances the stored cluster time. */
    public static final EmptyTrash NONE = new EmptyTrash(0, 0);

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.emptyTrash(this);
    }
  }

  /** Orders stores to copy sealed chunks. Plans that are no longer possible are skipped. */
  record PlanCopies(List<CopyPlan> plans) implements Command {
    public PlanCopies {
      plans = List.copyOf(plans);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.planCopies(this);
    }
  }

  /** Records the results that a store has reported for its orders. */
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
   * Removes a replica of a sealed chunk, and orders its store to delete it. The replica is damaged,
   * lost, in excess, or an abandoned copy.
   *
   * @param keep the command does nothing if fewer valid replicas would remain. It counts as at
   *     least 1, unless the chunk has an intact image.
   */
  record DismissReplica(ChunkId chunk, StoreId store, int keep) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.dismissReplica(this);
    }
  }

  /**
   * Removes a replica that has not applied its chunk's seal, but does not delete it. Before a
   * metadata restore, the lost masters may have sealed it at a later position.
   */
  record SetAside(ChunkId chunk, StoreId store) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.setAside(this);
    }
  }

  /**
   * Orders a store to delete its replicas of these chunks, as far as the tables confirm that they
   * are orphans.
   */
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
   * Reclaims one batch of the rows of a deleted tree.
   *
   * @param root the top of the tree
   * @param rows the approximate row limit, which keeps the entry short
   */
  record Reclaim(FileId root, int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.reclaim(this);
    }
  }

  /**
   * Trims a file for its retention, unless the retention or the number of truncations has changed
   * since the leader chose the offset, or its locks have become stronger.
   *
   * @param minAgeMillis the minimum age that the leader has respected; 0 if the file had no lock
   */
  record TrimExpired(
      FileId file, long offset, long truncations, Retention retention, long minAgeMillis)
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

  /**
   * Moves a file that its retention has emptied to the trash, if that is still due. It needs
   * feature level 11.
   *
   * @param witness a younger file that stays, and shows readers that bytes have expired
   */
  record DeleteEmptied(FileId file, FileId witness) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.deleteEmptied(this);
    }
  }

  /** Starts to free the pinned chunk of a finished file. It needs feature level 11. */
  record HandOverWriters(FileId file, List<Candidate> candidates) implements Command {
    public HandOverWriters {
      candidates = List.copyOf(candidates);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.handOverWriters(this);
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

  /**
   * Commits a round of small transactions, whose parts are stored in the tails of their targets. It
   * commits all of them or none.
   *
   * @param votes one for each target that gets bytes
   */
  record CommitRound(List<RoundVote> votes, List<RoundMember> members) implements Command {
    public CommitRound {
      votes = List.copyOf(votes);
      members = List.copyOf(members);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.commitRound(this);
    }
  }

  /** Reserves consecutive chunk ids for the small files that the leader is going to store. */
  record ReserveChunks(int count) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.reserveChunks(this);
    }
  }

  /**
   * Applies a put whose content the leader has stored. Like a {@link Change}, it is applied once
   * for its request id. A chunk that does not become the file's is deleted.
   *
   * @param put the request without its content
   * @param user null if no permissions apply
   */
  record PublishFile(PutFile put, @Nullable User user, UnpublishedChunk chunk) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.publishFile(this);
    }
  }

  /**
   * Applies steps to images. Those that are no longer possible are skipped, and the result counts
   * the others.
   */
  record ChangeImages(List<ImageStep> steps) implements Command {
    public ChangeImages {
      steps = List.copyOf(steps);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.changeImages(this);
    }
  }

  /** Deletes at most {@code rows} events that their feeds no longer keep. */
  record ExpireEvents(int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.expireEvents(this);
    }
  }

  /** Adds at most this many chunks to the digests of replicas. It needs feature level 9. */
  record ExtendDigests(int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.extendDigests(this);
    }
  }

  /**
   * Checks at most this many chunks for the index of off-goal chunks. It needs feature level 11.
   */
  record IndexChunks(int rows) implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.indexChunks(this);
    }
  }

  /**
   * Makes a chunk that only lost masters knew of the open tail of its file, or of a file in {@code
   * /lost+found}. An ordinary seal then ends it. It needs feature level 9.
   *
   * @param file the file that the chunk's description names
   * @param predecessor the chunk that it follows, or null; its replicas are not logged
   * @param replication the number of replicas that it was opened with
   * @param replicas the replicas that were found
   * @param apart whether it must not be added to its own file
   */
  record AdoptChunk(
      ChunkId chunk,
      FileId file,
      long start,
      long capacity,
      @Nullable Predecessor predecessor,
      int replication,
      List<Replica> replicas,
      boolean apart)
      implements Command {
    public AdoptChunk {
      replicas = List.copyOf(replicas);
    }

    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.adoptChunk(this);
    }
  }

  /**
   * Lets the files from before a restore grow again, and aborts the open transactions from before
   * it. It needs feature level 9.
   */
  record EndSalvage() implements Command {
    @Override
    public <R> R choose(Cases<R> cases) {
      return cases.endSalvage(this);
    }
  }

  /** Visits a command, with one method for each kind. */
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

    R commitRound(CommitRound command);

    R reserveChunks(ReserveChunks command);

    R publishFile(PublishFile command);

    R changeImages(ChangeImages command);

    R expireEvents(ExpireEvents command);

    R extendDigests(ExtendDigests command);

    R handOverWriters(HandOverWriters command);

    R deleteEmptied(DeleteEmptied command);

    R indexChunks(IndexChunks command);

    R adoptChunk(AdoptChunk command);

    R endSalvage(EndSalvage command);
  }
}
