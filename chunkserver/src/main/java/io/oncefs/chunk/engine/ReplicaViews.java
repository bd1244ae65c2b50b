package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.common.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds an immutable view of each replica, which shards publish and readers use. Views of sealed
 * replicas are only a cache, of at most {@link #SEALED_MAX} entries.
 */
final class ReplicaViews {
  private static final int SEALED_MAX = 65_536;

  private final Map<ChunkId, ReplicaView> live = new ConcurrentHashMap<>();
  private final Map<ChunkId, ReplicaView> sealed = new ConcurrentHashMap<>();
  private final Map<ChunkId, List<Runnable>> waiting = new ConcurrentHashMap<>();

  /** Returns the latest view, or null if none is published or cached. */
  @Nullable ReplicaView find(ChunkId chunk) {
    ReplicaView view = live.get(chunk);
    return view != null ? view : sealed.get(chunk);
  }

  /** Publishes a view, and wakes the readers that wait for the chunk. */
  void publish(ReplicaView view) {
    ReplicaView before = live.put(view.chunk(), view);
    if (before == null || hasChanged(before, view)) {
      List<Runnable> woken = waiting.remove(view.chunk());
      if (woken != null) {
        woken.forEach(Runnable::run);
      }
    }
  }

  private static boolean hasChanged(ReplicaView before, ReplicaView now) {
    return before.committedLength() != now.committedLength()
        || before.prepared().length() != now.prepared().length()
        || before.state() != now.state();
  }

  /** Withdraws the view of a chunk that its shard has evicted. */
  void release(ReplicaView last) {
    if (last.isSealed() && !last.diverged()) {
      cacheSealed(last);
    } else {
      invalidate(last.chunk());
    }
    live.remove(last.chunk());
  }

  /** Caches the view of a sealed replica. */
  void cacheSealed(ReplicaView view) {
    if (view.description() == null) {
      // The store removes such a replica without notice once the floor passes it.
      invalidate(view.chunk());
      return;
    }
    if (sealed.size() >= SEALED_MAX) {
      sealed.clear();
    }
    sealed.put(view.chunk(), view);
  }

  void invalidate(ChunkId chunk) {
    sealed.remove(chunk);
  }

  /**
   * Runs {@code wake} once when the chunk's view changes. The caller must check the view again
   * after this call.
   */
  void await(ChunkId chunk, Runnable wake) {
    waiting.compute(
        chunk,
        (id, others) -> {
          List<Runnable> all = others == null ? new ArrayList<>(1) : others;
          all.add(wake);
          return all;
        });
  }

  /** Cancels an {@link #await}. */
  void cancelAwait(ChunkId chunk, Runnable wake) {
    waiting.computeIfPresent(
        chunk,
        (id, all) -> {
          all.remove(wake);
          return all.isEmpty() ? null : all;
        });
  }
}
