package io.oncefs.master.ratis.membership;

import io.oncefs.common.Checks;
import io.oncefs.master.log.NodeId;
import org.apache.ratis.protocol.RaftPeer;

/** Identifies a voting master and its Raft port. */
public record Member(NodeId id, String host, int port) {
  private static final int PORT_MAX = 65_535;

  public Member {
    Checks.argument(!host.isBlank(), "a master's address has no host");
    Checks.argument(port > 0 && port <= PORT_MAX, "invalid port %d of %s", port, host);
  }

  public String address() {
    return host + ":" + port;
  }

  public RaftPeer peer() {
    return RaftPeer.newBuilder().setId(id.value()).setAddress(address()).build();
  }
}
