package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.ops.cli.admin.QuorumChanges;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StopGateTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode summary =
      JSON.createObjectNode().put("counted", true).put("minimumReplicas", 2);

  private final ArrayNode servers = JSON.createArrayNode();

  /** Returns a leader's status with the given health of each other master. */
  private static JsonNode status(boolean... healthy) {
    int voters = healthy.length + 1;
    int required = voters / 2 + 1;
    int responsive = 1;
    ObjectNode status = JSON.createObjectNode();
    ArrayNode peers = status.putArray("peers");
    for (int i = 0; i < healthy.length; i++) {
      responsive += healthy[i] ? 1 : 0;
      peers
          .addObject()
          .put("id", "m" + i)
          .put("address", "host" + i + ":9641")
          .put("voter", true)
          .put("matchIndex", 10 + i)
          .put("healthy", healthy[i]);
    }
    status
        .putObject("quorum")
        .put("voters", voters)
        .put("required", required)
        .put("failureTolerance", responsive - required);
    return status;
  }

  @Test
  void aMasterIsNotStoppedWhileAnotherIsDown() {
    assertEquals("", StopGate.master(status(true, true)));
    String reason = StopGate.master(status(false, true));
    assertTrue(reason.endsWith("m0 (host0:9641)"), reason);
    assertEquals("", StopGate.master(status(false, true, true, true)), "three of five are left");
  }

  @Test
  void aHealthyQuorumOfOneOrTwoMayBeRestarted() {
    assertEquals("", StopGate.master(status()));
    assertEquals("", StopGate.master(status(true)));
    assertTrue(!StopGate.master(status(false)).isEmpty());
  }

  @Test
  void leadershipGoesToTheHealthyVoterWithTheLongestLog() {
    assertEquals(Optional.of("m1"), QuorumChanges.successor(status(true, true)));
    assertEquals(Optional.of("m0"), QuorumChanges.successor(status(true, false)));
    assertEquals(Optional.empty(), QuorumChanges.successor(status()));
  }

  private void server(int number, long heartbeatAgeMillis, String duty) {
    servers
        .addObject()
        .put("address", "s" + number)
        .put("live", heartbeatAgeMillis >= 0 && heartbeatAgeMillis < 10_000)
        .put("heartbeatAgeMs", heartbeatAgeMillis)
        .put("duty", duty);
  }

  private String againstStoppingTheFirst() {
    return StopGate.chunkserver(summary, servers, "s1");
  }

  @Test
  void aChunkserverIsNotStoppedWhileNewChunksNeedIt() {
    server(1, 100, "IN_SERVICE");
    server(2, 100, "IN_SERVICE");
    server(3, 15_000, "IN_SERVICE");
    String reason = againstStoppingTheFirst();
    assertTrue(reason.endsWith("none can be placed on s3"), reason);
    server(4, 100, "MAINTENANCE");
    assertTrue(againstStoppingTheFirst().endsWith("s3, s4"));
    server(5, 100, "IN_SERVICE");
    assertEquals("", againstStoppingTheFirst());
  }

  @Test
  void ignoresReplacedAndDecommissionedChunkservers() {
    server(1, 100, "IN_SERVICE");
    server(2, 100, "IN_SERVICE");
    server(2, 90_000, "IN_SERVICE");
    server(3, 90_000, "LEFT");
    assertEquals("", againstStoppingTheFirst(), "two chunkservers cannot do better");
    server(4, -1, "IN_SERVICE");
    assertTrue(!againstStoppingTheFirst().isEmpty(), "the leader has not heard of it yet");
  }

  @Test
  void aChunkserverIsNotStoppedWhileAnOpenChunkLacksReplicas() {
    summary.put("openShort", 1);
    assertTrue(!againstStoppingTheFirst().isEmpty());
  }

  @Test
  void aChunkserverIsNotStoppedBeforeTheChunksAreCounted() {
    summary.put("counted", false);
    assertTrue(!againstStoppingTheFirst().isEmpty());
  }

  @Test
  void aChunkserverIsNotStoppedWhileAChunkHasOneGoodReplica() {
    summary.put("oneReplica", 1);
    assertTrue(!againstStoppingTheFirst().isEmpty());
  }

  @Test
  void aChunkserverIsNotStoppedUntilAFreshOutageIsCounted() {
    for (int i = 1; i <= 4; i++) {
      server(i, 100, "IN_SERVICE");
    }
    assertEquals("", againstStoppingTheFirst());
    summary.put("silentStores", 1);
    assertTrue(againstStoppingTheFirst().contains("has just stopped answering"));
  }
}
