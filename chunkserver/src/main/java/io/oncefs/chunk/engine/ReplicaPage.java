package io.oncefs.chunk.engine;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkReply.Replicas;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.Fragment;
import java.util.ArrayList;
import java.util.List;

/** Lists the store's replicas for the master, which treats unlisted ones as missing. */
final class ReplicaPage {
  private ReplicaPage() {}

  /** Reports and skips an unreadable replica, so that it does not hide the following ones. */
  static Replicas of(ChunkStore store, ListReplicas request, EffectSink effectSink)
      throws ReadFailed, StoreDamaged {
    List<ReplicaSummary> page = new ArrayList<>();
    ChunkId next = request.chunk();
    int unreadable = 0;
    while (page.size() < request.max()) {
      try {
        List<StoredReplica> some = store.replicas(next, request.max() - page.size());
        if (some.isEmpty()) {
          return new Replicas(page, /* complete= */ true);
        }
        some.forEach(each -> page.add(summary(each)));
        next = after(some.get(some.size() - 1).chunk());
      } catch (StoreDamaged damaged) {
        ChunkId chunk = damaged.chunk();
        unreadable++;
        if (chunk == null || unreadable > request.max()) {
          throw damaged;
        }
        effectSink.reportDamage(chunk);
        next = after(chunk);
      }
    }
    return new Replicas(page, /* complete= */ false);
  }

  private static ChunkId after(ChunkId chunk) {
    return new ChunkId(chunk.value() + 1);
  }

  private static ReplicaSummary summary(StoredReplica replica) {
    ChunkDescription description = replica.description();
    return new ReplicaSummary(
        replica.chunk(),
        ChunkLoader.stateOf(replica.phase()),
        replica.prepared(),
        description != null,
        description == null ? null : Fragment.of(description));
  }
}
