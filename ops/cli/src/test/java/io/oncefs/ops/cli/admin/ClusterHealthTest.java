package io.oncefs.ops.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.Ran;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What {@code cluster health} makes of what masters say. */
class ClusterHealthTest {
  private final List<AdminServer> masters = new ArrayList<>();

  @AfterEach
  void stop() {
    masters.forEach(AdminServer::close);
  }

  /** Starts a master that says this; returns where commands look for it. */
  private String master(String role, String health, Map<?, ?>... problems) throws IOException {
    Map<String, Object> says =
        Map.of("role", role, "health", health, "problems", List.of(problems));
    AdminServer http =
        AdminServer.start(
            "127.0.0.1", 0, Map.of("/v1/cluster/health", query -> HttpResponse.json(200, says)));
    masters.add(http);
    return "127.0.0.1:" + (http.port() + 1 - MasterPorts.COUNT);
  }

  private static Ran health(String... masters) {
    return Ran.command("cluster", "health", "-o", "json", "-m", String.join(",", masters));
  }

  @Test
  void onlyTheLeaderCanSayThatAllIsWell() throws Exception {
    String follower = master("FOLLOWER", "HEALTHY");
    Ran alone = health(follower);
    assertEquals(10, alone.exit(), alone.toString());
    assertTrue(alone.out().contains("UNKNOWN"), alone.out());
    Ran together = health(follower, master("LEADER", "HEALTHY"));
    assertEquals(0, together.exit(), together.toString());
  }

  @Test
  void fullDisksOfAllMastersAreTold() throws Exception {
    Map<?, ?> full = Map.of("code", "MASTER_DISK_FULL", "severity", "DEGRADED");
    Map<?, ?> silent = Map.of("code", "CHUNKS_NOT_COUNTED", "severity", "DEGRADED");
    Ran ran =
        health(
            master("FOLLOWER", "DEGRADED", silent, full),
            master("LEADER", "HEALTHY"),
            master("FOLLOWER", "DEGRADED", silent));
    assertEquals(10, ran.exit(), ran.toString());
    assertTrue(ran.out().contains("MASTER_DISK_FULL"), ran.out());
    assertFalse(ran.out().contains("CHUNKS_NOT_COUNTED"), "the leader has counted: " + ran.out());
  }

  @Test
  void whoDoesNotLeadCanSayThatSomethingIsWrong() throws Exception {
    Ran ran = health(master("FOLLOWER", "UNHEALTHY"));
    assertEquals(10, ran.exit(), ran.toString());
    assertTrue(ran.out().contains("UNHEALTHY"), ran.out());
  }
}
