package io.oncefs.protocol.rpc;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;

/**
 * Sends requests to one master at a time. The caller finds the leader; see {@link
 * MasterReply.NotLeader}.
 */
public interface MasterCalls {
  /**
   * Sends a request without blocking.
   *
   * @param address the host:port of the master's gRPC service
   */
  void call(
      String address, MasterRequest request, long timeoutNanos, CallListener<MasterReply> listener);
}
