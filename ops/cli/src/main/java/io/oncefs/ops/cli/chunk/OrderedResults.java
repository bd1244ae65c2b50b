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
  private final Deque<CompletableFuture<T>> underWay = new ArrayDeque<>();

  /**
   * @param max so much goes on at once
   */
  OrderedResults(int max, Visitor<T> visitor) {
    this.max = max;
    this.visitor = visitor;
  }

  /** One more that was begun; waits for the first one if there are as many as may be. */
  void add(CompletableFuture<T> begun) throws ChunkInspector.Failed, InterruptedException {
    underWay.add(begun);
    if (underWay.size() == max) {
      handOn();
    }
  }

  /** Waits for all that is left. */
  void end() throws ChunkInspector.Failed, InterruptedException {
    while (!underWay.isEmpty()) {
      handOn();
    }
  }

  private void handOn() throws ChunkInspector.Failed, InterruptedException {
    try {
      visitor.visit(underWay.remove().get());
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
