package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.FakeAdminHttp;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The leading master is to be restarted, and refuses to hand over. */
class GiveLeadershipAwayTest {
  private static final String LEADS =
      """
      {"role":"LEADER","leaderReady":true,"node":{"id":"m1","address":"%s","http":"%s"},\
      "peers":[{"id":"m2","voter":true,"healthy":true,"matchIndex":1}]}\
      """;
  private static final String REFUSED =
      """
      {"error":{"message":"not its token"}}\
      """;

  @RegisterExtension private final FakeAdminHttp leader = new FakeAdminHttp();
  private final List<String> said = new ArrayList<>();
  private volatile int verdict;

  @BeforeEach
  void lead() throws IOException {
    String address = leader.address();
    leader.serve(
        "/raft/status", LEADS.formatted(MasterPorts.raft(address), MasterPorts.http(address)));
    leader.serve("/v1/raft/transfer", () -> verdict, REFUSED);
  }

  private void giveAway() throws Exception {
    QuorumChanges changes = new QuorumChanges(new Masters(leader.address()), "new");
    RollingRestartCommand.transferLeadership(changes, leader.address(), said::add);
  }

  /** A restart is how it gets the new one. */
  @Test
  void oneThatHasTheOldTokenIsRestartedAllTheSame() throws Exception {
    verdict = 403;
    giveAway();
    assertEquals(1, said.size());
    assertTrue(said.get(0).contains("not its token"), said::toString);
  }

  @Test
  void oneThatCannotHandOverIsNot() {
    verdict = 503;
    assertThrows(CommandFailure.class, this::giveAway);
  }
}
