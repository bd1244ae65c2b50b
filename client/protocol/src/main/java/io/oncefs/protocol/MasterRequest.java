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
import io.oncefs.common.RefusedBatches;
import io.oncefs.common.StoreId;
import io.oncefs.common.UserLoad;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.FeedListing;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.file.FileOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to a master. Each gets one {@link MasterReply}. */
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
          BeginAndCommit,
          SecurityChange,
          TierChange,
          MirrorChange {
    RequestId request();
  }

  /**
   * Creates an empty file.
   *
   * @param parents whether to create missing parent directories
   * @param exclusive whether to fail if the file exists. Otherwise the existing file is returned.
   */
  @SentBy(CLIENT)
  record CreateFile(
      RequestId request, String path, FileOptions options, boolean parents, boolean exclusive)
      implements Change {}

  /**
   * Creates a directory. With {@code parents}, it also creates missing parents and accepts an
   * existing directory.
   */
  @SentBy(CLIENT)
  record MakeDirectory(RequestId request, String path, boolean parents) implements Change {}

  /**
   * Moves a file or directory. The target must not exist, and its parent must.
   *
   * @param replace whether a file may replace another file, which is deleted in the same step
   */
  @SentBy(CLIENT)
  record Rename(RequestId request, String from, String to, boolean replace) implements Change {}

  /** Removes a file or directory. */
  @SentBy(CLIENT)
  record Delete(RequestId request, String path, boolean recursive) implements Change {}

  /**
   * Restores the latest deletion of {@code path} from the trash.
   *
   * @param to where to restore it. This must not exist, and its parent must.
   */
  @SentBy(CLIENT)
  record Undelete(RequestId request, String path, String to) implements Change {}

  /**
   * Removes entries from the trash permanently.
   *
   * @param deletions the {@link TrashMark#order} of each, at most {@link Limits#PAGE_MAX}. Those
   *     that are no longer in the trash are ignored.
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
  sealed interface Query extends MasterRequest {}

  /**
   * A query whose sender also asks other masters for their terms. A leader may answer with {@link
   * MasterReply.Claimed}. Any other reply is the same as for the query alone.
   */
  @SentBy(CLIENT)
  record Witnessed(Query query) implements MasterRequest {}

  /**
   * Reads the status of a path.
   *
   * @param forAppend whether the caller needs the permission to write it.
   * @param forRead whether to send {@link MasterReply.Contents} too.
   * @param rack as in {@link ListChunks}
   */
  @SentBy(CLIENT)
  record Stat(String path, boolean forAppend, boolean forRead, String rack) implements Query {
    public Stat(String path) {
      this(path, false, false, "");
    }

    public static Stat forAppend(String path) {
      return new Stat(path, true, false, "");
    }

    public static Stat forRead(String path, String rack) {
      return new Stat(path, false, true, rack);
    }
  }

  /** Reads the status of a file or directory by its id. */
  @SentBy(CLIENT)
  record StatFile(FileId file) implements Query {}

  /**
   * Lists a directory by ascending name.
   *
   * @param startAfter the last name of the previous page; empty for the first page
   */
  @SentBy(CLIENT)
  record ListDirectory(String path, String startAfter, int max) implements Query {}

  /**
   * Lists a file's chunks in order, starting with the one that covers {@code offset}.
   *
   * @param offset {@link Long#MAX_VALUE} for the last chunk only
   * @param deletedToo whether a file in the trash is found too. Readers set it, but writers must
   *     learn of the deletion.
   * @param sinceMillis if set, the listing skips the bytes that were stored before this wall-clock
   *     time, and has {@link MasterReply.ChunkTimes}.
   * @param awaitSalvage whether the request is refused as unavailable while a salvage may still put
   *     chunks back into the file.
   * @param rack the caller's rack, in which chunks that have an image should be served; empty if it
   *     has none
   */
  @SentBy(CLIENT)
  record ListChunks(
      FileId file,
      long offset,
      int max,
      boolean deletedToo,
      @Nullable Long sinceMillis,
      boolean awaitSalvage,
      String rack)
      implements Query {

    public ListChunks(FileId file, long offset, int max, boolean deletedToo) {
      this(file, offset, max, deletedToo, null, false, "");
    }

    /** Lists the chunks of a file that is not in the trash. */
    public ListChunks(FileId file, long offset, int max) {
      this(file, offset, max, false);
    }

    public ListChunks since(long wallMillis) {
      return new ListChunks(file, offset, max, deletedToo, wallMillis, awaitSalvage, rack);
    }

    /** Asks for a listing from which the caller may conclude that a record is not in the file. */
    public ListChunks afterSalvage() {
      return new ListChunks(file, offset, max, deletedToo, sinceMillis, true, rack);
    }

    public ListChunks fromRack(String callerRack) {
      return new ListChunks(file, offset, max, deletedToo, sinceMillis, awaitSalvage, callerRack);
    }

    /** Asks for the times of the chunks, and skips none. */
    public ListChunks withTimes() {
      return since(Long.MIN_VALUE);
    }
  }

  /**
   * Reads the attributes, retention and quota of a path.
   *
   * @param file if set, the answer is for this file wherever it is, also in the trash. The status
   *     of a deleted file has {@code path}.
   */
  @SentBy(CLIENT)
  record GetProperties(String path, @Nullable FileId file) implements Query {}

  /**
   * Lists the snapshots, oldest first.
   *
   * @param startAfter {@link MasterReply.Snapshots#next} of the previous page; 0 for the first page
   */
  @SentBy(CLIENT)
  record ListSnapshots(long startAfter, int max) implements Query {}

  /** Lists the quotas. {@code startAfter} is 0, or {@code next} of the previous page. */
  @SentBy(CLIENT)
  record ListQuotas(long startAfter) implements Query {}

  /** Lists the retentions. {@code startAfter} is 0, or {@code next} of the previous page. */
  @SentBy(CLIENT)
  record ListRetentions(long startAfter) implements Query {}

  /** Lists the storage policies. {@code startAfter} is 0, or {@code next} of the previous page. */
  @SentBy(CLIENT)
  record ListPolicies(long startAfter) implements Query {}

  /** Lists the locks. {@code startAfter} is 0, or {@code next} of the previous page. */
  @SentBy(CLIENT)
  record ListLocks(long startAfter) implements Query {}

  /** Lists the locks that protect a path, the nearest first. */
  @SentBy(CLIENT)
  record GetLocks(String path) implements Query {}

  /** Tells the leader that a gateway runs, and who uses it. The answer is {@code Noted}. */
  @SentBy(CallContext.Role.GATEWAY)
  record GatewayHeartbeat(
      String address, String version, List<UserLoad> users, List<RefusedBatches> refused)
      implements MasterRequest {
    public GatewayHeartbeat {
      users = List.copyOf(users);
      refused = List.copyOf(refused);
    }
  }

  /** Sums a page of all files. {@code startAfter} is 0, or {@code next} of the previous page. */
  @SentBy(CLIENT)
  record SumUsage(long startAfter) implements Query {}

  /** Reads the disk space of the live chunkservers, as the answering master sees them. */
  @SentBy(CLIENT)
  record GetCapacity() implements MasterRequest {}

  /** Reads the leader's cluster time. */
  @SentBy(CLIENT)
  record GetClusterTime() implements MasterRequest {}

  /** Reads a transaction that is undecided or whose decision is still kept. */
  @SentBy(CLIENT)
  record GetTransaction(long transaction) implements Query {}

  /** Reads the last committed transaction with a name. */
  @SentBy(CLIENT)
  record GetLastCommit(String name) implements Query {}

  /**
   * Lists the undecided transactions, oldest first.
   *
   * @param startAfter {@link MasterReply.Transactions#next} of the previous page; 0 for the first
   */
  @SentBy(CLIENT)
  record ListTransactions(long startAfter) implements Query {}

  /** Reads a chunk's replicas, and its seal position if it has one. */
  @SentBy({CLIENT, CHUNKSERVER})
  record DescribeChunk(ChunkId chunk) implements Query {}

  /**
   * Opens the next tail, if the file's last chunk is still {@code predecessor}. If another tail is
   * already open, the reply names that one.
   *
   * @param predecessor the last chunk that the caller knows, which is sealed; null if none
   * @param beside the client with whose other tails it should share servers; null for the least
   *     loaded servers
   * @param rack the writer's rack, which should have the primary of this and later tails; empty if
   *     it has none
   */
  @SentBy(CLIENT)
  record OpenTail(FileId file, @Nullable ChunkId predecessor, @Nullable Id128 beside, String rack)
      implements MasterRequest {}

  /**
   * Seals a chunk. The reply comes when the decision is applied.
   *
   * @param clean set by the primary of a full chunk that has fenced itself with everything
   *     committed
   * @param wantTail whether to open the next tail in the same step, because a writer is waiting
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record SealChunk(ChunkId chunk, SealReason reason, @Nullable CleanSeal clean, boolean wantTail)
      implements MasterRequest {}

  /**
   * The primary's claim that all replicas of a full chunk are at exactly {@code at}.
   *
   * @param at must include batch 0, without which the chunk has not started
   * @param bytesPerSecond how fast the chunk was filled, which affects the placement of the next
   *     one; 0 if unknown
   * @param recordBytes the size of a waiting record that did not fit into the chunk; 0 if there is
   *     none
   */
  record CleanSeal(Position at, long bytesPerSecond, int recordBytes) {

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

  /** The reason for a seal, for the metrics and the log. */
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
   * Logs a chunkserver's start. The server accepts no appends until this is applied.
   *
   * @param highestChunk the highest chunk id that the store knows, or 0. Masters that have not
   *     issued it yet have lost state.
   * @param startId a random id of this start, because a copy of the store's directory may register
   *     the same generation; null if the server sends none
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
      implements MasterRequest {}

  /**
   * Renews a chunkserver's lease. It is sent to every master, not only the leader.
   *
   * @param sealedHere the chunks from the last reply whose seals this server has applied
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
  }

  /**
   * Reads, linearizably, which replicas a server must copy and delete. A server acts only on the
   * reply to its own request, so a delayed or repeated order, or one from a deposed leader, has no
   * effect.
   *
   * @param from the first chunk to examine for deletion: 1, or {@code next} of the previous reply
   * @param max the most orders of each kind, up to {@link io.oncefs.common.Limits#PAGE_MAX}
   */
  @SentBy(CHUNKSERVER)
  record FetchOrders(ClusterId cluster, StoreId store, Generation generation, ChunkId from, int max)
      implements MasterRequest {}

  /** Logs the results of orders. Each order is issued again until its result is logged. */
  @SentBy(CHUNKSERVER)
  record SettleOrders(ClusterId cluster, StoreId store, List<SettledOrder> settled)
      implements MasterRequest {
    public SettleOrders {
      settled = List.copyOf(settled);
    }
  }

  /**
   * The result of one order.
   *
   * @param number the order's number
   * @param at where the copy is sealed, or was sealed before it went bad; otherwise {@link
   *     Position#ZERO}
   */
  record SettledOrder(long number, ChunkId chunk, Kind kind, Position at) {
    /** The kinds of result. */
    public enum Kind {
      /** The server has deleted its replica completely. */
      DROPPED,
      /** The copy is complete, verified and durable. */
      COPIED,
      /** The server cannot make the copy, and its partial replica must be deleted. */
      NOT_COPIED
    }
  }

  /**
   * Sets a server's admin state, and is answered once that is logged. Only the leader sets {@code
   * LEFT}.
   *
   * @param forMillis how long a maintenance lasts; 0 for the other states
   */
  @SentBy(ADMIN)
  record AssignDuty(StoreId store, AdminState duty, long forMillis) implements MasterRequest {}

  /**
   * Switches the balancing of replicas across racks and servers on or off. It is answered once that
   * is logged.
   */
  @SentBy(ADMIN)
  record SwitchBalancing(boolean on) implements MasterRequest {}

  /** Raises the cluster to at least this level, if every server supports it. */
  @SentBy(ADMIN)
  record RaiseFeatureLevel(FeatureLevel level) implements MasterRequest {}

  /**
   * Reports a replica that failed a checksum. It is answered at once, and the leader verifies the
   * replica before it acts.
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record ReportDamage(ChunkId chunk, StoreId store) implements MasterRequest {}

  /**
   * Lists the trash by path, and then oldest first.
   *
   * @param startAfter the last entry of the previous page; null for the first page
   * @param prefix the listing is complete at the first path that does not begin with it.
   */
  @SentBy(CLIENT)
  record ListTrash(@Nullable TrashMark startAfter, int max, String prefix) implements Query {}

  /**
   * The position of an entry in the trash.
   *
   * @param order numbers the deletions, and is never reused
   */
  record TrashMark(String path, long order) {}

  /**
   * Reads the owner, group and mode of a path.
   *
   * @param copyTo unless it is empty, asks instead for the {@link
   *     io.oncefs.protocol.security.CopyLimit} of a copy at that path
   */
  @SentBy(CLIENT)
  record GetPermission(String path, String copyTo) implements Query {
    public GetPermission(String path) {
      this(path, "");
    }
  }

  /** Lists the caller's bearer tokens, or all of them for an administrator, by ascending id. */
  @SentBy(CLIENT)
  record ListTokens(String startAfter, int max) implements Query {}

  /** Asks as whom the master has authenticated the caller. */
  @SentBy({CLIENT, CHUNKSERVER, MASTER})
  record WhoAmI() implements MasterRequest {}

  /**
   * Reads the events of a directory tree. Once there are no further ones, the same reply continues
   * a listing, so that each listed entry is valid at its place among the events.
   *
   * @param from null for the current end of the nearest feed at or above the path
   * @param listing null to list nothing
   * @param max the most events to examine, and the most entries to list
   * @param waitMillis how long to wait if there is nothing to report
   * @param detailed whether to include what a mirror needs, which only administrators may ask for
   */
  @SentBy(CLIENT)
  record ReadFeed(
      String path,
      @Nullable FeedPosition from,
      @Nullable FeedListing listing,
      int max,
      long waitMillis,
      boolean detailed)
      implements Query {}

  /** Lists the change feeds. */
  @SentBy(ADMIN)
  record ListFeeds() implements Query {}

  /**
   * Lists the mirrors into this cluster.
   *
   * @param path the directory of the one to list; empty for all
   */
  @SentBy(ADMIN)
  record ListMirrors(String path) implements Query {}

  /**
   * Reads copies in the mirror at a path.
   *
   * @param sources the files whose copies to find; empty for a page of the active copies
   * @param startAfter the id of the last source of the previous page; 0 for the first page
   * @param settledToo whether a page has all copies, and not only the active ones
   */
  @SentBy(ADMIN)
  record ListCopies(String path, List<FileId> sources, long startAfter, boolean settledToo)
      implements Query {

    public ListCopies {
      sources = List.copyOf(sources);
    }
  }

  /**
   * Lists the transaction names whose last commit may concern the tree at a path.
   *
   * @param startAfter {@link MasterReply.Commits#next} of the previous page; empty for the first
   *     page
   */
  @SentBy(ADMIN)
  record ListCommits(String path, String startAfter) implements Query {}

  /** Reads where the image of a chunk is. */
  @SentBy({CHUNKSERVER, ADMIN})
  record LocateImage(ChunkId chunk) implements Query {}

  /** Asks the leader for the tiers and their state. */
  @SentBy(ADMIN)
  record ListTiers() implements MasterRequest {}

  /** Lists the chunkservers as the answering master sees them. */
  @SentBy(ADMIN)
  record ListServers() implements MasterRequest {}

  /** Asks a master for its identity and its cluster. It needs no leader. */
  @SentBy({CLIENT, ADMIN, CHUNKSERVER, MASTER})
  record Identify() implements MasterRequest {}
}
