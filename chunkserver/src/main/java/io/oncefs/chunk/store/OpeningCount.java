package io.oncefs.chunk.store;

import io.oncefs.chunk.store.ChunkStore.Opening;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Builds an {@link Opening} from a store's replicas. Not thread-safe. */
public final class OpeningCount implements Consumer<StoredReplica> {
  private final List<ChunkId> unsealed = new ArrayList<>();
  private long replicas;
  private long highestChunk;

  /** Counts a replica. Replicas must be passed in ascending order of chunk id. */
  @Override
  public void accept(StoredReplica each) {
    if (each.description() != null) {
      replicas++;
      highestChunk = each.chunk().value();
    }
    if (each.phase() != Phase.SEALED) {
      unsealed.add(each.chunk());
    }
  }

  /** Returns the summary of the replicas counted so far. */
  public Opening done() {
    return new Opening(replicas, highestChunk, unsealed);
  }
}
