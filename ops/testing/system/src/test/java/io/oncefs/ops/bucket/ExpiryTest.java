package io.oncefs.ops.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.FeedInfo;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.RecordConsumer;
import io.oncefs.client.Retention;
import io.oncefs.client.Trimmed;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows expired files until their bytes and their names are gone. */
@Tag("long")
class ExpiryTest {
  private static final byte[] LINE = ("x".repeat(4_999) + "\n").getBytes(UTF_8);

  @AutoClose private final FakeS3 store = new FakeS3();
  @TempDir private Path directory;
  private LocalCluster cluster;
  private OnceFs fs;

  @BeforeEach
  void start() throws Exception {
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"), FakeS3.credentials("cold", FakeS3.KEY_ID));
    cluster =
        TestCluster.start(
            new DeploymentHome(directory.resolve("home")),
            1,
            3,
            Map.of("oncefs.chunkserver.tier-credentials", credentials.toString()));
    fs = OnceFs.connect(cluster.masters());
  }

  @AfterEach
  void stop() throws Exception {
    fs.close();
    cluster.close();
  }

  private CommandResult run(String line) {
    return CommandResult.run((line + " --masters " + cluster.masters()).split(" ", -1));
  }

  private CommandResult exits(int exit, String line) {
    CommandResult result = run(line);
    assertEquals(exit, result.exit(), line + ": " + result);
    return result;
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(200)).until(condition);
  }

  private AppendResult append(String path) throws IOException {
    try (Appender appender = fs.appender(path).writer("job").open()) {
      return appender.append(1, LINE);
    }
  }

  private void writeFinished(String path) throws IOException {
    fs.create(path);
    append(path);
    fs.finish(path);
  }

  private boolean isFreed(String path) throws IOException {
    return fs.exists(path)
        && fs.stat(path).finished()
        && fs.stat(path).firstOffset() == LINE.length
        && fs.usage().trimmedBytes() == 0;
  }

  private Mirror mirror(String target) throws IOException {
    return fs.mirrorFrom(fs, "/logs", target, MirrorOptions.DEFAULT);
  }

  @Test
  void aFinishedFileLeavesItsTierAndItsMirrorsButKeepsItsWriters() throws Exception {
    exits(0, "tier set cold s3://cold/once --min-size 1K --endpoint " + store.endpoint());
    writeFinished("/logs/day-1");
    Mirror first = mirror("/copy");
    try (first) {
      until(() -> fs.exists("/copy/day-1") && fs.stat("/copy/day-1").finished());
    }
    Set<String> before = Set.copyOf(store.objects.keySet());
    exits(0, "policy set /logs --tier cold --after 0s");
    until(() -> fs.locations("/logs/day-1", 0, 1).get(0).tier().equals("cold"));
    String chunk = exits(0, "chunk ls /logs/day-1 -o json").json().get(0).get("chunk").asText();
    until(() -> !run("chunk inspect " + chunk).out().contains("SEALED"));

    exits(0, "retention set /logs --max-age 1s");

    until(() -> isFreed("/logs/day-1"));
    Mirror lagging = mirror("/copy");
    Mirror late = mirror("/late");
    try (lagging;
        late) {
      until(() -> isFreed("/copy/day-1") && isFreed("/late/day-1"));
      until(
          () -> fs.mirrors().stream().allMatch(each -> each.state() == MirrorInfo.State.FOLLOWING));
      fs.promoteMirror("/copy", false);
      fs.promoteMirror("/late", false);
    }
    until(() -> store.objects.keySet().equals(before));
    for (String each : List.of("/logs/day-1", "/copy/day-1", "/late/day-1")) {
      try (Appender appender = fs.appender(each).writer("job").open()) {
        assertEquals(1, appender.lastSequence(), each);
      }
    }
  }

  @Test
  void aDeletionStopsOnlyTheConsumersThatHaveNotReadTheFile() throws Exception {
    fs.mkdirs("/logs");
    RecordConsumer reading = fs.consumer("reading", "/logs");
    RecordConsumer sleeping = fs.consumer("sleeping", "/logs");
    assertEquals(List.of(), sleeping.poll(Duration.ZERO));
    sleeping.commit();
    for (String each : List.of("/logs/pod-1/app.log", "/logs/pod-2/app.log")) {
      fs.create(each);
      append(each);
      assertEquals(1, reading.poll(Duration.ofMinutes(1)).size());
      assertTrue(reading.commit());
    }

    assertTrue(
        exits(2, "retention set /logs --max-size 1G --delete-emptied").err().contains("--max-age"));
    assertTrue(
        exits(0, "retention set /logs --max-age 1s --delete-emptied")
            .err()
            .startsWith("/logs: maximum age 1 second, emptied files are deleted"));
    until(() -> !fs.exists("/logs/pod-1"));

    assertTrue(exits(0, "retention show /logs -o json").json().path("deletesEmptied").asBoolean());
    assertTrue(exits(0, "retention ls -o plain").out().contains("\t/logs\ttrue\n"));
    fs.setRetention("/logs", Retention.FOREVER);
    fs.create("/logs/pod-3/app.log");
    append("/logs/pod-3/app.log");
    assertEquals("/logs/pod-3/app.log", reading.poll(Duration.ofMinutes(1)).get(0).path());
    assertThrows(
        Trimmed.class,
        () -> {
          for (int i = 0; i < 10; i++) {
            var _ = sleeping.poll(Duration.ofSeconds(1));
          }
        });
  }

  @Test
  void theFileOfAQuietShipperStaysWhileItRuns() throws Exception {
    Path log = Files.writeString(directory.resolve("app.log"), "one\n");
    fs.mkdirs("/logs");
    exits(0, "retention set /logs --max-age 4s --delete-emptied");
    Thread shipper = new Thread(() -> run("append /logs/quiet.log --follow " + log));
    shipper.start();
    try {
      until(() -> fs.exists("/logs/quiet.log") && fs.stat("/logs/quiet.log").firstOffset() > 0);
      writeFinished("/logs/later.log");
      writeFinished("/logs/latest.log");
      until(() -> !fs.exists("/logs/later.log"));
      assertTrue(fs.exists("/logs/quiet.log"));
    } finally {
      shipper.interrupt();
      shipper.join();
    }
    until(() -> !fs.exists("/logs/quiet.log"));
  }

  @Test
  void anOpenAppenderKeepsItsFileUnlessItIsOnlyCached() throws Exception {
    fs.mkdirs("/logs");
    exits(0, "retention set /logs --max-age 4s --delete-emptied");
    try (Appender open = fs.appender("/logs/open.log").writer("app").open();
        Appender cached = fs.appender("/logs/cached.log").marksInUse(false).open()) {
      open.append(LINE);
      cached.append(LINE);
      writeFinished("/logs/later.log");
      writeFinished("/logs/latest.log");
      until(() -> !fs.exists("/logs/cached.log") && !fs.exists("/logs/later.log"));
      assertEquals(1, fs.writers("/logs/open.log").find("app").orElseThrow().lastSequence());
    }
    until(() -> !fs.exists("/logs/open.log"));
  }

  @Test
  void dfCountsWhatIsTrimmedOrLocked() throws Exception {
    writeFinished("/logs/trimmed");
    fs.trim("/logs/trimmed", 1_200);
    writeFinished("/locked/log");
    exits(0, "lock set /locked --min-age 1y");

    JsonNode space = exits(0, "df -o json").json().get(0);

    assertEquals(1_200, space.get("trimmedBytes").asLong());
    assertEquals(LINE.length, space.get("lockedBytes").asLong());
  }

  @Test
  void healthSaysHowToEnlargeTheShortFeedOfAMirror() throws Exception {
    // Health is computed in the background, and at first reports missing chunkservers.
    exits(0, "cluster health --exit-when-healthy");
    fs.mkdirs("/logs");
    exits(0, "feed enable /logs --max-size 4K");
    Mirror mirror = mirror("/copy");
    try (mirror) {
      until(() -> fs.feeds().stream().anyMatch(FeedInfo::mirrored));
      assertFalse(run("cluster health").out().contains("MIRROR_FEED_SHORT"));
      for (int i = 0; i < 40; i++) {
        fs.create("/logs/" + i);
      }
      JsonNode problem = run("cluster health -o json").json().get("problems").get(0);
      assertEquals("MIRROR_FEED_SHORT", problem.get("code").asText());
      exits(0, "cluster health --exit-when-healthy");

      exits(0, problem.get("fix").asText().replaceFirst("^oncefs (.*--max-size \\d+).*", "$1"));

      assertFalse(run("cluster health").out().contains("MIRROR_FEED_SHORT"));
    }
  }
}
