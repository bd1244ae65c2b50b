package io.oncefs.master.ratis.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.master.log.NodeId;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class VoterSetTest {
  private static final RaftPeerId SELF = RaftPeerId.valueOf("a");

  private static List<RaftPeer> peers(String... ids) {
    return Stream.of(ids).map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
  }

  @Test
  void listsTheOthersOnlyForAVoterInAStableConfiguration() {
    assertEquals(
        List.of(new NodeId("b"), new NodeId("c")),
        new VoterSet(peers("a", "b", "c"), peers()).othersIfStable(SELF));
    assertNull(new VoterSet(peers("b", "c", "d"), peers()).othersIfStable(SELF));
    assertNull(new VoterSet(peers("a", "b", "d"), peers("a", "b", "c")).othersIfStable(SELF));
  }
}
