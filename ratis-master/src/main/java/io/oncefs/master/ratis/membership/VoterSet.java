package io.oncefs.master.ratis.membership;

import io.oncefs.master.log.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Holds the voters of the Raft group.
 *
 * @param current the voters of the current configuration
 * @param previous the voters of the configuration that is being replaced; empty if no change is in
 *     progress
 */
public record VoterSet(Collection<RaftPeer> current, Collection<RaftPeer> previous) {
  public static VoterSet of(RaftConfiguration configuration) {
    return new VoterSet(configuration.getCurrentPeers(), configuration.getPreviousPeers());
  }

  /** Of both configurations while one replaces the other. */
  public boolean isMajority(Set<RaftPeerId> voters) {
    return isMajority(voters, current) && isMajority(voters, previous);
  }

  private static boolean isMajority(Set<RaftPeerId> voters, Collection<RaftPeer> peers) {
    long count = peers.stream().map(RaftPeer::getId).filter(voters::contains).count();
    return peers.isEmpty() || count > peers.size() / 2;
  }

  /** Whether it alone decided until now; Ratis lets it go on so while a second one joins. */
  public boolean wasOnly(RaftPeerId voter) {
    return previous.size() == 1 && isMajority(Set.of(voter), previous);
  }

  /** In the configuration as it is. */
  public boolean counts(RaftPeerId voter) {
    return current.stream().anyMatch(each -> each.getId().equals(voter));
  }

  /** All but one of them; null if it is none, or while one configuration replaces another. */
  public @Nullable List<NodeId> settledBeside(RaftPeerId self) {
    List<NodeId> others = new ArrayList<>();
    for (RaftPeer each : current) {
      if (!each.getId().equals(self)) {
        others.add(new NodeId(each.getId().toString()));
      }
    }
    return previous.isEmpty() && others.size() < current.size() ? others : null;
  }

  /** All but one, each once. */
  public Collection<RaftPeer> others(RaftPeerId self) {
    Map<RaftPeerId, RaftPeer> peers = new LinkedHashMap<>();
    current.forEach(each -> peers.put(each.getId(), each));
    previous.forEach(each -> peers.put(each.getId(), each));
    peers.remove(self);
    return peers.values();
  }
}
