package io.oncefs.master.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real follower whose log is not written for a while, and two leaders, one after the other. */
@Timeout(60)
class SlowFollowerTest {
  private static final String WRITER_BEGINS = "SegmentedRaftLogWorker.runWorker";
  private static final RaftTiming PATIENT =
      new RaftTiming(Duration.ofMinutes(2), Duration.ofMinutes(3), Duration.ofSeconds(2));

  private static final TermIndex FIRST = TermIndex.valueOf(1, 0);
  private static final TermIndex SECOND = TermIndex.valueOf(1, 1);

  private final CompletableFuture<Boolean> diskGoesOn = new CompletableFuture<>();
  private TestQuorum quorum;
  private PlayedPeer leader;
  private PlayedPeer successor;
  private CompletableFuture<AppendEntriesReplyProto> second;

  @BeforeEach
  void twoEntriesWaitForTheDisk(@TempDir Path directory) throws Exception {
    quorum = TestQuorum.formatted(3, directory, config -> config.withTiming(PATIENT));
    List<TestNode> nodes = quorum.nodes();
    startWithoutWriting(nodes.get(0));
    leader = new PlayedPeer(nodes.get(1), nodes.get(0));
    successor = new PlayedPeer(nodes.get(2), nodes.get(0));
    var unused = leader.send(null, FIRST);
    second = leader.send(FIRST, SECOND);
  }

  private void startWithoutWriting(TestNode node) throws IOException {
    CodeInjectionForTesting.put(
        WRITER_BEGINS,
        (self, other, arguments) ->
            String.valueOf(self).equals(node.member.id().value()) && diskGoesOn.join());
    node.start();
  }

  @AfterEach
  void stop() {
    diskGoesOn.complete(true);
    CodeInjectionForTesting.remove(WRITER_BEGINS);
    leader.close();
    successor.close();
    quorum.close();
  }

  @Test
  void whoLacksAnEntryThatWillBeAcknowledgedGetsNoVote() throws Exception {
    assertFalse(successor.getsVote(2, FIRST));
    assertTrue(successor.getsVote(3, SECOND));
    diskGoesOn.complete(true);
    assertEquals(AppendResult.SUCCESS, second.get().getResult());
  }

  @Test
  void anEntryOfALaterLeaderIsNotTakenForTheOneThatWaitsInItsPlace() throws Exception {
    TermIndex later = TermIndex.valueOf(2, 1);
    CompletableFuture<AppendEntriesReplyProto> reply = successor.send(FIRST, later);
    diskGoesOn.complete(true);
    assertEquals(1, reply.get().getMatchIndex());
    assertEquals(AppendResult.SUCCESS, successor.heartbeat(2, later).getResult());
  }

  @Test
  void anEntryThatIsSentAgainIsAcknowledgedOnlyOnceItIsSynced() throws Exception {
    try (PlayedPeer reconnected = new PlayedPeer(quorum.nodes().get(1), quorum.nodes().get(0))) {
      CompletableFuture<AppendEntriesReplyProto> again = reconnected.send(FIRST, SECOND);
      assertThrows(TimeoutException.class, () -> again.get(300, TimeUnit.MILLISECONDS));
      diskGoesOn.complete(true);
      assertEquals(1, again.get().getMatchIndex());
    }
  }
}
