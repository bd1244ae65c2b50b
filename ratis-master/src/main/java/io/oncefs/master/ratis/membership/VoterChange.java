package io.oncefs.master.ratis.membership;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.Voter;
import io.oncefs.master.log.VotersRefused;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SetConfigurationRequest.Arguments;
import org.apache.ratis.protocol.SetConfigurationRequest.Mode;
import org.jspecify.annotations.Nullable;

/**
 * From one set of voters to the next. The request names both, so that of two operators who work at
 * the same time one is refused instead of undone.
 */
public record VoterChange(List<RaftPeer> before, List<RaftPeer> after) {
  public static VoterChange of(
      Collection<RaftPeer> current, Set<NodeId> leaving, List<Voter> joining) {
    List<RaftPeer> before = List.copyOf(current);
    List<RaftPeer> after = new ArrayList<>();
    for (RaftPeer each : before) {
      NodeId id = new NodeId(each.getId().toString());
      if (!leaving.contains(id) && joining.stream().noneMatch(voter -> voter.id().equals(id))) {
        after.add(each);
      }
    }
    for (Voter each : joining) {
      after.add(RaftPeer.newBuilder().setId(each.id().value()).setAddress(each.address()).build());
    }
    return new VoterChange(before, List.copyOf(after));
  }

  /** Ids are never reused, so the same ids are the same voters. */
  public boolean changesNothing() {
    return ids(before).equals(ids(after));
  }

  private static Set<String> ids(List<RaftPeer> peers) {
    return peers.stream().map(each -> each.getId().toString()).collect(Collectors.toSet());
  }

  /**
   * Whether any majority before has a voter in common with any after, of those that can still vote.
   * Joint consensus would make that needless; but a new leader of Ratis drops the earlier half of a
   * joint configuration, committed or not. So only one may come or go (Ongaro's thesis, section
   * 4.1), or take the address of one that therefore runs no more.
   */
  boolean majoritiesOverlap() {
    List<String> gone = addresses(before, ids(after));
    List<String> come = addresses(after, ids(before));
    return gone.size() + come.size() <= 1 || (gone.size() == 1 && gone.equals(come));
  }

  private static List<String> addresses(List<RaftPeer> peers, Set<String> butOf) {
    return peers.stream()
        .filter(each -> !butOf.contains(each.getId().toString()))
        .map(RaftPeer::getAddress)
        .toList();
  }

  /** Why it must not be made; null if it may. */
  public @Nullable VotersRefused refusal() {
    if (after.isEmpty()) {
      return new VotersRefused("the change would leave no voters");
    }
    return majoritiesOverlap()
        ? null
        : new VotersRefused("voters must be changed one at a time: add first, then remove");
  }

  public Arguments arguments() {
    return SetConfigurationRequest.Arguments.newBuilder()
        .setServersInCurrentConf(before)
        .setServersInNewConf(after)
        .setMode(Mode.COMPARE_AND_SET)
        .build();
  }
}
