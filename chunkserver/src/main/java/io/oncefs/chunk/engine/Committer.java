package io.oncefs.chunk.engine;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreFull;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.runtime.EventLoop;

/** Writes one shard's units to the store: on a thread of its own, or after a simulated delay. */
public interface Committer {
  /**
   * Starts to make a unit durable. Only one unit may be in progress.
   *
   * @param shard the loop on which the outcome is reported, exactly once unless the process ends
   *     first
   */
  void commit(EventLoop shard, WriteUnit unit, Outcome outcome);

  /** Runs {@code closed} once no write is in progress. No further unit may be committed. */
  void close(Runnable closed);

  /** Writes the unit, and returns a task for the shard's loop that reports the outcome. */
  static Runnable write(ChunkStore store, WriteUnit unit, Outcome outcome) {
    try {
      store.commit(unit);
    } catch (StoreFull full) {
      return () -> outcome.full(full);
    } catch (StoreFailed failed) {
      return () -> outcome.failed(failed);
    }
    return outcome::durable;
  }

  /** Receives the outcome of a write. */
  interface Outcome {
    void durable();

    /** Nothing was written. */
    void full(StoreFull full);

    /** It is unknown what was written. */
    void failed(StoreFailed failed);
  }
}
