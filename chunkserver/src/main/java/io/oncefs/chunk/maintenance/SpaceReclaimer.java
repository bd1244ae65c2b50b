package io.oncefs.chunk.maintenance;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;

/**
 * Has the store reclaim the space of deleted chunks. It waits a while after a deletion so that many
 * are handled together, and has its own event loop because the work can be slow.
 */
public final class SpaceReclaimer {
  private static final long DELAY_NANOS = 10_000_000_000L;

  /** Until what was left is tried again. */
  private static final long AGAIN_NANOS = 60_000_000_000L;

  private final Host host;
  private final EventLoop loop;
  private final ChunkStore store;
  private boolean due;

  public SpaceReclaimer(Host host, ChunkStore store) {
    this.host = host;
    this.loop = host.newLoop("reclaim");
    this.store = store;
  }

  /** Something was dropped or cut; from any thread. */
  public void dropped() {
    loop.execute(() -> reclaimAfter(DELAY_NANOS));
  }

  private void reclaimAfter(long nanos) {
    if (!due) {
      due = true;
      loop.after(nanos, this::reclaim);
    }
  }

  private void reclaim() {
    due = false;
    try {
      if (store.reclaim()) {
        reclaimAfter(AGAIN_NANOS);
      }
    } catch (StoreFailed failed) {
      host.faults().fatal("cannot reclaim the space of deleted chunks", failed);
    }
  }

  /** Begins no more; a run under way goes on until the store is closed. */
  public void close() {
    // From the loop itself: closed from outside, a run would be interrupted, and an interrupt
    // closes the file of the journal under whoever writes to it.
    loop.execute(loop::close);
  }
}
