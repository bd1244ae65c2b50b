package io.oncefs.master.log;

import java.util.function.Consumer;

/** Asks other masters for their {@link PeerStatus}. */
public interface PeerCalls {
  /** The reason why a node did not report its status. */
  enum Failure {
    /** No connection can be made to its address, for example because its process has exited. */
    UNREACHABLE,
    /** The call timed out, the connection broke, or another node has that address. */
    NO_ANSWER
  }

  /**
   * Asks one node, without blocking. Exactly one callback is called, once, on any thread.
   *
   * @param logAddress host:port of the node's Raft port
   * @param onStatus receives a {@link CommandLog#peerStatus} that this node computed after the call
   *     was made
   */
  void ask(
      NodeId node, String logAddress, Consumer<PeerStatus> onStatus, Consumer<Failure> onFailure);
}
