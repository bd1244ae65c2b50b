package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.protocol.MasterRequest.TrashMark;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.Grant;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a master answers. */
public sealed interface MasterReply {

  /** To Stat, StatFile, and every change that deletes nothing. */
  record Status(FileStatus status) implements MasterReply {}

  /**
   * To Delete and Expunge: what went, in files and directories. A directory counts as one: all that
   * lies below it goes with it in one step, and is not counted.
   */
  record Deleted(long entries) implements MasterReply {}

  /** To ListDirectory. */
  record Page(List<FileStatus> entries, boolean complete) implements MasterReply {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /**
   * To ListChunks.
   *
   * @param layout null for a file that was only appended to
   */
  record Chunks(List<ChunkInfo> chunks, boolean complete, @Nullable FileLayout layout)
      implements MasterReply {
    public Chunks {
      chunks = List.copyOf(chunks);
    }

    public Chunks(List<ChunkInfo> chunks, boolean complete) {
      this(chunks, complete, null);
    }

    /**
     * Returns the file's layout. If the page is not complete, its length and last chunk are not
     * reliable.
     */
    public FileLayout layoutOrPlain() {
      return layout != null
          ? layout
          : FileLayout.endingWith(chunks.isEmpty() ? null : chunks.get(chunks.size() - 1));
    }
  }

  /** To GetProperties. */
  record Properties(FileStatus status, FileProperties properties) implements MasterReply {}

  /**
   * To ListSnapshots.
   *
   * @param next where the next page starts; 0 if this is the last one
   */
  record Snapshots(List<Snapshot> snapshots, long next) implements MasterReply {
    public Snapshots {
      snapshots = List.copyOf(snapshots);
    }
  }

  /**
   * A snapshot.
   *
   * @param root the id of its top directory
   * @param source the path of the directory that it was taken of
   */
  record Snapshot(FileId root, String path, String source, long createdMillis, boolean complete) {}

  /**
   * To a {@link TransactionChange}, GetTransaction and GetLastCommit.
   *
   * @param changed whether this request brought the transaction into its state
   */
  record Transaction(TransactionStatus status, boolean changed) implements MasterReply {}

  /**
   * To ListTransactions.
   *
   * @param next where the next page starts; 0 if this is the last one
   */
  record Transactions(List<TransactionStatus> transactions, long next) implements MasterReply {

    public Transactions {
      transactions = List.copyOf(transactions);
    }
  }

  /** Answers {@code ConfirmLeader}: a majority still follows this master. */
  record LeaderConfirmed() implements MasterReply {}

  /** To DescribeChunk and OpenTail. */
  record Chunk(ChunkInfo chunk) implements MasterReply {}

  /**
   * To SealChunk: the decision. It never changes.
   *
   * @param nextTail set if one was wanted and could be opened
   */
  record SealDecided(ChunkId chunk, Position at, @Nullable ChunkInfo nextTail)
      implements MasterReply {}

  /** To RegisterServer. */
  record Registered(Generation generation) implements MasterReply {}

  /**
   * To Heartbeat.
   *
   * @param registered the generation applied at this node for this store; 0 if none
   * @param startId of the start that came with it; null if that did not say
   * @param leader whether this node leads
   * @param seals decisions the server has not confirmed yet (leader only)
   * @param floor chunk ids below this are never opened any more
   * @param ordersWait whether {@link MasterRequest.FetchOrders} has something for the server
   */
  record HeartbeatAnswer(
      Generation registered,
      @Nullable Id128 startId,
      boolean leader,
      long leaseMillis,
      List<SealOrder> seals,
      ChunkId floor,
      boolean ordersWait)
      implements MasterReply {
    public HeartbeatAnswer {
      seals = List.copyOf(seals);
    }
  }

  /** Cut the chunk to this position. */
  record SealOrder(ChunkId chunk, Position at) {}

  /**
   * To FetchOrders.
   *
   * @param drops of the chunks that were looked at, those that may be dropped now
   * @param next where to go on, since not all were looked at; null if they were
   */
  record Orders(List<DropOrder> drops, List<CopyOrder> copies, @Nullable ChunkId next)
      implements MasterReply {
    public Orders {
      drops = List.copyOf(drops);
      copies = List.copyOf(copies);
    }
  }

  /**
   * Remove all trace of a chunk.
   *
   * @param number never used twice: what is settled is this order and no other
   */
  record DropOrder(long number, ChunkId chunk) {}

  /**
   * Make a replica of a sealed chunk.
   *
   * @param number never used twice
   * @param chunk its replicas are those that are valid
   */
  record CopyOrder(long number, ChunkInfo chunk) {}

  /**
   * To SettleOrders, AssignDuty, SwitchBalancing and RaiseFeatureLevel: it is logged. To
   * ReportDamage: it is looked into.
   */
  record Noted() implements MasterReply {}

  /**
   * To ListTrash.
   *
   * @param nextOrder of the first deletion that comes after this answer
   */
  record Trash(List<TrashEntry> entries, boolean complete, long nextOrder) implements MasterReply {
    public Trash {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Something deleted.
   *
   * @param mark its place in the trash; its path is where it was
   * @param deletedMillis wall clock
   * @param leftMillis until it is gone for good
   */
  record TrashEntry(
      TrashMark mark, boolean directory, long length, long deletedMillis, long leftMillis) {}

  /** To GetPermission. */
  record Permissions(Permission permission) implements MasterReply {}

  /** To ListTokens. A page that is not full is the last one. */
  record Tokens(List<BearerToken> tokens) implements MasterReply {
    public Tokens {
      tokens = List.copyOf(tokens);
    }
  }

  /** To WhoAmI. The role and the method are in lower case. */
  record Caller(String principal, String role, List<String> groups, String method)
      implements MasterReply {
    public Caller {
      groups = List.copyOf(groups);
    }
  }

  /** Any reply to an authenticated caller. The transport hands on only the reply inside. */
  record Granted(MasterReply reply, Grant grant) implements MasterReply {}

  /** To ListServers. */
  record Servers(List<ServerInfo> servers) implements MasterReply {
    public Servers {
      servers = List.copyOf(servers);
    }
  }

  /**
   * To Identify.
   *
   * @param room whether its disk has room enough to lead
   * @param term the node has not voted in a later one when it answers; -1 if it does not say
   * @param orphanedAt the last index of its log while it finds the leader of that term gone; else
   *     -1
   * @param supportedLevel the number of the newest {@link FeatureLevel} that the master supports
   */
  record Identity(
      ClusterId cluster,
      String nodeId,
      boolean leader,
      boolean room,
      String version,
      long term,
      long orphanedAt,
      int supportedLevel)
      implements MasterReply {
    /** Creates the reply of a master of this build. */
    public Identity(
        ClusterId cluster,
        String nodeId,
        boolean leader,
        boolean room,
        String version,
        long term,
        long orphanedAt) {
      this(cluster, nodeId, leader, room, version, term, orphanedAt, FeatureLevel.LATEST.number());
    }
  }

  /** To Witnessed: the reply is linearizable only if the claim is borne out. */
  record Claimed(MasterReply reply, LeaderClaim claim) implements MasterReply {}

  /**
   * Ask the leader instead.
   *
   * @param leaderAddress host:port of its gRPC service; null while there is none known
   */
  record NotLeader(@Nullable String leaderAddress) implements MasterReply {}

  /** Not done, for good reason; asking again without a change gets the same. */
  record Failed(Code code, String message, long detail) implements MasterReply {
    public Failed(Code code, String message) {
      this(code, message, 0);
    }

    /**
     * Whether the master did not recognize the request. Every version says so in the same words,
     * and version 0.1.0 has no code for it.
     */
    public boolean isUnknownRequest() {
      return code == Code.INVALID && message.contains("is missing or newer than this process");
    }

    /** Why. */
    public enum Code {
      NOT_FOUND,
      ALREADY_EXISTS,
      NOT_A_DIRECTORY,
      IS_A_DIRECTORY,
      DIRECTORY_NOT_EMPTY,
      INVALID,
      LIMIT,
      /** OpenTail: the file's last chunk is another one by now; read it again. */
      STALE,
      /** Too few chunkservers, no usable replica, no quorum: try again later. */
      UNAVAILABLE,
      /** The server belongs to another cluster, or its generation went back. */
      WRONG_CLUSTER,
      STALE_GENERATION,
      /** It may or may not have happened: repeat with the same request id. */
      OUTCOME_UNKNOWN,
      /** The file is final. */
      FINISHED,
      /** The path lies in a snapshot. */
      READ_ONLY,
      /** The detail is the quota. */
      QUOTA_EXCEEDED,
      /** The detail is the length of the file at the path, or -1 if it is another file or none. */
      PRECONDITION_FAILED,
      /** The caller lacks a role, a file permission, or the handle of the file in the detail. */
      PERMISSION_DENIED,
      /** A server is too old for the request, or the cluster's feature level is too low. */
      UPGRADE_REQUIRED
    }
  }
}
