package io.oncefs.ops.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.FakeAdminHttp;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a change of voters against a fake leader with scripted HTTP statuses. */
@Timeout(30)
class QuorumChangesTest {
  private static final String LEADER_STATUS =
      """
      {"role":"LEADER","leaderReady":true,"node":{"id":"m1","http":"%s"}}\
      """;
  private static final String REFUSED =
      """
      {"error":{"message":"the joining master is silent"}}\
      """;

  @RegisterExtension private final FakeAdminHttp leader = new FakeAdminHttp();
  private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void startLeader() throws IOException {
    leader.serve("/raft/status", LEADER_STATUS.formatted(MasterPorts.http(leader.address())));
    leader.serve("/v1/raft/voters", statuses::remove, REFUSED);
  }

  private void replace() throws Exception {
    new QuorumChanges(new Masters(leader.address(), Credentials.PLAINTEXT), "")
        .change("m2", "m3", "127.0.0.1:1");
  }

  @Test
  void repeatsAChangeUntilItCompletesAcrossALeaderChange() throws Exception {
    statuses.addAll(List.of(202, 202, 409, 200));
    replace();
    assertTrue(statuses.isEmpty(), statuses::toString);
  }

  @Test
  void stopsWaitingWhenTheChangeFails() {
    statuses.addAll(List.of(202, 503));
    CommandFailure refused = assertThrows(CommandFailure.class, this::replace);
    assertTrue(String.valueOf(refused.getMessage()).contains("silent"), refused::toString);
    assertEquals(0, statuses.size());
  }
}
