package io.oncefs.protocol;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.protocol.MasterRequest.TrashMark;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedListing;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Tally;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.Grant;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierStatus;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A master's reply. */
public sealed interface MasterReply {
  /** A reply with which a change of the namespace can succeed. */
  sealed interface Changed extends MasterReply {}

  /** A page of a listing. Any page may be empty. */
  sealed interface Paged extends MasterReply {
    /** Returns where the next page starts; 0 if this is the last one. */
    long next();
  }

  /**
   * Answers {@code Stat}, {@code StatFile} and every change that deletes nothing.
   *
   * @param lostKey the key that the entry's policy had before the change, if it now has none;
   *     otherwise empty
   * @param contents null unless they were requested, and the entry is a file that the caller may
   *     read
   */
  record Status(FileStatus status, String lostKey, @Nullable Contents contents)
      implements Changed {}

  /**
   * What a reader needs besides a file's status, as of the same instant.
   *
   * @param chunks the first readable extents, and then the last one. Others may lie between them.
   */
  record Contents(List<FileProperties.Attribute> attributes, Chunks chunks) {
    public Contents {
      attributes = List.copyOf(attributes);
    }
  }

  /**
   * Answers {@code Delete} and {@code Expunge} with the number of entries removed. A directory tree
   * counts as one.
   */
  record Deleted(long entries) implements Changed {}

  /** Answers {@code ListDirectory}. */
  record Page(List<FileStatus> entries, boolean complete) implements MasterReply {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Answers {@code ListChunks}.
   *
   * @param layout null for a file that was only appended to
   * @param times null unless the request has a time, and the master knows that field
   */
  record Chunks(
      List<ChunkInfo> chunks,
      boolean complete,
      @Nullable FileLayout layout,
      @Nullable ChunkTimes times)
      implements MasterReply {
    public Chunks {
      chunks = List.copyOf(chunks);
      Checks.argument(
          times == null || times.appendedMillis().size() == chunks.size(),
          "each listed chunk needs a time");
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

    /** Returns this reply with each chunk changed, including the one in its layout. */
    Chunks map(UnaryOperator<ChunkInfo> change) {
      ChunkInfo last = layout == null ? null : layout.lastChunk();
      return new Chunks(
          chunks.stream().map(change).toList(),
          complete,
          layout == null || last == null ? layout : layout.withLastChunk(change.apply(last)),
          times);
    }
  }

  /**
   * Says where a listing by time begins, and when its chunks were written.
   *
   * @param offset every readable byte from the requested offset up to this one is older than the
   *     requested time. It is at most the sealed length.
   * @param found false if the master has stopped after many chunks, and the caller must ask again
   *     from that offset
   * @param appendedMillis for each chunk, the time of the last append that the file uses; 0 if the
   *     chunk is open or has no marks
   */
  record ChunkTimes(long offset, boolean found, List<Long> appendedMillis) {
    public ChunkTimes {
      appendedMillis = List.copyOf(appendedMillis);
    }
  }

  /**
   * Answers {@code GetProperties}.
   *
   * @param awaitsSalvage whether a salvage may still put bytes back into the file.
   */
  record Properties(FileStatus status, FileProperties properties, boolean awaitsSalvage)
      implements MasterReply {}

  /** Answers {@code ListSnapshots}. */
  record Snapshots(List<Snapshot> snapshots, long next) implements Paged {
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

  /** Answers {@code ListQuotas}. */
  record Quotas(List<QuotaEntry> entries, long next) implements Paged {
    public Quotas {
      entries = List.copyOf(entries);
    }
  }

  /** A directory that has a quota. */
  record QuotaEntry(String path, FileProperties.Quota quota, FileProperties.Usage usage) {}

  /** Answers {@code ListRetentions}. */
  record Retentions(List<RetentionEntry> entries, long next) implements Paged {
    public Retentions {
      entries = List.copyOf(entries);
    }
  }

  /** A file or directory that has a retention of its own. */
  record RetentionEntry(String path, FileProperties.Retention retention) {}

  /** Answers {@code ListPolicies}. */
  record Policies(List<PolicyEntry> entries, long next) implements Paged {
    public Policies {
      entries = List.copyOf(entries);
    }
  }

  /** A file or directory that has a storage policy of its own. */
  record PolicyEntry(String path, FileProperties.Policy policy) {}

  /**
   * Answers {@code SumUsage}.
   *
   * @param trimmedBytes what these files keep on the disks, although it cannot be read
   * @param lockedBytes the sealed bytes of those that are in locked trees
   */
  record UsageSums(
      Tally files, Tally trash, Tally snapshots, long trimmedBytes, long lockedBytes, long next)
      implements Paged {}

  /** Answers {@code GetClusterTime}. */
  record ClusterTime(ClusterId cluster, long millis) implements MasterReply {}

  /** Answers {@code GetCapacity}. */
  record Capacity(long capacityBytes, long freeBytes, int chunkservers) implements MasterReply {}

  /**
   * Answers a {@link TransactionChange}, {@code GetTransaction} and {@code GetLastCommit}.
   *
   * @param changed whether this request brought the transaction into its state
   */
  record Transaction(TransactionStatus status, boolean changed) implements MasterReply {}

  /** Answers {@code ListTransactions}. */
  record Transactions(List<TransactionStatus> transactions, long next) implements Paged {

    public Transactions {
      transactions = List.copyOf(transactions);
    }
  }

  /** Answers {@code ConfirmLeader}: a majority still follows this master. */
  record LeaderConfirmed() implements MasterReply {}

  /** Answers {@code DescribeChunk} and {@code OpenTail}. */
  record Chunk(ChunkInfo chunk) implements MasterReply {}

  /**
   * Answers {@code SealChunk} with the decision, which never changes.
   *
   * @param nextTail set if one was requested and could be opened
   */
  record SealDecided(ChunkId chunk, Position at, @Nullable ChunkInfo nextTail)
      implements MasterReply {}

  /** Answers {@code RegisterServer}. */
  record Registered(Generation generation) implements MasterReply {}

  /**
   * Answers {@code Heartbeat}.
   *
   * @param registered the store's generation as this master has applied it; 0 if none
   * @param startId the start id that was registered with that generation; null if there was none
   * @param leader whether this master leads
   * @param seals the decisions that the server has not confirmed yet; only from the leader
   * @param floor no chunk with a lower id will be opened
   * @param ordersWait whether {@link MasterRequest.FetchOrders} has orders for the server
   * @param hasTiers whether the cluster has a tier, so that a chunk may be read from its image
   */
  record HeartbeatAnswer(
      Generation registered,
      @Nullable Id128 startId,
      boolean leader,
      long leaseMillis,
      List<SealOrder> seals,
      ChunkId floor,
      boolean ordersWait,
      boolean hasTiers)
      implements MasterReply {
    public HeartbeatAnswer {
      seals = List.copyOf(seals);
    }
  }

  /** Orders a server to seal its replica at this position. */
  record SealOrder(ChunkId chunk, Position at) {}

  /**
   * Answers {@code FetchOrders}.
   *
   * @param drops the examined chunks that may be deleted now
   * @param next the chunk at which to continue; null if all were examined
   */
  record Orders(List<DropOrder> drops, List<CopyOrder> copies, @Nullable ChunkId next)
      implements MasterReply {
    public Orders {
      drops = List.copyOf(drops);
      copies = List.copyOf(copies);
    }
  }

  /**
   * Orders a server to delete its replica completely.
   *
   * @param number identifies this order when it is settled, and is never reused
   */
  record DropOrder(long number, ChunkId chunk) {}

  /**
   * Orders a server to copy a sealed chunk.
   *
   * @param number identifies this order, and is never reused
   * @param chunk the chunk with its valid replicas
   */
  record CopyOrder(long number, ChunkInfo chunk) {}

  /**
   * Answers {@code SettleOrders}, {@code AssignDuty}, {@code SwitchBalancing} and {@code
   * RaiseFeatureLevel} once they are logged. It answers {@code ReportDamage} before the replica is
   * checked.
   */
  record Noted() implements MasterReply {}

  /**
   * Answers {@code ListTrash}.
   *
   * @param nextOrder the order that the first deletion after this reply will have
   */
  record Trash(List<TrashEntry> entries, boolean complete, long nextOrder) implements MasterReply {
    public Trash {
      entries = List.copyOf(entries);
    }
  }

  /**
   * An entry of the trash.
   *
   * @param mark its position in the trash, with its former path
   * @param deletedMillis the wall clock time of the deletion
   * @param leftMillis the time until it is removed permanently
   */
  record TrashEntry(
      TrashMark mark, boolean directory, long length, long deletedMillis, long leftMillis) {}

  /** Answers {@code GetPermission}. */
  record Permissions(Permission permission) implements MasterReply {}

  /** Answers {@code ListTokens}. A page that is not full is the last one. */
  record Tokens(List<BearerToken> tokens) implements MasterReply {
    public Tokens {
      tokens = List.copyOf(tokens);
    }
  }

  /**
   * Answers {@code WhoAmI}. The role and the method are in lower case.
   *
   * @param featureLevel the number of the cluster's {@link FeatureLevel} as this master has applied
   *     it
   * @param warning see {@link CallContext#warning}
   */
  record Caller(
      String principal,
      String role,
      List<String> groups,
      String method,
      int featureLevel,
      String warning)
      implements MasterReply {
    public Caller {
      groups = List.copyOf(groups);
    }
  }

  /** Wraps any reply to an authenticated caller. The transport passes on only the inner reply. */
  record Granted(MasterReply reply, Grant grant) implements MasterReply {}

  /**
   * Answers {@code ReadFeed}.
   *
   * @param more whether the feed has events after {@code next}
   * @param listing what remains of the requested listing; null if nothing does
   * @param lockChanges how often the cluster's locks have changed; 0 unless details were requested
   */
  record FeedPage(
      List<FeedEvent> events,
      FeedPosition next,
      boolean more,
      @Nullable FeedListing listing,
      long lockChanges)
      implements MasterReply {
    public FeedPage {
      events = List.copyOf(events);
    }
  }

  /** Answers {@code ListLocks} and {@code GetLocks}. */
  record Locks(List<LockEntry> entries, long next) implements Paged {
    public Locks {
      entries = List.copyOf(entries);
    }
  }

  /** A directory with its own lock. */
  record LockEntry(String path, TreeLock lock) {}

  /** Answers {@code ListFeeds}. */
  record Feeds(List<FeedEntry> entries) implements MasterReply {
    public Feeds {
      entries = List.copyOf(entries);
    }
  }

  /**
   * A directory that has a change feed, with the events that are kept now.
   *
   * @param mirrored whether a mirror has used it
   */
  record FeedEntry(
      String path, FileProperties.Retention retention, long events, long bytes, boolean mirrored) {}

  /** Answers {@code ListMirrors}. */
  record Mirrors(List<MirrorStatus> mirrors) implements MasterReply {
    public Mirrors {
      mirrors = List.copyOf(mirrors);
    }
  }

  /** Answers {@code ListCopies}. A page that is not full is the last one. */
  record Copies(List<MirrorCopy> copies) implements MasterReply {
    public Copies {
      copies = List.copyOf(copies);
    }
  }

  /** Answers {@code ListCommits}. Any page may be empty, and {@code next} is empty on the last. */
  record Commits(List<NamedCommit> commits, String next) implements MasterReply {
    public Commits {
      commits = List.copyOf(commits);
    }
  }

  /** Answers {@code LocateImage}. */
  record Image(ImageLocation location) implements MasterReply {}

  /**
   * Answers {@code ListTiers}.
   *
   * @param replicatedBytes the size of the sealed chunks that have replicas, each counted once; -1
   *     until the leader has scanned them, which it does only if there is a tier
   * @param restoreUnconfirmed whether the masters were restored, and change nothing in a bucket
   *     until an administrator confirms that
   * @param awaitedTiers the undefined tiers that may hold the end of a restored file, which waits
   *     for their definition. An empty name stands for the tiers of a chunkserver that cannot name
   *     them.
   * @param awaitedLocations the definitions under which the lost masters last used their tiers, if
   *     the salvage waits because no tier has those locations now
   * @param keys the versions of all keys, by name and number
   */
  record Tiers(
      List<TierStatus> tiers,
      long replicatedBytes,
      boolean restoreUnconfirmed,
      List<String> awaitedTiers,
      List<Tier> awaitedLocations,
      List<KeyStatus> keys)
      implements MasterReply {
    public static final Tiers NONE =
        new Tiers(List.of(), -1, false, List.of(), List.of(), List.of());

    public Tiers {
      tiers = List.copyOf(tiers);
      awaitedTiers = List.copyOf(awaitedTiers);
      awaitedLocations = List.copyOf(awaitedLocations);
      keys = List.copyOf(keys);
    }

    /** Whether the cluster has a bucket that it may not change yet. */
    public boolean hasPausedBuckets() {
      return restoreUnconfirmed && tiers.stream().anyMatch(each -> !each.tier().isCode());
    }
  }

  /** Answers {@code ListServers}. */
  record Servers(List<ServerInfo> servers) implements MasterReply {
    public Servers {
      servers = List.copyOf(servers);
    }
  }

  /**
   * Answers {@code Identify}.
   *
   * @param room whether the master has enough disk space to lead
   * @param term the master has not voted in a later term; -1 if it does not say
   * @param orphanedAt the last index of its log while it considers the leader of that term gone;
   *     otherwise -1
   * @param supportedLevel the number of the newest {@link FeatureLevel} that the master supports
   * @param rack empty if it has none, or does not say
   */
  record Identity(
      ClusterId cluster,
      String nodeId,
      boolean leader,
      boolean room,
      String version,
      long term,
      long orphanedAt,
      int supportedLevel,
      String rack)
      implements MasterReply {}

  /**
   * Answers {@code Witnessed}. The reply is linearizable only if other voters confirm the claim.
   */
  record Claimed(MasterReply reply, LeaderClaim claim) implements MasterReply {}

  /**
   * Refers the caller to the leader.
   *
   * @param leaderAddress the host:port of its gRPC service; null if no leader is known
   */
  record NotLeader(@Nullable String leaderAddress) implements MasterReply {}

  /** Reports a failed request. Unless the code says otherwise, a retry gets the same reply. */
  record Failed(Code code, String message, long detail) implements MasterReply {
    /**
     * The detail of {@code UNAVAILABLE} if the user's share of a queue is full. Masters up to
     * version 0.5.0 send 0.
     */
    public static final long SHARE_FULL = 1;

    public Failed(Code code, String message) {
      this(code, message, 0);
    }

    /**
     * Whether the master did not recognize the request, or the feature level that it names. A
     * master of the previous release says so only in these words.
     */
    public boolean isUnknownRequest() {
      return code == Code.INVALID
          && (message.contains("is missing or newer than this process")
              || message.matches("feature level \\d+ is unknown; .*"));
    }

    /** The reason for a failure. */
    public enum Code {
      NOT_FOUND,
      ALREADY_EXISTS,
      NOT_A_DIRECTORY,
      IS_A_DIRECTORY,
      DIRECTORY_NOT_EMPTY,
      INVALID,
      LIMIT,
      /** The file's last chunk has changed since the caller of {@code OpenTail} looked it up. */
      STALE,
      /** There are too few chunkservers, no usable replica, or no quorum. A retry may succeed. */
      UNAVAILABLE,
      /** The server belongs to another cluster, or its generation went back. */
      WRONG_CLUSTER,
      STALE_GENERATION,
      /**
       * The change may or may not have been applied. The caller retries with the same request id.
       */
      OUTCOME_UNKNOWN,
      /** The file is final. */
      FINISHED,
      /** The path is in a snapshot. */
      READ_ONLY,
      /** The detail is the quota. */
      QUOTA_EXCEEDED,
      /** The detail is the length of the file at the path, or -1 if it is another file or none. */
      PRECONDITION_FAILED,
      /** The caller lacks a role, a file permission, or the handle of the file in the detail. */
      PERMISSION_DENIED,
      /** A server is too old for the request, or the cluster's feature level is too low. */
      UPGRADE_REQUIRED,
      /** A change feed cannot be continued from this position. */
      CURSOR_EXPIRED
    }
  }
}
