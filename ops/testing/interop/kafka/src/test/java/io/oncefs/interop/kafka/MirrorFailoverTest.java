package io.oncefs.interop.kafka;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.Contents;
import io.oncefs.interop.cluster.LiveCluster;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the manual's runbook, with the Kafka sink, the log shipper and an HTTP producer as
 * writers.
 */
@Tag("full")
class MirrorFailoverTest {
  private static final int LINES_PER_STAGE = 2_000;

  @TempDir private Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();

  @AfterEach
  void killProcesses() {
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void theFilesEqualTheTopicAndTheLogAfterAFailoverAndAFailback() throws Exception {
    try (LiveCluster east = LiveCluster.startSmall(true);
        LiveCluster west = LiveCluster.startSmall(true);
        Broker broker = new Broker(directory);
        Worker worker = new Worker(directory, broker);
        KafkaProducer<String, String> producer = broker.producer(Map.of())) {
      broker.createTopic("orders", 1);
      produce(producer);
      Process shipper = startWriters(east, worker);
      Process mirror = startMirror(east, west, false);
      awaitEverything(west);

      // The mirror misses the next stage, which the writers must therefore send again.
      mirror.destroyForcibly().waitFor();
      produce(producer);
      awaitEverything(east);
      east.kill(east.leader());
      for (String each : east.chunkservers()) {
        east.kill(each);
      }
      west.oncefs("mirror", "promote", "/kafka");
      stopWriters(shipper, worker);
      shipper = startWriters(west, worker);
      produce(producer);
      awaitEverything(west);

      east.restartKilled();
      east.oncefs("mv", "/kafka", "/kafka.old");
      mirror = startMirror(west, east, true);
      produce(producer);
      awaitEverything(east);
      stopWriters(shipper, worker);
      east.oncefs("mirror", "promote", "--writers-stopped", "/kafka");
      assertEquals(0, mirror.waitFor());
      startWriters(east, worker);
      produce(producer);
      awaitEverything(east);
    }
  }

  @Test
  void everyRecordIsStoredOnceThroughSwitchoversAFailoverAndAReversal() throws Exception {
    try (LiveCluster east = LiveCluster.startSecure(2);
        LiveCluster west = LiveCluster.startSecure(2);
        Broker broker = new Broker(directory);
        Worker worker = new Worker(directory, broker);
        KafkaProducer<String, String> producer = broker.producer(Map.of())) {
      broker.createTopic("orders", 1);
      Map<LiveCluster, StreamUser.Site> gateways =
          Map.of(east, StreamUser.Site.of(east, "kafka"), west, StreamUser.Site.of(west, "kafka"));
      StreamUser user = new StreamUser("/kafka/events");
      produce(producer);
      Process shipper = startWriters(east, worker);
      user.runAt(gateways.get(east));
      Process mirror = startMirror(east, west, false);
      awaitEverything(west);

      for (List<LiveCluster> sites : List.of(List.of(east, west), List.of(west, east))) {
        // The writers are busy while their site becomes read-only.
        produce(producer);
        between(sites.get(0), sites.get(1), "switchover");
        long acknowledged = user.stop();
        stopWriters(shipper, worker);
        assertEquals(0, user.rewoundRecords() + user.refusedOffsets());
        shipper = startWriters(sites.get(1), worker);
        user.runAt(gateways.get(sites.get(1)));
        await().atMost(Duration.ofMinutes(2)).until(() -> user.recordsRead() > acknowledged);
        awaitEverything(sites.get(1));
        awaitEverything(sites.get(0));
      }
      assertEquals(0, user.rewoundRecords() + user.refusedOffsets());

      // The mirror misses the next stage, which the writers must therefore send again.
      mirror.destroyForcibly().waitFor();
      long copied = user.recordsRead();
      produce(producer);
      awaitEverything(east);
      await().atMost(Duration.ofMinutes(2)).until(() -> user.recordsRead() > copied + 10);
      east.killAll();
      long acknowledged = user.stop();
      west.oncefs("mirror", "promote", "/kafka");
      stopWriters(shipper, worker);
      startWriters(west, worker);
      user.runAt(gateways.get(west));
      produce(producer);
      awaitEverything(west);

      east.restartKilled();
      String reversal = between(west, east, "reverse");
      assertTrue(reversal.contains("/.oncefs-diverged/kafka-"), reversal);
      startMirror(east, west, false);
      produce(producer);
      awaitEverything(east);
      await().atMost(Duration.ofMinutes(2)).until(() -> user.recordsRead() > acknowledged);
      user.stop();
      assertTrue(user.rewoundRecords() > 0 && user.refusedOffsets() > 0);
      try (OnceFs fs = west.client()) {
        user.assertStoredAndReadOnce(read(fs, "/kafka/events"));
      }
      assertEquals("[]", between(west, east, "verify").replaceAll("\\s", ""));
    }
  }

  private static String between(LiveCluster source, LiveCluster target, String command)
      throws Exception {
    return target.oncefs(
        "mirror",
        command,
        "--from",
        source.masters(),
        "--from-tls",
        source.directory().resolve("tls").toString(),
        "--output=json",
        "/kafka",
        "/kafka");
  }

  private Path log() {
    return directory.resolve("app.log");
  }

  private void produce(KafkaProducer<String, String> producer) throws IOException {
    List<String> stage =
        IntStream.range(lines.size(), lines.size() + LINES_PER_STAGE)
            .mapToObj(i -> "order " + i)
            .toList();
    for (String each : stage) {
      var _ = producer.send(new ProducerRecord<>("orders", each));
    }
    producer.flush();
    Files.write(log(), stage, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    lines.addAll(stage);
  }

  private Process startWriters(LiveCluster cluster, Worker worker) throws Exception {
    Path user = cluster.addUser("kafka");
    Map<String, String> settings = new HashMap<>();
    Properties manual = new Properties();
    manual.load(new StringReader(Checkout.manualBlock("kafka.md", "properties")));
    manual.stringPropertyNames().forEach(key -> settings.put(key, manual.getProperty(key)));
    settings.putAll(
        Map.of(
            "name",
            "orders",
            "tasks.max",
            "1",
            "directory",
            "/kafka/sink",
            "roll.bytes",
            "10000",
            "oncefs.masters",
            cluster.masters(),
            "oncefs.tls.dir",
            user.toString(),
            "oncefs.client.request-timeout",
            "5s",
            "oncefs.client.append.delivery-timeout",
            "5s"));
    worker.run(settings);
    return start(
        cluster.command(
            "append", "/kafka/app.log", "--follow", log().toString(), "--writer", "app"));
  }

  private static void stopWriters(Process shipper, Worker worker) throws Exception {
    shipper.destroyForcibly().waitFor();
    worker.delete("orders");
  }

  private Process startMirror(LiveCluster source, LiveCluster target, boolean failback)
      throws IOException {
    return start(
        target.command(
            "mirror",
            "run",
            "--failback=" + failback,
            "--from",
            source.masters(),
            "--from-tls",
            source.directory().resolve("tls").toString(),
            "/kafka",
            "/kafka"));
  }

  private Process start(ProcessBuilder command) throws IOException {
    Process process =
        command
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("process-" + processes.size() + ".log").toFile())
            .start();
    processes.add(process);
    return process;
  }

  private void awaitEverything(LiveCluster cluster) throws IOException {
    try (OnceFs fs = cluster.client()) {
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptions()
          .untilAsserted(() -> {
            List<String> sunk = new ArrayList<>();
            for (FileInfo each : fs.list("/kafka/sink/orders/0")) {
              sunk.addAll(read(fs, each.path()));
            }
            List<String> shipped = read(fs, "/kafka/app.log");
            assertTrue(
                lines.equals(sunk) && lines.equals(shipped),
                sunk.size() + " and " + shipped.size() + " of " + lines.size() + " lines");
            assertTrue(
                fs.mirrors().stream().noneMatch(each -> each.state() == MirrorInfo.State.COPYING));
          });
    }
  }

  private static List<String> read(OnceFs fs, String path) throws IOException {
    return Contents.text(fs, path).lines().toList();
  }
}
