package io.oncefs.protocol.rpc;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;

/**
 * Asks chunkservers. Calls to one destination on one lane are delivered in the order they were
 * made, or the connection breaks and every unanswered call of that lane fails.
 */
public interface ChunkCalls {
  /**
   * Sends and returns at once.
   *
   * @param timeoutNanos after which the listener hears {@link CallFailure#TIMEOUT}
   */
  void call(
      Destination to, ChunkRequest request, long timeoutNanos, CallListener<ChunkReply> listener);

  /**
   * Runs the task on this thread, after all else that it has read from the network was handed over;
   * at once on a thread that reads nothing. Several requests that arrived together are seen
   * together then.
   */
  default void afterReading(Runnable task) {
    task.run();
  }

  /**
   * Has a thread that sends run the task soon, never within this method: calls that it makes wake
   * no other one, if their connections are that thread's. The task must not wait for anything.
   *
   * @return false if there is no such thread; the task will not run then
   */
  default boolean runOnSender(Runnable task) {
    return false;
  }
}
