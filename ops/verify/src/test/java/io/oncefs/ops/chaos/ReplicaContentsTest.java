package io.oncefs.ops.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that the comparison detects each kind of difference. */
class ReplicaContentsTest {
  private static final ReplicaContents GOOD = new ReplicaContents("a:1", 100, 7, null);
  private static final ReplicaContents SAME = new ReplicaContents("b:1", 100, 7, null);

  @Test
  void equalReplicasAgree() {
    assertEquals(Optional.empty(), ReplicaContents.disagreement(100, List.of(GOOD, SAME)));
  }

  @Test
  void detectsDifferentBytes() {
    assertDiffer(100, GOOD, new ReplicaContents("b:1", 100, 8, null));
  }

  @Test
  void detectsAShorterReplica() {
    assertDiffer(100, GOOD, new ReplicaContents("b:1", 99, 7, null));
  }

  @Test
  void detectsALengthOtherThanTheSealedOne() {
    assertDiffer(90, GOOD, SAME);
  }

  @Test
  void detectsAnUnreadableReplica() {
    assertDiffer(100, GOOD, new ReplicaContents("b:1", 40, 3, "CORRUPT"));
  }

  @Test
  void detectsAChunkWithoutReplicas() {
    assertDiffer(100);
  }

  private static void assertDiffer(long sealedLength, ReplicaContents... replicas) {
    assertTrue(ReplicaContents.disagreement(sealedLength, List.of(replicas)).isPresent());
  }
}
