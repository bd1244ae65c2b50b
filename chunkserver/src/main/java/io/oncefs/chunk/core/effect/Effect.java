package io.oncefs.chunk.core.effect;

import io.oncefs.chunk.store.Change;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterRequest;
import java.util.List;
import java.util.function.Consumer;

/**
 * An action that a core asks for. Effects run immediately and in order, except {@link
 * Persist#then}, which waits for the disk.
 */
public sealed interface Effect {

  /**
   * Adds changes to the write unit being built. The effects in {@code then} run in order once these
   * and all earlier changes are durable, and never if they cannot be stored.
   *
   * @param changes empty to wait only for the earlier changes
   */
  record Persist(List<Change> changes, List<Effect> then) implements Effect {
    public Persist {
      changes = List.copyOf(changes);
      then = List.copyOf(then);
    }
  }

  /** Sends a request to a chunkserver, which may be this one. The reply comes back as an event. */
  record Send(Destination to, ChunkRequest request, long timeoutNanos, AwaitedReply awaited)
      implements Effect {}

  /** Answers a request. */
  record Reply(Consumer<ChunkReply> to, ChunkReply reply) implements Effect {}

  /** Passes the local replica's reply to a prepare to the primary on this server. */
  record LocalVote(long lsn, ChunkReply reply) implements Effect {}

  /** Wakes the core after this long. */
  record SetTimer(ChunkTimer timer, long delayNanos) implements Effect {}

  /**
   * Sends a request to the leading master, and retries until there is a reply. The reply comes back
   * as an event.
   */
  record AskMaster(MasterQuery query, MasterRequest request) implements Effect {}

  /**
   * Answers with the writer table of a sealed chunk. It comes from {@code WriterStateCache}, or is
   * computed from the store on another thread.
   *
   * @param heldNanos the minimum time for which the writers without a record in the chunk have been
   *     idle
   */
  record SendWriterTable(ChunkId chunk, Position sealedAt, long heldNanos, Consumer<ChunkReply> to)
      implements Effect {}

  /** Starts a new chunk whose primary is this server. */
  record OpenLocally(ChunkDescription description) implements Effect {}
}
