package io.oncefs.master.seal;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives a {@link Sealer} access to the master that runs it. Called on the master's event loop. */
public interface SealContext {
  /** A chunk as this node has applied it. */
  @Nullable ChunkRow chunk(ChunkId chunk);

  /** Whether masters that are lost may have sealed this chunk and moved its replicas. */
  boolean isRestored(ChunkId chunk);

  /** Whether they may have sealed this replica further on than the chunk is sealed now. */
  boolean mayBeLonger(ChunkRow chunk, StoreId store);

  /** Where there is something of such a chunk, as far as the servers were asked. */
  SearchResult search(ChunkId chunk);

  /** Where a replica is found now. */
  ReplicaLocation locate(Replica replica);

  /** Those of these stores whose leases have expired. */
  Set<StoreId> expired(List<StoreId> stores);

  /** The store's replica is said not to be what was decided. */
  void doubt(StoreId store, ChunkId chunk);

  /** The store does not answer, or holds others up. */
  void suspect(StoreId store);

  /**
   * Where the tail behind a chunk may go; null if it should not be opened yet.
   *
   * @param misfired whether the chunk is to be sealed before it has begun
   * @param reason why it is sealed: after trouble the next primary is another server
   */
  @Nullable List<Candidate> nextTail(
      ChunkRow chunk, boolean misfired, SealReason reason, long bytesPerSecond);

  /** The decision about a chunk was applied, the first one or not. */
  void decided(ChunkInfo sealed);

  /** A tail was opened: the primary has to hear of it. */
  void opened(ChunkInfo tail);

  /** Opens or finds the tail of a file; null if there is none to be had now. */
  void openTail(FileId file, Consumer<@Nullable ChunkInfo> then);

  /**
   * A replica has carried the decision out, or never will: it need not be told again.
   *
   * @param kept whether it stands at exactly the decided position
   */
  void confirmed(StoreId store, ChunkId chunk, boolean kept);
}
