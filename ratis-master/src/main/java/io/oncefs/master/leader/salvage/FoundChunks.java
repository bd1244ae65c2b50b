package io.oncefs.master.leader.salvage;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.rpc.CallListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the replicas of lost chunks, and asks one of each for the chunk's description. If there
 * are too many, it keeps those with the lowest ids, which come first in their files.
 */
final class FoundChunks {
  private static final int CHUNKS_MAX = 100_000;
  private static final int CALLS_MAX = 64;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Salvager.Environment environment;
  private final NavigableMap<ChunkId, Found> byId = new TreeMap<>();
  private final Deque<Found> toDescribe = new ArrayDeque<>();

  /** Where the lost masters have sealed chunks that are lost, or that the tables show as open. */
  private final Map<ChunkId, Position> seals = new HashMap<>();

  /** Chunks from this id on are ignored; null if none is. */
  private @Nullable ChunkId limit;

  private int calls;

  /** A lost chunk. */
  static final class Found {
    final ChunkId id;
    final List<Replica> replicas = new ArrayList<>();
    boolean sealed;
    boolean trusted = true;
    @Nullable ChunkDescription description;

    Found(ChunkId id) {
      this.id = id;
    }
  }

  FoundChunks(Salvager.Environment environment) {
    this.environment = environment;
  }

  /** A replica that is being copied is left out, because it may lack acknowledged bytes. */
  void onListed(ChunkIndex index, Replica location, ReplicaSummary summary) {
    ChunkRow row = index.row(summary.chunk());
    boolean lost = row == null && index.isLost(summary.chunk());
    boolean sealed = summary.state() == ReplicaState.SEALED;
    if (summary.state() == ReplicaState.COPYING || summary.prepared().lsn() == 0) {
      return;
    }
    Found found = lost ? add(summary.chunk(), location, sealed) : null;
    if (sealed && (found != null || (row != null && row.isOpen()))) {
      seals.put(summary.chunk(), summary.prepared());
    }
  }

  /** Returns null if the chunk is left for a later round. */
  @Nullable Found add(ChunkId chunk, Replica replica, boolean sealed) {
    if (limit != null && chunk.compareTo(limit) >= 0) {
      return null;
    }
    Found found = byId.get(chunk);
    if (found == null) {
      found = new Found(chunk);
      byId.put(chunk, found);
      toDescribe.add(found);
    }
    found.replicas.removeIf(each -> each.store().equals(replica.store()));
    if (found.replicas.size() < Limits.REPLICATION_MAX || sealed) {
      found.replicas.add(replica);
    }
    found.sealed |= sealed;
    if (byId.size() > CHUNKS_MAX) {
      limit = byId.pollLastEntry().getKey();
    }
    return found;
  }

  boolean hasSealedReplica(ChunkId chunk) {
    Found found = byId.get(chunk);
    return found != null && found.sealed;
  }

  @Nullable Position sealOf(ChunkId chunk) {
    return seals.get(chunk);
  }

  void onSealed(ChunkId chunk) {
    seals.remove(chunk);
  }

  int size() {
    return byId.size();
  }

  boolean isDescribed() {
    return toDescribe.isEmpty() && calls == 0;
  }

  /** Returns the chunks that have a description, by ascending id. */
  List<Found> described() {
    return byId.values().stream().filter(each -> each.description != null).toList();
  }

  void remove(Found chunk) {
    byId.remove(chunk.id, chunk);
  }

  /** Makes room for the chunks that were ignored, and returns whether there were any. */
  boolean clearLimit() {
    boolean limited = limit != null;
    limit = null;
    return limited;
  }

  /** Asks for the next descriptions. */
  void describe() {
    for (int left = toDescribe.size();
        left > 0 && calls < CALLS_MAX && !toDescribe.isEmpty();
        left--) {
      Found chunk = toDescribe.remove();
      chunk.replicas.removeIf(this::isForgotten);
      if (chunk.replicas.isEmpty()) {
        remove(chunk);
      }
      if (chunk.equals(byId.get(chunk.id))) {
        Collections.rotate(chunk.replicas, 1);
        inspect(chunk, chunk.replicas.get(0));
      }
    }
  }

  private boolean isForgotten(Replica replica) {
    return environment
        .views()
        .read(
            rows -> new Registry(rows).adminState(replica.store()).state() == AdminState.FORGOTTEN);
  }

  private void inspect(Found chunk, Replica replica) {
    calls++;
    Consumer<@Nullable ChunkReply> onReply =
        reply -> environment.loop().execute(() -> onInspected(chunk, replica, reply));
    environment
        .calls()
        .call(
            environment.views().read(rows -> new Registry(rows).locate(replica)).destination(),
            new ChunkRequest.Inspect(chunk.id),
            TIMEOUT_NANOS,
            CallListener.of(onReply, (failure, detail) -> onReply.accept(null)));
  }

  private void onInspected(Found chunk, Replica replica, @Nullable ChunkReply reply) {
    Checks.invariant(calls > 0, "the inspection of %s was answered twice", chunk.id);
    calls--;
    ChunkDescription description =
        reply instanceof ChunkReply.Inspected inspected ? inspected.description() : null;
    if (description == null) {
      if (reply instanceof ChunkReply.Inspected
          || (reply instanceof ChunkReply.Refused refused && refused.code() == Code.CORRUPT)) {
        chunk.replicas.remove(replica);
      }
      toDescribe.add(chunk);
      return;
    }
    chunk.description = description;
    Predecessor predecessor = description.predecessor();
    if (predecessor != null) {
      seals.putIfAbsent(predecessor.chunk(), predecessor.sealedAt());
    }
    describe();
  }
}
