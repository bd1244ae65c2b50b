package io.oncefs.protocol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.protocol.MasterReply.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Of master a, in term 7. */
class LeaderClaimTest {
  private static final ClusterId CLUSTER = new ClusterId(new Id128(1, 1));
  private static final LeaderClaim OF_THREE = new LeaderClaim(CLUSTER, 7, List.of("b", "c"));

  private static Identity in(long term, String node) {
    return new Identity(CLUSTER, node, false, true, "", term, -1);
  }

  @Test
  void ofThreeOneOtherVoterIsEnoughThatIsInNoLaterTerm() {
    assertTrue(OF_THREE.isBorneOutBy(List.of(in(7, "b"))));
    assertTrue(OF_THREE.isBorneOutBy(List.of(in(6, "c"))));
    assertFalse(OF_THREE.isBorneOutBy(List.of(in(8, "b"))));
    assertFalse(OF_THREE.isBorneOutBy(List.of()));
  }

  @Test
  void nobodyButAnotherVoterOfTheSameClusterThatSaysItsTermCounts() {
    assertFalse(OF_THREE.isBorneOutBy(List.of(in(7, "a"))), "itself, under another address");
    assertFalse(OF_THREE.isBorneOutBy(List.of(in(0, "d"))), "one that has replaced a voter");
    assertFalse(OF_THREE.isBorneOutBy(List.of(in(-1, "b"))), "an older one");
    Identity stranger = new Identity(new ClusterId(new Id128(2, 2)), "b", false, true, "", 7, -1);
    assertFalse(OF_THREE.isBorneOutBy(List.of(stranger)));
  }

  @Test
  void ofFourOrFiveItTakesTwoDifferentOnes() {
    for (List<String> others : List.of(List.of("b", "c", "d"), List.of("b", "c", "d", "e"))) {
      LeaderClaim claim = new LeaderClaim(CLUSTER, 7, others);
      assertTrue(claim.isBorneOutBy(List.of(in(7, "b"), in(7, "d"))));
      assertFalse(claim.isBorneOutBy(List.of(in(7, "b"), in(7, "b"))));
      assertFalse(claim.isBorneOutBy(List.of(in(7, "b"), in(8, "d"))));
    }
  }

  @Test
  void oneAloneNeedsNobodyAndOneOfTwoTheOther() {
    assertTrue(new LeaderClaim(CLUSTER, 7, List.of()).isBorneOutBy(List.of()));
    assertFalse(new LeaderClaim(CLUSTER, 7, List.of("b")).isBorneOutBy(List.of()));
  }
}
