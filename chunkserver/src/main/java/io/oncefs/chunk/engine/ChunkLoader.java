package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.core.replica.StoredChunk;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads from the store what a core or a reader needs to start on a chunk. */
public final class ChunkLoader {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkLoader.class);

  private ChunkLoader() {}

  /** A replica with the positions its core keeps at hand; null if the store has none. */
  public static @Nullable StoredChunk load(ChunkStore store, ChunkId chunk)
      throws ReadFailed, StoreDamaged {
    StoredReplica replica = store.replica(chunk);
    if (replica == null) {
      return null;
    }
    if (replica.phase() == Phase.SEALED || replica.phase() == Phase.COPYING) {
      return new StoredChunk(replica, replica.prepared(), List.of());
    }
    Position committedAt = positionAt(store, chunk, replica.committed());
    List<Position> above = new ArrayList<>();
    for (long lsn = replica.committed() + 1; lsn <= replica.prepared().lsn(); lsn++) {
      above.add(positionAt(store, chunk, lsn));
    }
    return new StoredChunk(replica, committedAt, above);
  }

  /**
   * Stands for what cannot be read, so that it can be dropped. For nothing else: nobody is served
   * from it, but a fence would say that nothing was ever here.
   */
  static StoredChunk unreadable(ChunkId chunk) {
    StoredReplica something = new StoredReplica(chunk, Phase.COPYING, null, Position.ZERO, 0);
    return new StoredChunk(something, Position.ZERO, List.of());
  }

  private static Position positionAt(ChunkStore store, ChunkId chunk, long lsn)
      throws ReadFailed, StoreDamaged {
    Position position = lsn == 0 ? Position.ZERO : store.positionAt(chunk, lsn);
    if (position == null) {
      throw new StoreDamaged(chunk, 0, "no position at LSN " + lsn, null);
    }
    return position;
  }

  /** What readers may know of a replica that no core has in hand; null if there is none. */
  static @Nullable ReplicaView view(ChunkStore store, ChunkId chunk)
      throws ReadFailed, StoreDamaged {
    StoredChunk stored = load(store, chunk);
    if (stored == null) {
      return null;
    }
    StoredReplica replica = stored.replica();
    return new ReplicaView(
        chunk,
        stateOf(replica.phase()),
        replica.description(),
        replica.prepared(),
        replica.committed(),
        stored.committedAt().length(),
        false);
  }

  static ReplicaState stateOf(Phase phase) {
    return switch (phase) {
      case OPEN -> ReplicaState.OPEN;
      case FENCED -> ReplicaState.FENCED;
      case COPYING -> ReplicaState.COPYING;
      case SEALED -> ReplicaState.SEALED;
    };
  }

  /**
   * The writer table of a file as of a position in one of its chunks: batch 0 with the records
   * below the position folded in. Null if the chunk has no batch 0, or is dropped meanwhile; or if
   * its records contradict each other, as only a broken primary has them stored.
   *
   * @param heldNanos see {@link WriterState#tableHeldFor}
   */
  public static @Nullable WriterTable writersAsOf(
      ChunkStore store, ChunkId chunk, Position at, long heldNanos)
      throws ReadFailed, StoreDamaged {
    FirstBatch first = store.firstBatch(chunk);
    if (first == null || at.lsn() == 0) {
      return null;
    }
    WriterState fold = WriterState.of(first.writers());
    long[] folded = {1};
    if (at.lsn() > 1) {
      store.records(
          chunk,
          1,
          at.lsn(),
          (before, records) -> {
            if (!fold.foldAll(chunk, before.lsn(), records)) {
              LOG.error(
                  "{} has records at {} that contradict earlier ones; its primary was faulty",
                  chunk,
                  before);
              return false;
            }
            folded[0] = before.lsn() + 1;
            return true;
          });
    }
    return folded[0] == at.lsn() ? fold.tableHeldFor(heldNanos) : null;
  }
}
