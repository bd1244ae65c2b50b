package io.oncefs.protocol.cluster;

/**
 * The state that an operator has given a chunkserver. JSON and the wire protocol call it "duty".
 */
public enum AdminState {
  /** The server accepts new replicas and keeps its existing ones. */
  IN_SERVICE,

  /**
   * The server may be down for a while. It gets no new replicas, and the masters wait for its
   * return.
   */
  MAINTENANCE,

  /**
   * The server is being decommissioned. It gets no new replicas, and its existing ones are copied
   * elsewhere.
   */
  LEAVING,

  /** The server is decommissioned. No chunk depends on it, so it can be switched off. */
  LEFT,

  /** The server is permanently lost, and cannot return under this identity. */
  FORGOTTEN;

  /** Whether the server may get new replicas. */
  public boolean acceptsNewReplicas() {
    return this == IN_SERVICE;
  }
}
