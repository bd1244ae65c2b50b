package io.oncefs.ops.http.pages;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.master.log.NodeId;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.BuildVersion;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.view.NodeView;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.runtime.real.Threads;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminPagesTest {
  private final SampleMaster master = new SampleMaster();
  private final HttpClient client = HttpClient.newHttpClient();
  private AdminServer server;

  @BeforeEach
  void start() throws IOException {
    server = AdminServer.start("127.0.0.1", 0, AdminPages.of(master));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private HttpResponse<String> send(String method, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
    return client.send(
        HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build(),
        BodyHandlers.ofString());
  }

  private HttpResponse<String> get(String path) throws Exception {
    return send("GET", path);
  }

  private JsonNode json(String path) throws Exception {
    return new ObjectMapper().readTree(get(path).body());
  }

  @Test
  void incompleteRequestsDoNotBlockOthers() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 16; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        sockets.add(socket);
        socket.getOutputStream().write("GET /li".getBytes(US_ASCII));
      }
      assertEquals(200, get("/livez").statusCode());
      for (Socket socket : sockets) {
        socket.getOutputStream().write("vez HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
        byte[] answer = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
        assertEquals(
            "HTTP/1.1 200", new String(answer, US_ASCII), "the connection was closed early");
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void raftStatusMatchesThePublishedFormat() throws Exception {
    master.log = SampleMaster.leader(true);
    String published =
        """
        {"schema":1,"clusterId":"00000000-0000-0000-0000-00000000000c",
         "groupId":"00000000-0000-0000-0000-00000000000d",
         "node":{"id":"m1","address":"10.0.0.1:9641","http":"10.0.0.1:9642","version":"%s","uptimeMs":81234},
         "role":"LEADER","roleElapsedMs":2500,"leaderReady":true,"lifecycle":"RUNNING","term":2,
         "leader":{"id":"m1","address":"10.0.0.1:9641","http":"10.0.0.1:9642"},
         "log":{"lastIndex":40,"flushedIndex":40,"committedIndex":40,"appliedIndex":40,"snapshotIndex":-1,"applyLag":0},
         "quorum":{"voters":3,"required":2,"responsive":3,"failureTolerance":1},
         "peers":[
          {"id":"m2","address":"10.0.0.2:9641","role":"FOLLOWER","voter":true,"matchIndex":40,"nextIndex":41,
           "commitIndex":40,"trailsBy":0,"lastContactMs":29,"healthy":true},
          {"id":"m3","address":"10.0.0.3:9641","role":"FOLLOWER","voter":true,"matchIndex":31,"nextIndex":32,
           "commitIndex":31,"trailsBy":9,"lastContactMs":90000,"healthy":true}],
         "health":"HEALTHY","problems":[]}
        """
            .formatted(BuildVersion.current());
    assertEquals(new ObjectMapper().readTree(published), json("/raft/status"));
  }

  @Test
  void aFollowerReportsTheLeaderButNoPeerIndices() throws Exception {
    master.log = SampleMaster.follower(true);
    JsonNode status = json("/raft/status");
    assertEquals("10.0.0.2:9642", status.at("/leader/http").asText());
    assertTrue(status.at("/peers/0/matchIndex").isNull(), status.toString());
    assertTrue(status.at("/quorum/responsive").isNull(), status.toString());
  }

  @Test
  void statusIsAnsweredWithoutALeader() throws Exception {
    master.log = SampleMaster.follower(false);
    assertEquals(200, get("/raft/status").statusCode());
    assertTrue(json("/raft/status").get("leader").isNull());
    assertEquals("NO_LEADER", json("/raft/status").at("/problems/0/code").asText());
    assertEquals(503, get("/raft/leader").statusCode());
    assertEquals(503, get("/raft/is-leader").statusCode());
    assertEquals(503, get("/readyz").statusCode());
    assertEquals(200, get("/livez").statusCode());
  }

  @Test
  void clusterScopeListsEachStatusAndTheSilentMasters() throws Exception {
    SampleMaster second = new SampleMaster();
    second.log = SampleMaster.follower(true);
    try (AdminServer other = AdminServer.start("127.0.0.1", 0, AdminPages.of(second));
        ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      master.httpOfPeers.put(new NodeId("m2"), "127.0.0.1:" + other.port());
      master.httpOfPeers.put(new NodeId("m3"), "127.0.0.1:" + unresponsive.getLocalPort());
      // On a busy machine a healthy master may also miss the one-second timeout, so retry.
      JsonNode status =
          await()
              .atMost(Duration.ofMinutes(1))
              .until(
                  () -> json("/raft/status?scope=cluster"),
                  each -> each.path("silent").size() == 1);
      assertEquals("m1", status.get("asked").asText());
      assertEquals(json("/raft/status"), status.at("/masters/0"));
      assertEquals("FOLLOWER", status.at("/masters/1/role").asText(), status.toString());
      assertEquals("m3", status.at("/silent/0/id").asText(), status.toString());
      assertFalse(status.at("/silent/0/message").asText().contains("Exception"), status.toString());
      assertEquals("DEGRADED", status.get("health").asText());
      assertEquals(
          List.of("MASTER_SILENT", "LEADERS_DIFFER"),
          status.get("problems").findValuesAsText("code"));
    }
    assertEquals(400, get("/raft/status?scope=galaxy").statusCode());
  }

  @Test
  void disconnectsFromAPeerThatHangsAfterItsHeaders() throws Exception {
    AtomicInteger disconnects = new AtomicInteger();
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Threads.start("frozen", () -> sendOnlyHeaders(frozen, disconnects));
      String address = "127.0.0.1:" + frozen.getLocalPort();
      master.httpOfPeers.put(new NodeId("m2"), address);
      master.httpOfPeers.put(new NodeId("m3"), address);
      // On a busy machine the timeout may expire before the connection is made, so retry.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              json("/raft/status?scope=cluster").path("silent").size() == 2
                  && disconnects.get() > 0);
      assertThrows(
          HttpTimeoutException.class,
          () -> new AdminClient(Credentials.PLAINTEXT).get(address, "/livez"));
    }
  }

  private static void sendOnlyHeaders(ServerSocket listening, AtomicInteger disconnects) {
    byte[] headers = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n".getBytes(US_ASCII);
    while (!listening.isClosed()) {
      try (Socket connection = listening.accept()) {
        if (connection.getInputStream().read() >= 0) {
          connection.getOutputStream().write(headers);
          connection.getInputStream().readAllBytes();
          disconnects.incrementAndGet();
        }
      } catch (IOException reset) {
        disconnects.incrementAndGet();
      }
    }
  }

  @Test
  void silentMasterIsAProblemWithACount() throws Exception {
    master.log = SampleMaster.leader(false);
    JsonNode status = json("/raft/status");
    assertEquals("DEGRADED", status.get("health").asText());
    assertEquals("MASTER_SILENT", status.at("/problems/0/code").asText());
    assertEquals(1, status.at("/problems/0/count").asInt());
  }

  @Test
  void healthCountsChunkserversThatAreNeededAndMissing() throws Exception {
    master.servers.add(SampleMaster.server(1, true));
    master.servers.add(SampleMaster.server(2, false));
    HttpResponse<String> health = get("/v1/cluster/health");
    assertEquals(503, health.statusCode());
    assertTrue(health.body().contains("TOO_FEW_CHUNKSERVERS"), health.body());
    master.servers.add(SampleMaster.server(3, true));
    assertEquals(200, get("/v1/cluster/health").statusCode());
    assertEquals(3, json("/v1/servers").size());
  }

  @Test
  void suggestsForgettingAReplacedStore() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, i != 2));
    }
    assertEquals("CHUNKSERVER_SILENT", json("/v1/cluster/health").at("/problems/0/code").asText());
    master.servers.add(SampleMaster.successor(2));
    JsonNode problems = json("/v1/cluster/health").get("problems");
    assertEquals(1, problems.size());
    assertEquals("CHUNKSERVER_REPLACED", problems.at("/0/code").asText());
    assertEquals(
        "oncefs server forget --yes " + master.servers.get(1).store() + " --masters m1:9640",
        problems.at("/0/fix").asText());
  }

  @Test
  void ignoresADecommissionedChunkserver() throws Exception {
    master.servers.add(SampleMaster.server(1, true));
    master.servers.add(SampleMaster.server(2, true));
    master.servers.add(SampleMaster.server(3, false, AdminState.LEFT));
    assertEquals("HEALTHY", json("/v1/cluster/health").get("health").asText());
  }

  @Test
  void decommissioningChunkserversTakeNoNewChunks() throws Exception {
    master.servers.add(SampleMaster.server(1, true, AdminState.LEAVING));
    master.servers.add(SampleMaster.server(2, true));
    master.servers.add(SampleMaster.server(3, false));
    JsonNode problem = json("/v1/cluster/health").at("/problems/0");
    assertEquals("TOO_FEW_CHUNKSERVERS", problem.get("code").asText());
    assertEquals(
        "2 live, 1 of them leaving, and a new chunk needs 2", problem.get("message").asText());
    master.servers.set(0, SampleMaster.server(1, true, AdminState.MAINTENANCE));
    assertEquals(
        200, get("/v1/cluster/health").statusCode(), "a running server in maintenance counts");
  }

  @Test
  void fullChunkserversAreNamed() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
    }
    assertEquals("HEALTHY", json("/v1/cluster/health").get("health").asText());
    master.servers.set(2, SampleMaster.server(3, true, 0));
    master.underReplicated = 5;
    JsonNode health = json("/v1/cluster/health");
    assertEquals("DEGRADED", health.get("health").asText());
    assertEquals("CHUNKSERVER_FULL", health.at("/problems/0/code").asText());
    assertTrue(health.at("/problems/0/message").asText().contains("10.0.1.3:9650"));
    assertEquals("CHUNKS_UNDER_REPLICATED", health.at("/problems/1/code").asText());
    String message = health.at("/problems/1/message").asText();
    assertTrue(message.endsWith("no room for copies on 10.0.1.3:9650"), message);
    master.servers.set(1, SampleMaster.server(2, true, 0));
    assertEquals("UNHEALTHY", json("/v1/cluster/health").get("health").asText());
  }

  @Test
  void reportsAWrongIndex() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
    }
    master.indexErrors = 1;
    assertEquals("CHUNK_INDEX_WRONG", json("/v1/cluster/health").at("/problems/0/code").asText());
  }

  @Test
  void reportsARackThatTheQuorumCannotLose() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
      master.racks.put(new NodeId("m" + i), "a");
    }
    assertEquals("HEALTHY", json("/v1/cluster/health").get("health").asText());

    master.racks.put(new NodeId("m2"), "b");
    JsonNode problem = json("/v1/cluster/health").at("/problems/0");
    assertEquals("MASTERS_SHARING_RACK", problem.get("code").asText());
    assertTrue(problem.get("message").asText().endsWith("rack a, which has the masters m1, m3"));

    master.racks.put(new NodeId("m3"), "c");
    master.racks.put(new NodeId("removed"), "c");
    assertEquals("HEALTHY", json("/v1/cluster/health").get("health").asText());
  }

  @Test
  void reportsChunksThatShareARack() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
    }
    master.needingRacks = 1;
    assertEquals(
        "CHUNKS_NEED_MORE_RACKS", json("/v1/cluster/health").at("/problems/0/code").asText());
    master.sharingRack = 7;
    JsonNode problem = json("/v1/cluster/health").at("/problems/0");
    assertEquals("CHUNKS_SHARING_RACK", problem.get("code").asText());
    assertEquals("DEGRADED", problem.get("severity").asText());
    assertTrue(problem.get("message").asText().startsWith("7 chunks with too many replicas"));
    master.balancing = false;
    assertEquals(
        "oncefs balance start --masters m1:9640",
        json("/v1/cluster/health").at("/problems/0/fix").asText());
  }

  @Test
  void aLeaderIsDegradedUntilItHasCountedTheChunks() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
    }
    master.counted = false;
    JsonNode health = json("/v1/cluster/health");
    assertEquals("DEGRADED", health.get("health").asText());
    assertEquals("CHUNKS_NOT_COUNTED", health.at("/problems/0/code").asText());
    assertEquals(false, json("/v1/chunks/summary").get("counted").asBoolean());
    master.wasLeader = false;
    assertEquals(health, json("/v1/cluster/health"), "it has just begun to lead");
  }

  @Test
  void aFollowerRefersToTheLeaderForChunkHealth() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
    }
    master.log = SampleMaster.follower(true);
    JsonNode health = json("/v1/cluster/health");
    assertEquals("DEGRADED", health.get("health").asText());
    assertEquals("CHUNKS_NOT_COUNTED", health.at("/problems/0/code").asText());
    assertEquals("oncefs cluster health -m 10.0.0.2:9640", health.at("/problems/0/fix").asText());
    master.log = SampleMaster.follower(false);
    assertEquals(503, get("/v1/cluster/health").statusCode());
  }

  @Test
  void aMasterWithAFullDiskIsNotReadyAndNotHealthy() throws Exception {
    for (int i = 1; i <= 3; i++) {
      master.servers.add(SampleMaster.server(i, true));
    }
    assertEquals(200, get("/readyz").statusCode());
    master.log = SampleMaster.leader(true, false);
    assertEquals(503, get("/readyz").statusCode());
    HttpResponse<String> health = get("/v1/cluster/health");
    assertEquals(503, health.statusCode(), "every change is refused");
    assertTrue(health.body().contains("MASTER_DISK_FULL"), health.body());
    master.log = SampleMaster.follower(true, false);
    JsonNode follower = json("/raft/status");
    assertEquals("DEGRADED", follower.get("health").asText());
    assertEquals("MASTER_DISK_FULL", follower.at("/problems/0/code").asText());
  }

  @Test
  void reportsHowMuchSpaceAChunkserverLacks() throws Exception {
    master.servers.add(SampleMaster.server(1, true));
    for (int i = 2; i <= 3; i++) {
      master.servers.add(SampleMaster.smallServer(i, 256L << 20));
    }
    assertEquals("HEALTHY", json("/v1/cluster/health").get("health").asText());
    assertEquals("", json("/v1/servers").at("/1/shortage").asText());
    master.servers.set(1, SampleMaster.smallServer(2, 187L << 20));
    master.servers.set(2, SampleMaster.smallServer(3, (256L << 20) - 1));
    JsonNode health = json("/v1/cluster/health");
    assertEquals("UNHEALTHY", health.get("health").asText(), "one is left, and two are needed");
    assertEquals("CHUNKSERVER_FULL", health.at("/problems/0/code").asText());
    assertEquals(
        "10.0.1.2:9650 takes no new chunks, needs 69 MiB more;"
            + " 10.0.1.3:9650 takes no new chunks, needs 1 MiB more",
        health.at("/problems/0/message").asText());
    assertEquals(
        "takes no new chunks, needs 69 MiB more", json("/v1/servers").at("/1/shortage").asText());
  }

  @Test
  void suggestsTheCommandsThatStartSilentServers(@TempDir Path home) throws Exception {
    Files.createFile(home.resolve("oncefs.conf"));
    master.configuration += "oncefs.master.dir = \"" + home.resolve("master-9640") + "\"  # -D\n";
    master.log = SampleMaster.leader(false);
    master.servers.add(SampleMaster.server(1, true));
    master.servers.add(SampleMaster.server(2, true));
    master.servers.add(SampleMaster.server(3, false));
    JsonNode problems = json("/v1/cluster/health").get("problems");
    String masters = problems.at("/0/fix").asText();
    assertTrue(masters.endsWith("oncefs bootstrap-quorum --existing --dir " + home), masters);
    String servers = problems.at("/1/fix").asText();
    assertTrue(servers.endsWith("oncefs add-chunkserver --existing --dir " + home), servers);
  }

  @Test
  void loadBalancerTellsLeaderFromFollower() throws Exception {
    master.log = SampleMaster.leader(true);
    assertEquals(200, get("/raft/is-leader").statusCode());
    master.log = SampleMaster.follower(true);
    assertEquals(429, get("/raft/is-leader").statusCode());
  }

  @Test
  void unknownPathsAndMethodsAreTypedRefusals() throws Exception {
    HttpResponse<String> missing = get("/raft/statu");
    assertEquals(404, missing.statusCode());
    assertEquals(
        "NOT_FOUND", new ObjectMapper().readTree(missing.body()).at("/error/code").asText());
    HttpResponse<String> posted = send("POST", "/raft/status");
    assertEquals(405, posted.statusCode());
    assertEquals("GET, HEAD", posted.headers().firstValue("Allow").orElse(""));
    assertEquals(200, send("HEAD", "/raft/status").statusCode());
  }

  @Test
  void theRouteTableListsExactlyWhatIsServed() {
    assertEquals(paths(Route.Kind.PAGE), AdminPages.of((NodeView) master).keySet());

    assertEquals(
        paths(Route.Kind.MASTER_ACTION, Route.Kind.ACTION), AdminPages.actions(master).keySet());
  }

  private static Set<String> paths(Route.Kind... kinds) {
    return Stream.of(Route.values())
        .filter(route -> List.of(kinds).contains(route.kind()))
        .map(Route::path)
        .collect(Collectors.toSet());
  }

  @Test
  void metricsAreFamiliesWithLabels() throws Exception {
    master.metrics.counter("appends").inc(7);
    master.metrics.timer("append.latency{stage=queue}").update(250, TimeUnit.MILLISECONDS);
    master.metrics.timer("append.latency{stage=store}").update(500, TimeUnit.MILLISECONDS);
    String text = get("/metrics").body();
    assertTrue(text.contains("oncefs_appends_total 7.0"), text);
    assertTrue(
        text.contains("oncefs_append_latency_seconds{stage=\"queue\",quantile=\"0.99\"} 0.25"),
        text);
    assertTrue(text.contains("oncefs_append_latency_seconds_count{stage=\"store\"} 1"), text);
    assertTrue(text.contains("jvm_memory_used_bytes"), text);
  }

  @Test
  void readsAGaugeOfSeveralValuesOncePerScrape() throws Exception {
    AtomicInteger read = new AtomicInteger();
    master.metrics.gauge(
        "store",
        () ->
            (Gauge<Map<String, Double>>)
                () -> Map.of("units.count", 3.0, "journal.segments", 1.0 * read.incrementAndGet()));
    String text = get("/metrics").body();
    assertTrue(text.contains("oncefs_store_group_commits_total 3.0"), text);
    assertTrue(text.contains("oncefs_store_journal_segments 1.0"), text);
    assertEquals(1, read.get());
  }

  @Test
  void everyPageAnswers() throws Exception {
    for (String path : AdminPages.of(master).keySet()) {
      HttpResponse<String> answer = get(path);
      assertTrue(answer.statusCode() == 200 || answer.statusCode() == 503, path);
      assertTrue(answer.body().length() > 0, path);
    }
  }

  @Test
  void theStatusPageIncludesEachOfItsScriptsUnchanged() throws Exception {
    String page = AdminPages.of(new SampleMaster()).get(Route.HOME.path()).get(Map.of()).body();
    try (Stream<Path> parts =
        Files.list(Path.of("src/main/resources/io/oncefs/ops/http/pages/live"))) {
      for (Path each : parts.toList()) {
        assertTrue(page.contains(Files.readString(each)), each.toString());
      }
    }
  }

  private int statusUnder(String host, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      String text =
          request + " HTTP/1.1\r\nHost: " + host + "\r\nAuthorization: Bearer none\r\n\r\n";
      socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
      return Integer.parseInt(
          new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII)
              .substring(9));
    }
  }

  @Test
  void onlyTheProbesAnswerUnderAForeignName() throws IOException {
    server.close();
    AdminGuard guard = new AdminGuard("", _ -> false).answeringTo(List.of("Own.example:9640"));
    server =
        AdminServer.start("127.0.0.1", 0, AdminPages.of(master), AdminPages.actions(master), guard);

    for (Route each : Route.values()) {
      boolean probe = List.of(Route.LIVE, Route.READY, Route.IS_LEADER).contains(each);
      assertEquals(
          probe, statusUnder("localhost.example.com:80", "GET " + each.path()) != 403, each.path());
    }
    assertEquals(403, statusUnder("foreign.example", "POST " + Route.STEP_DOWN.path()));
    for (String host : List.of("localhost:1", "10.1.2.3", "[::1]:9642", "own.example.:9642")) {
      assertEquals(200, statusUnder(host, "GET " + Route.VERSION.path()), host);
    }
  }
}
