package io.oncefs.protocol.rpc;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;

/**
 * Sends requests to chunkservers. Calls to one destination on one lane are delivered in order, or
 * the connection breaks and every unanswered call of that lane fails.
 */
public interface ChunkCalls {
  /**
   * Sends a request without blocking.
   *
   * @param timeoutNanos the time after which the call fails with {@link CallFailure#TIMEOUT}
   */
  void call(
      Destination to, ChunkRequest request, long timeoutNanos, CallListener<ChunkReply> listener);

  /**
   * Runs the task on this network thread, after it has dispatched all messages that it has read.
   * The task thus sees requests that arrived together. On any other thread, it runs at once.
   */
  default void afterReading(Runnable task) {
    task.run();
  }

  /**
   * Runs the task soon on a network thread, but never inside this method. Its calls then wake no
   * other thread, if that thread owns their connections. The task must not block.
   *
   * @return false if there is no such thread, in which case the task does not run
   */
  default boolean runOnSender(Runnable task) {
    return false;
  }
}
