package io.oncefs.master.seal;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives a {@link Sealer} access to the master that runs it. Called on the master's event loop. */
public interface SealContext {
  /** Returns the chunk's row as this node has applied it, or null if there is none. */
  @Nullable ChunkRow chunk(ChunkId chunk);

  /**
   * Whether the chunk predates a metadata restore, so that lost masters may have sealed and moved
   * it.
   */
  boolean isRestored(ChunkId chunk);

  /** Whether the chunks that only lost masters knew of are still being looked for. */
  boolean isSalvaging();

  /**
   * Returns the LSN from which an open chunk may hold rounds of transactions whose commits were
   * lost in a metadata restore, or -1 if it can hold none.
   */
  long lostRoundsFromLsn(ChunkId chunk);

  /**
   * Whether lost masters may have sealed this replica at a later position than the current seal.
   */
  boolean mayBeLonger(ChunkRow chunk, StoreId store);

  /** Returns the replicas of a restored chunk that the chunkservers have listed so far. */
  SearchResult search(ChunkId chunk);

  /** Returns the current location of a replica. */
  ReplicaLocation locate(Replica replica);

  /** Returns those of the stores whose leases have expired. */
  Set<StoreId> expired(List<StoreId> stores);

  /** Reports that the store's replica may not match the seal. */
  void suspectReplica(StoreId store, ChunkId chunk);

  /** Reports that the store does not reply, or delays others. */
  void suspect(StoreId store);

  /**
   * Chooses chunkservers for the tail after a chunk, or returns null if it should not be opened
   * yet.
   *
   * @param neverStarted whether the chunk is being sealed at LSN 0
   * @param reason why it is sealed; after a failure, another chunkserver becomes the primary
   */
  @Nullable List<Candidate> nextTail(
      ChunkRow chunk, boolean neverStarted, SealReason reason, long bytesPerSecond);

  /** Called after a seal command for the chunk was applied, whether or not it was the first. */
  void decided(ChunkInfo sealed);

  /** Called after a tail was opened, so that its primary is notified. */
  void opened(ChunkInfo tail);

  /**
   * Passes the file's tail to the callback, opening one if necessary. The result is null if none
   * can be opened now.
   */
  void openTail(FileId file, Consumer<@Nullable ChunkInfo> callback);

  /**
   * Called when a replica has applied the seal or never can, so that the seal need not be resent.
   *
   * @param matches whether the replica is at exactly the decided position
   */
  void confirmed(StoreId store, ChunkId chunk, boolean matches);
}
