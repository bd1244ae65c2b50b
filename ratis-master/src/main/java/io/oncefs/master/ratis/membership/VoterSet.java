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

  /**
   * Whether these voters are a majority. During a change they must be a majority of both
   * configurations.
   */
  public boolean isMajority(Set<RaftPeerId> voters) {
    return isMajority(voters, current) && isMajority(voters, previous);
  }

  private static boolean isMajority(Set<RaftPeerId> voters, Collection<RaftPeer> peers) {
    long count = peers.stream().map(RaftPeer::getId).filter(voters::contains).count();
    return peers.isEmpty() || count > peers.size() / 2;
  }

  /**
   * Whether this was the only voter before the change in progress. Ratis lets it decide alone while
   * a second one joins.
   */
  public boolean wasOnly(RaftPeerId voter) {
    return previous.size() == 1 && isMajority(Set.of(voter), previous);
  }

  /** Whether this master is a voter in the current configuration. */
  public boolean contains(RaftPeerId voter) {
    return current.stream().anyMatch(each -> each.getId().equals(voter));
  }

  /**
   * Returns the other voters, or null if {@code self} is not a voter or a change is in progress.
   */
  public @Nullable List<NodeId> othersIfStable(RaftPeerId self) {
    List<NodeId> others = new ArrayList<>();
    for (RaftPeer each : current) {
      if (!each.getId().equals(self)) {
        others.add(new NodeId(each.getId().toString()));
      }
    }
    return previous.isEmpty() && others.size() < current.size() ? others : null;
  }

  /** Returns the other voters of both configurations, without duplicates. */
  public Collection<RaftPeer> others(RaftPeerId self) {
    Map<RaftPeerId, RaftPeer> peers = new LinkedHashMap<>();
    current.forEach(each -> peers.put(each.getId(), each));
    previous.forEach(each -> peers.put(each.getId(), each));
    peers.remove(self);
    return peers.values();
  }
}
