package io.oncefs.peers.worker;

import java.io.IOException;
import java.util.Map;

/** One of the compared systems: its servers, and a client that runs in this process. */
public interface Side {
  /** Starts the servers, and waits until they serve requests. */
  void start() throws Exception;

  /**
   * Creates the data that the work needs.
   *
   * @throws UnsupportedOperationException if this system is not measured with that work
   */
  Workload open(Work work) throws Exception;

  /** Returns the process id of each server by name. */
  Map<String, Long> servers() throws IOException;

  /**
   * Ends the servers. It is also called after a failed or unfinished start, and from another
   * thread.
   */
  void stop() throws Exception;
}
