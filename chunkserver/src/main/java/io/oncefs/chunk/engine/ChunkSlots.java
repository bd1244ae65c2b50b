package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.ChunkCore;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.core.replica.StoredChunk;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the cores of one shard. A core is loaded when an event arrives for its chunk, and dropped
 * when the store holds all of its state.
 */
final class ChunkSlots {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkSlots.class);

  private final ChunkStore store;
  private final ServerContext standing;
  private final ReplicaViews views;
  private final EffectSink outside;
  private final Map<ChunkId, ChunkSlot> held = new HashMap<>();

  ChunkSlots(ChunkStore store, ServerContext standing, ReplicaViews views, EffectSink outside) {
    this.store = store;
    this.standing = standing;
    this.views = views;
    this.outside = outside;
  }

  boolean holds(ChunkId chunk) {
    return held.containsKey(chunk);
  }

  Collection<ChunkSlot> all() {
    return held.values();
  }

  /** Who hears this; null if nobody does: whoever asked has an answer then. */
  @Nullable ChunkSlot hearerOf(ShardEvent event) {
    ChunkSlot cell = held.get(event.chunk());
    return cell != null || event.onlyIfHeld() ? cell : lookUp(event);
  }

  private @Nullable ChunkSlot lookUp(ShardEvent event) {
    ChunkId chunk = event.chunk();
    try {
      return hold(chunk, ChunkLoader.load(store, chunk));
    } catch (ReadFailed failed) {
      refuse(event.answer(), Code.UNAVAILABLE, failed);
    } catch (StoreDamaged damaged) {
      if (event.drops()) {
        return hold(chunk, ChunkLoader.unreadable(chunk));
      }
      outside.damaged(chunk);
      refuse(event.answer(), Code.CORRUPT, damaged);
    }
    return null;
  }

  private ChunkSlot hold(ChunkId chunk, @Nullable StoredChunk stored) {
    ChunkSlot cell = new ChunkSlot(new ChunkCore(standing, chunk, stored));
    held.put(chunk, cell);
    return cell;
  }

  private static void refuse(@Nullable Consumer<ChunkReply> answer, Code code, Exception why) {
    if (answer != null) {
      answer.accept(new Refused(code, 0, String.valueOf(why.getMessage())));
    } else {
      LOG.warn("an internal request failed: {}", why.getMessage());
    }
  }

  void forgetIfDone(ChunkSlot cell) {
    ChunkCore core = cell.core();
    if (!cell.isTouched() && core.isForgettable() && held.get(core.chunk()) == cell) {
      ReplicaView last = core.view();
      held.remove(core.chunk());
      views.release(last);
    }
  }
}
