package io.oncefs.master.ratis.membership;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.Voter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

class VoterChangeTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Voter D = new Voter(new NodeId("d"), "d:1");

  private static boolean overlap(Set<NodeId> leaving, Voter... joining) {
    List<RaftPeer> voters =
        Stream.of("a", "b", "c")
            .map(id -> RaftPeer.newBuilder().setId(id).setAddress(id + ":1").build())
            .toList();
    return VoterChange.of(voters, leaving, List.of(joining)).majoritiesOverlap();
  }

  @Test
  void oneVoterMayJoinLeaveOrBeReplacedAtItsAddress() {
    assertTrue(overlap(Set.of()));
    assertTrue(overlap(Set.of(), D));
    assertTrue(overlap(Set.of(C)));
    assertTrue(overlap(Set.of(C), new Voter(D.id(), "c:1")));
  }

  @Test
  void largerChangesCouldElectTwoLeaders() {
    assertFalse(overlap(Set.of(C), D), "a and d, b and c");
    assertFalse(overlap(Set.of(B, C)), "a, b and c");
    assertFalse(overlap(Set.of(), D, new Voter(new NodeId("e"), "e:1")), "a, d and e, b and c");
  }

  @Test
  void aChangeNeedsARunningMajorityAfterwards() {
    List<RaftPeer> voters =
        Stream.of("a", "b", "c")
            .map(id -> RaftPeer.newBuilder().setId(id).setAddress(id + ":1").build())
            .toList();
    Set<NodeId> running = Set.of(new NodeId("a"), B);

    assertNotNull(VoterChange.of(voters, Set.of(B), List.of()).refusalUnlessRunning(running));
    assertNull(VoterChange.of(voters, Set.of(C), List.of()).refusalUnlessRunning(running));
    assertNull(VoterChange.of(voters, Set.of(), List.of(D)).refusalUnlessRunning(running));
    assertNull(
        VoterChange.of(voters, Set.of(C), List.of(new Voter(D.id(), "c:1")))
            .refusalUnlessRunning(running));
  }
}
