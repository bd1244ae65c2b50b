package io.oncefs.ops.cli.chunk;

import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Has servers read sealed replicas, those of one chunk side by side. A server refuses none of these
 * questions and works on all it has in turn: with many at once, the answers would come so late that
 * it seems silent. So it gets another one only when it has answered the one before the last. For
 * one thread.
 */
final class ReplicaChecks {
  /** As many as the loops that a server reads with, unless it is set otherwise. */
  private static final int AT_ONE_SERVER = 2;

  private final BiFunction<ReplicaLocation, ChunkRequest, CompletableFuture<ChunkReply>> servers;
  private final Map<StoreId, Deque<CompletableFuture<?>>> lastOnes = new HashMap<>();

  /**
   * @param servers asks one; a future of this never fails
   */
  ReplicaChecks(BiFunction<ReplicaLocation, ChunkRequest, CompletableFuture<ChunkReply>> servers) {
    this.servers = servers;
  }

  /** What each replica is found to be, in their order; none of an open chunk is read. */
  CompletableFuture<List<ReplicaCheck>> begin(ChunkInfo chunk) {
    Position sealedAt = chunk.sealedAt();
    if (sealedAt == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    ChunkRequest question = new ChunkRequest.Verify(chunk.description().chunk(), sealedAt);
    List<CompletableFuture<ReplicaCheck>> checks =
        chunk.description().replicas().stream().map(each -> begin(each, question)).toList();
    return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> checks.stream().map(CompletableFuture::join).toList());
  }

  /** The same; waits for it. */
  List<ReplicaCheck> of(ChunkInfo chunk) throws InterruptedException {
    try {
      return begin(chunk).get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private CompletableFuture<ReplicaCheck> begin(ReplicaLocation replica, ChunkRequest question) {
    Deque<CompletableFuture<?>> last = lastOnes.computeIfAbsent(replica.store(), first -> idle());
    CompletableFuture<ReplicaCheck> check =
        last.remove()
            .thenCompose(answered -> servers.apply(replica, question))
            .thenApply(reply -> ReplicaCheck.of(replica, reply));
    last.add(check);
    return check;
  }

  private static Deque<CompletableFuture<?>> idle() {
    return new ArrayDeque<>(
        Stream.generate(() -> CompletableFuture.completedFuture("")).limit(AT_ONE_SERVER).toList());
  }
}
