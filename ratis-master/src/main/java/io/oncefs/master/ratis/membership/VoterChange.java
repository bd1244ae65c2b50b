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
 * Describes a change from one set of voters to another. The request names both sets, so that one of
 * two concurrent changes is refused instead of silently undone.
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

  /** Whether both sets are the same. Ids are never reused, so it compares only them. */
  public boolean changesNothing() {
    return ids(before).equals(ids(after));
  }

  private static Set<String> ids(List<RaftPeer> peers) {
    return peers.stream().map(each -> each.getId().toString()).collect(Collectors.toSet());
  }

  /**
   * Whether every old majority shares a voter with every new majority, among the masters that can
   * still vote. Joint consensus would make this unnecessary, but a new Ratis leader drops the old
   * half of a joint configuration even if that is uncommitted. So only one voter may join or leave
   * (Ongaro's thesis, section 4.1), or take over the address of a voter that has therefore stopped.
   */
  boolean majoritiesOverlap() {
    List<String> removed = addresses(before, ids(after));
    List<String> added = addresses(after, ids(before));
    return removed.size() + added.size() <= 1 || (removed.size() == 1 && removed.equals(added));
  }

  private static List<String> addresses(List<RaftPeer> peers, Set<String> excludedIds) {
    return peers.stream()
        .filter(each -> !excludedIds.contains(each.getId().toString()))
        .map(RaftPeer::getAddress)
        .toList();
  }

  /**
   * Refuses a change after which no majority would be running; null otherwise. A joining master
   * counts as running, because the change waits until it has caught up.
   *
   * @param running the present voters that the leader hears from, including itself
   */
  public @Nullable VotersRefused refusalUnlessRunning(Set<NodeId> running) {
    Set<String> present = ids(before);
    List<String> down =
        after.stream()
            .filter(each ->
                present.contains(each.getId().toString())
                    && !running.contains(new NodeId(each.getId().toString())))
            .map(RaftPeer::getAddress)
            .toList();
    return changesNothing() || after.size() - down.size() > after.size() / 2
        ? null
        : new VotersRefused(
            "the change would leave no running majority, because the leader does not hear from "
                + String.join(", ", down)
                + "; first start, replace or remove that master");
  }

  /** Returns the reason why the change is not allowed; null if it is. */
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
