package io.oncefs.ops.cli.chunk;

import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.cluster.ChunkInspector.Visitor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Delivers the results of concurrent operations in the order in which they were started. */
final class OrderedResults<T> {
  private final int max;
  private final Visitor<T> visitor;
  private final Deque<CompletableFuture<T>> inFlight = new ArrayDeque<>();

  /**
   * @param max the greatest number of operations in flight
   */
  OrderedResults(int max, Visitor<T> visitor) {
    this.max = max;
    this.visitor = visitor;
  }

  /** Adds a started operation. At the limit, waits for the oldest one. */
  void add(CompletableFuture<T> operation) throws ChunkInspector.Failed, InterruptedException {
    inFlight.add(operation);
    if (inFlight.size() == max) {
      deliverOldest();
    }
  }

  /** Waits for the remaining operations, and delivers their results. */
  void finish() throws ChunkInspector.Failed, InterruptedException {
    while (!inFlight.isEmpty()) {
      deliverOldest();
    }
  }

  private void deliverOldest() throws ChunkInspector.Failed, InterruptedException {
    try {
      visitor.visit(inFlight.remove().get());
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
