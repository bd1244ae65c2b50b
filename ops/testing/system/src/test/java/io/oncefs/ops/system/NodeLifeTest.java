package io.oncefs.ops.system;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.oncefs.chunk.StoreKind;
import io.oncefs.client.Appender;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.daemon.ChunkStores;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.Fsck;
import io.oncefs.ops.testbed.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the balancer fills a new chunkserver, and that another one can be decommissioned. */
@Tag("full")
class NodeLifeTest {
  private static final FileSettings SMALL_CHUNKS = new FileSettings(3, 2, 1 << 20);
  private static final int BYTES = 40 << 20;
  private static final int PORTS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The disks are small. Only the leader reports moves, and a new one counts them from zero. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "oncefs.chunkserver.capacity", "320 MiB",
          "oncefs.chunkserver.reserve", "8 MiB",
          "oncefs.master.balance-threshold", "0.03");

  @TempDir private static Path directory;

  private static CommandResult oncefs(LocalCluster cluster, String... line) {
    return CommandResult.runWith(line, "-m", cluster.masters());
  }

  private static JsonNode json(LocalCluster cluster, String... line) throws Exception {
    String[] more = Stream.concat(Stream.of(line), Stream.of("-o", "json")).toArray(String[]::new);
    CommandResult command = oncefs(cluster, more).exits(0);
    return new ObjectMapper().readTree(command.out());
  }

  /** Returns the server's row, or a missing node if it is not registered yet. */
  private static JsonNode server(LocalCluster cluster, String address) throws Exception {
    for (JsonNode each : json(cluster, "server", "ls")) {
      if (each.path("address").asText().equals(address)) {
        return each;
      }
    }
    return MissingNode.getInstance();
  }

  private static long moved(LocalCluster cluster) throws Exception {
    JsonNode balance = json(cluster, "balance", "status");
    return (balance.isArray() ? balance.get(0) : balance).path("moved").asLong();
  }

  private static void assertContent(OnceFs fs, byte[] content) throws Exception {
    assertArrayEquals(content, Contents.read(fs, "/f"));
  }

  @Test
  void replicasMoveToANewServerAndOffADecommissionedOne() throws Exception {
    byte[] content = new byte[BYTES];
    new Random(11).nextBytes(content);
    DeploymentHome home = new DeploymentHome(directory);
    String old;
    try (LocalCluster cluster = TestCluster.start(home, 3, 3, SETTINGS);
        OnceFs fs = OnceFs.connect(cluster.masters())) {
      fs.create("/f", SMALL_CHUNKS);
      try (Appender appender = fs.appender("/f").writer("me").open()) {
        for (int at = 0; at < BYTES; at += 1 << 19) {
          appender.append(Arrays.copyOfRange(content, at, at + (1 << 19)));
        }
      }
      var endpoints = cluster.endpoints();
      old = endpoints.get(endpoints.size() - 1).grpc();
    }
    String added = "127.0.0.1:" + new Ports().freeRange(PORTS);
    ChunkStores.format(
        StoreKind.ROCKSDB,
        home.chunkserver(added),
        ClusterFile.read(home.configuration()).cluster());
    try (LocalCluster cluster = TestCluster.start(home, 3, 4, SETTINGS);
        OnceFs fs = OnceFs.connect(cluster.masters())) {
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> server(cluster, added).path("chunks").asLong() >= 8);
      assertContent(fs, content);
      await().atMost(TIMEOUT).until(() -> moved(cluster) >= 8);

      oncefs(cluster, "server", "decommission", server(cluster, old).path("store").asText())
          .exits(0);
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> server(cluster, old).path("duty").asText().equals("LEFT"));
      assertEquals("safe to stop permanently", server(cluster, old).path("note").asText());
      assertContent(fs, content);
      Fsck.awaitClean("/", "--masters=" + cluster.masters());
      oncefs(cluster, "server", "forget", "--yes", server(cluster, old).path("store").asText())
          .exits(5);
    }
  }
}
