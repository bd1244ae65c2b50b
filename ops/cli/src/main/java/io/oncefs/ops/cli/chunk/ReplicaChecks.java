package io.oncefs.ops.cli.chunk;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.ops.cluster.ChunkInspector;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Asks servers to verify sealed replicas, those of one chunk in parallel. A server queues these
 * requests without limit, so too many at once would time out. Each server therefore has at most two
 * in flight. This class is not thread-safe.
 */
final class ReplicaChecks {
  /** Matches the default number of a server's read loops. */
  private static final int IN_FLIGHT_PER_SERVER = 2;

  private final BiFunction<ReplicaLocation, ChunkRequest, CompletableFuture<ChunkReply>> servers;
  private final BiFunction<ReplicaLocation, ChunkId, CompletableFuture<ChunkReply>> images;
  private final Map<StoreId, Deque<CompletableFuture<?>>> latestByStore = new HashMap<>();

  ReplicaChecks(ChunkInspector inspector) {
    this(inspector::callAsync, inspector::verifyImage);
  }

  /**
   * @param servers sends a request to a replica's server; its futures never fail
   * @param images has a server check the image of a chunk
   */
  ReplicaChecks(
      BiFunction<ReplicaLocation, ChunkRequest, CompletableFuture<ChunkReply>> servers,
      BiFunction<ReplicaLocation, ChunkId, CompletableFuture<ChunkReply>> images) {
    this.servers = servers;
    this.images = images;
  }

  /**
   * Starts to verify each replica, and yields the results in replica order. An open chunk has none.
   */
  CompletableFuture<List<ReplicaCheck>> start(ChunkInfo chunk) {
    Position sealedAt = chunk.sealedAt();
    if (sealedAt == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    ChunkId id = chunk.description().chunk();
    ChunkRequest request = new ChunkRequest.Verify(id, sealedAt);
    List<ReplicaLocation> replicas = chunk.description().replicas();
    if (!chunk.tier().isEmpty() && !replicas.isEmpty()) {
      return start(replicas.get(0), () -> checkImage(id, replicas)).thenApply(List::of);
    }
    List<CompletableFuture<ReplicaCheck>> checks =
        replicas.stream().map(each -> start(each, () -> servers.apply(each, request))).toList();
    return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> checks.stream().map(CompletableFuture::join).toList());
  }

  /** Verifies each replica, and waits for the results. */
  List<ReplicaCheck> of(ChunkInfo chunk) throws InterruptedException {
    try {
      return start(chunk).get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private CompletableFuture<ReplicaCheck> start(
      ReplicaLocation replica, Supplier<CompletableFuture<ChunkReply>> call) {
    Deque<CompletableFuture<?>> latest =
        latestByStore.computeIfAbsent(replica.store(), store -> idle());
    CompletableFuture<ReplicaCheck> check =
        latest
            .remove()
            .thenCompose(previous -> call.get())
            .thenApply(reply -> ReplicaCheck.of(replica, reply));
    latest.add(check);
    return check;
  }

  /** An image is one copy, so the verdict of the first server that can read it counts. */
  private CompletableFuture<ChunkReply> checkImage(ChunkId chunk, List<ReplicaLocation> readers) {
    return images
        .apply(readers.get(0), chunk)
        .thenCompose(
            reply ->
                readers.size() > 1
                        && ReplicaCheck.of(readers.get(0), reply).finding()
                            == ReplicaCheck.Finding.SILENT
                    ? checkImage(chunk, readers.subList(1, readers.size()))
                    : CompletableFuture.completedFuture(reply));
  }

  private static Deque<CompletableFuture<?>> idle() {
    return new ArrayDeque<>(
        Stream.generate(() -> CompletableFuture.completedFuture(""))
            .limit(IN_FLIGHT_PER_SERVER)
            .toList());
  }
}
