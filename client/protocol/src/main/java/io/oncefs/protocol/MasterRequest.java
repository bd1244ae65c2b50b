package io.oncefs.protocol;

import static io.oncefs.common.Checks.argument;
import static io.oncefs.protocol.CallContext.Role.ADMIN;
import static io.oncefs.protocol.CallContext.Role.CHUNKSERVER;
import static io.oncefs.protocol.CallContext.Role.CLIENT;
import static io.oncefs.protocol.CallContext.Role.MASTER;

import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a master is asked. Each gets one {@link MasterReply}. */
public sealed interface MasterRequest {

  /** A change that carries the request id under which its result is remembered. */
  sealed interface Change extends MasterRequest
      permits CreateFile,
          MakeDirectory,
          Rename,
          Delete,
          Undelete,
          Expunge,
          Touch,
          FileChange,
          TransactionChange,
          SecurityChange {
    RequestId request();

    /** The feature level that a cluster needs to log this change. */
    default FeatureLevel level() {
      return FeatureLevel.V1;
    }
  }

  /**
   * Creates an empty file.
   *
   * @param parents make missing directories above it
   * @param exclusive fail if it exists; otherwise an existing file is the answer
   */
  @SentBy(CLIENT)
  record CreateFile(
      RequestId request, String path, FileOptions options, boolean parents, boolean exclusive)
      implements Change {}

  /** Creates a directory; with {@code parents} those above it, and one that exists is fine. */
  @SentBy(CLIENT)
  record MakeDirectory(RequestId request, String path, boolean parents) implements Change {}

  /**
   * Moves a file or directory; the target must not exist, its parent must.
   *
   * @param replace a file may take the place of another file, which is deleted in the same step
   */
  @SentBy(CLIENT)
  record Rename(RequestId request, String from, String to, boolean replace) implements Change {}

  /** Removes a file or directory. */
  @SentBy(CLIENT)
  record Delete(RequestId request, String path, boolean recursive) implements Change {}

  /**
   * Takes back the latest deletion of what was at {@code path}, while it is in the trash.
   *
   * @param to where it goes; must not exist, its parent must
   */
  @SentBy(CLIENT)
  record Undelete(RequestId request, String path, String to) implements Change {}

  /**
   * Gives up deletions before their time: they cannot be taken back any more.
   *
   * @param deletions {@link TrashMark#order} of each, at most {@link Limits#PAGE_MAX}; those that
   *     are not in the trash any more are passed over
   */
  @SentBy(CLIENT)
  record Expunge(RequestId request, List<Long> deletions) implements Change {
    public Expunge {
      deletions = List.copyOf(deletions);
    }
  }

  /** Sets a file's or directory's modification time to the leader's clock. */
  @SentBy(CLIENT)
  record Touch(RequestId request, String path) implements Change {}

  /** A linearizable read, which any master answers. */
  sealed interface Look extends MasterRequest {}

  /**
   * A read by one who asks other masters for their terms at the same time: a leader may answer with
   * {@link MasterReply.Claimed}. Any other answer is what the read alone would have got.
   */
  @SentBy(CLIENT)
  record Witnessed(Look look) implements MasterRequest {}

  /** What is at a path. */
  @SentBy(CLIENT)
  record Stat(String path) implements Look {}

  /** For holders of an id, whatever its path is now. */
  @SentBy(CLIENT)
  record StatFile(FileId file) implements Look {}

  /**
   * By ascending name.
   *
   * @param startAfter the last name of the page before; empty for the first page
   */
  @SentBy(CLIENT)
  record ListDirectory(String path, String startAfter, int max) implements Look {}

  /**
   * The file's chunks from the one that covers {@code offset} on, in order.
   *
   * @param offset {@link Long#MAX_VALUE} for the last chunk only
   * @param deletedToo also of a file in the trash, for who reads it. Who appends has to hear that
   *     it was deleted.
   * @param extents whether the caller understands extents; clients of release 09ea0a7b do not
   */
  @SentBy(CLIENT)
  record ListChunks(FileId file, long offset, int max, boolean deletedToo, boolean extents)
      implements Look {
    public ListChunks(FileId file, long offset, int max, boolean deletedToo) {
      this(file, offset, max, deletedToo, true);
    }

    /** Of a file that was not deleted. */
    public ListChunks(FileId file, long offset, int max) {
      this(file, offset, max, false);
    }
  }

  /** Reads the attributes, retention and quota of what is at a path. */
  @SentBy(CLIENT)
  record GetProperties(String path) implements Look {}

  /**
   * Lists the snapshots, oldest first.
   *
   * @param startAfter {@link MasterReply.Snapshots#next} of the previous page; 0 for the first page
   */
  @SentBy(CLIENT)
  record ListSnapshots(long startAfter, int max) implements Look {}

  /** Reads a transaction that is undecided or whose decision is still kept. */
  @SentBy(CLIENT)
  record GetTransaction(long transaction) implements Look {}

  /** Reads the last committed transaction with a name. */
  @SentBy(CLIENT)
  record GetLastCommit(String name) implements Look {}

  /**
   * Lists the undecided transactions, oldest first.
   *
   * @param startAfter {@link MasterReply.Transactions#next} of the previous page; 0 for the first
   */
  @SentBy(CLIENT)
  record ListTransactions(long startAfter) implements Look {}

  /** Where a chunk lies, and where it is sealed if it is. */
  @SentBy({CLIENT, CHUNKSERVER})
  record DescribeChunk(ChunkId chunk) implements Look {}

  /**
   * Compare-and-set: open the next tail, if the file's last chunk is still {@code predecessor}. If
   * another tail is open already it is the answer.
   *
   * @param predecessor the last chunk the caller knows of, which is sealed; null if none
   * @param beside the client whose other tails it should share servers with; null if it should lie
   *     where there is the least to do
   */
  @SentBy(CLIENT)
  record OpenTail(FileId file, @Nullable ChunkId predecessor, @Nullable Id128 beside)
      implements MasterRequest {}

  /**
   * Seal a chunk. Answered when the decision is applied.
   *
   * @param clean set by a primary that has fenced itself with everything committed (a full chunk)
   * @param wantTail an appender waits: open the next tail with it
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record SealChunk(ChunkId chunk, SealReason reason, @Nullable CleanSeal clean, boolean wantTail)
      implements MasterRequest {}

  /**
   * The primary's claim that all replicas of a full chunk stand at exactly {@code at}.
   *
   * @param at after batch 0 at least, because the chunk has not begun without it
   * @param bytesPerSecond how fast the chunk was filled, which affects the placement of the next
   *     one; 0 if unknown
   */
  record CleanSeal(Position at, long bytesPerSecond) {
    public CleanSeal {
      argument(
          at.lsn() >= 1 && at.length() <= Limits.CHUNK_BYTES_MAX, "invalid chunk position %s", at);
    }
  }

  /**
   * Asks whether there is a leader that could seal this full chunk and open the next one. The
   * primary keeps admitting appends until it gets any answer.
   */
  @SentBy(CHUNKSERVER)
  record ConfirmLeader(ChunkId chunk) implements MasterRequest {}

  /** Who asks for a seal, and why; for the metrics and the log. */
  enum SealReason {
    CHUNK_FULL,
    REPLICA_BROKEN,
    REPLICA_SILENT,
    PRIMARY_UNREACHABLE,
    PRIMARY_RESTARTED,
    LEASE_EXPIRED,
    TAIL_NOT_STARTED,
    UNDER_REPLICATED,
    REQUESTED
  }

  /**
   * A chunkserver's start: logged. Until it is applied the server takes no appends.
   *
   * @param highestChunk the largest chunk id the store has heard of, 0 if of none: masters that
   *     have not given it out yet have forgotten something
   * @param startId random bits of this start: a copy of the store's directory may come with the
   *     same generation; null if it does not say
   * @param supportedLevel the number of the newest {@link FeatureLevel} that the server supports
   */
  @SentBy(CHUNKSERVER)
  record RegisterServer(
      ClusterId cluster,
      StoreId store,
      Generation generation,
      long highestChunk,
      String address,
      String httpAddress,
      String rack,
      @Nullable Id128 startId,
      int supportedLevel)
      implements MasterRequest {
    /** Creates the request of a server of this build. */
    public RegisterServer(
        ClusterId cluster,
        StoreId store,
        Generation generation,
        long highestChunk,
        String address,
        String httpAddress,
        String rack,
        @Nullable Id128 startId) {
      this(
          cluster,
          store,
          generation,
          highestChunk,
          address,
          httpAddress,
          rack,
          startId,
          FeatureLevel.LATEST.number());
    }
  }

  /**
   * To every master, leader or not; renews the lease.
   *
   * @param sealedHere chunks whose seal this server has carried out, named by the last answer
   * @param supportedLevel the number of the newest {@link FeatureLevel} that the server supports
   */
  @SentBy(CHUNKSERVER)
  record Heartbeat(
      ClusterId cluster,
      StoreId store,
      Generation generation,
      long capacityBytes,
      long freeBytes,
      long chunks,
      List<ChunkId> sealedHere,
      int supportedLevel)
      implements MasterRequest {
    public Heartbeat {
      sealedHere = List.copyOf(sealedHere);
    }

    /** Creates the heartbeat of a server of this build. */
    public Heartbeat(
        ClusterId cluster,
        StoreId store,
        Generation generation,
        long capacityBytes,
        long freeBytes,
        long chunks,
        List<ChunkId> sealedHere) {
      this(
          cluster,
          store,
          generation,
          capacityBytes,
          freeBytes,
          chunks,
          sealedHere,
          FeatureLevel.LATEST.number());
    }
  }

  /**
   * Linearizable: what a server is to copy and to drop. It does neither for any other reason than
   * the answer to a question of its own, so an order that was delayed, repeated or given by a node
   * that no longer leads has no effect.
   *
   * @param from the first chunk to look at for drops: 1, or where the answer before said
   * @param max orders of each kind, at most {@link io.oncefs.common.Limits#PAGE_MAX}
   */
  @SentBy(CHUNKSERVER)
  record FetchOrders(ClusterId cluster, StoreId store, Generation generation, ChunkId from, int max)
      implements MasterRequest {}

  /** What came of orders: logged. Each is ordered again until this was answered. */
  @SentBy(CHUNKSERVER)
  record SettleOrders(ClusterId cluster, StoreId store, List<SettledOrder> settled)
      implements MasterRequest {
    public SettleOrders {
      settled = List.copyOf(settled);
    }
  }

  /**
   * What came of one order.
   *
   * @param number of the order
   * @param at where a copy is sealed, or was sealed before it went bad; {@link Position#ZERO} for
   *     all else
   */
  record SettledOrder(long number, ChunkId chunk, Kind kind, Position at) {
    /** How it came out. */
    public enum Kind {
      /** There is no trace of the chunk on the server. */
      DROPPED,
      /** The copy is complete, verified and durable. */
      COPIED,
      /** The copy cannot be made here: what there is of it has to go. */
      NOT_COPIED
    }
  }

  /**
   * An operator says what a server is to do; answered when it is logged. {@code LEFT} is for the
   * leader to say.
   *
   * @param forMillis how long a maintenance lasts; 0 for the other duties
   */
  @SentBy(ADMIN)
  record AssignDuty(StoreId store, AdminState duty, long forMillis) implements MasterRequest {}

  /** Whether replicas are moved to other racks and emptier servers; answered when it is logged. */
  @SentBy(ADMIN)
  record SwitchBalancing(boolean on) implements MasterRequest {}

  /** Raises the cluster to at least this level, if every server supports it. */
  @SentBy(ADMIN)
  record RaiseFeatureLevel(FeatureLevel level) implements MasterRequest {}

  /**
   * A replica was read and is not what was written. The leader has it read once more before it
   * believes that; answered at once.
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record ReportDamage(ChunkId chunk, StoreId store) implements MasterRequest {}

  /**
   * What was deleted and can be taken back, by path and then by age, oldest first.
   *
   * @param startAfter the last entry of the page before; null for the first page
   */
  @SentBy(CLIENT)
  record ListTrash(@Nullable TrashMark startAfter, int max) implements Look {}

  /**
   * Where a page of the trash ends.
   *
   * @param order counts deletions: never used twice
   */
  record TrashMark(String path, long order) {}

  /** Reads the owner, group and mode of what is at a path. */
  @SentBy(CLIENT)
  record GetPermission(String path) implements Look {}

  /** Lists the caller's bearer tokens, or all of them for an administrator, by ascending id. */
  @SentBy(CLIENT)
  record ListTokens(String startAfter, int max) implements Look {}

  /** Asks who the master takes the caller for. */
  @SentBy({CLIENT, CHUNKSERVER, MASTER})
  record WhoAmI() implements MasterRequest {}

  /** The registry as the node that answers sees it. */
  @SentBy(ADMIN)
  record ListServers() implements MasterRequest {}

  /** Who this node is and which cluster it serves; never needs a leader. */
  @SentBy({CLIENT, ADMIN, CHUNKSERVER, MASTER})
  record Identify() implements MasterRequest {}
}
