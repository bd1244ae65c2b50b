package io.oncefs.ops.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.FileSettings;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFs;
import io.oncefs.client.StoragePolicy;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a log into stripes and back with the commands, on a cluster in this process. */
@Tag("long")
class ErasureCodingTest {
  private static final String LOG = "/logs/app";
  private static final int RECORD_BYTES = 100_000;
  private static final int RECORDS = 30;

  @TempDir private Path directory;
  private LocalCluster cluster;

  private CommandResult run(String line) {
    return CommandResult.run((line + " --masters " + cluster.masters()).split(" ", -1));
  }

  private CommandResult exits(int exit, String line) {
    CommandResult result = run(line);
    assertEquals(exit, result.exit(), line + ": " + result);
    return result;
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(300)).until(condition);
  }

  private static byte[] record(int number) {
    byte[] bytes = new byte[RECORD_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  private static void assertRecords(OnceFs fs) throws IOException {
    try (InputStream in = fs.open(LOG)) {
      for (int i = 1; i <= RECORDS; i++) {
        assertArrayEquals(record(i), in.readNBytes(RECORD_BYTES), "record " + i);
      }
      assertEquals(-1, in.read());
    }
  }

  private static boolean isIn(String tier, OnceFs fs) throws IOException {
    return fs.locations(LOG, 0, Long.MAX_VALUE).stream().allMatch(each -> each.tier().equals(tier));
  }

  @Test
  void aLogIsCodedSurvivesTwoLossesAndComesBack() throws Exception {
    Map<String, String> settings = Map.of("oncefs.master.defaults.chunk-size", "1 MiB");
    try (LocalCluster started = TestCluster.start(new DeploymentHome(directory), 1, 5, settings);
        OnceFs fs = OnceFs.connect(started.masters())) {
      cluster = started;
      fs.create(LOG);
      try (Appender writer = fs.appender(LOG).writer("ingest").open()) {
        for (int i = 1; i <= RECORDS; i++) {
          writer.append(i, record(i));
        }
      }
      refuseBadPolicies(fs);
      code(fs);
      codeAgainWhatCannotBeRebuilt(fs);
      loseTwoServers(fs);
      exits(0, "policy clear /logs");
      until(() -> isIn("replicated", fs));
      exits(0, "tier rm 3+2");
      assertRecords(fs);
    }
  }

  private void refuseBadPolicies(OnceFs fs) {
    assertTrue(
        exits(2, "policy set /logs --code 6+3 --after 0s")
            .err()
            .contains("needs 9 chunkservers, and the cluster has 5"));
    assertTrue(exits(2, "policy set /logs --code 4+1 --after 0s").err().contains("3+2, 6+3, 10+4"));
    exits(2, "policy set /logs --code 3+2 --tier archive --after 0s");
    exits(2, "tier set 3+2 s3://bucket");
    assertThrows(
        InvalidArgument.class,
        () -> fs.setStoragePolicy("/logs", StoragePolicy.erasureCoded(4, 1, Duration.ZERO)));
  }

  private void code(OnceFs fs) throws IOException {
    exits(0, "tier set 3+2 --min-size 1K");
    exits(0, "policy set /logs --code 3+2 --after 0s");
    until(() -> isIn("3+2", fs));

    assertRecords(fs);
    long bytes = (long) RECORDS * RECORD_BYTES;
    assertEquals(bytes, exits(0, "du --tiers /logs -o json").json().get(0).get("bytes").asLong());
    assertTrue(exits(0, "tier ls -o json").json().get(0).get("bytes").asLong() > bytes);
    assertEquals(0, exits(0, "df -o json").json().get(0).get("tierBytes").asLong());
    String chunk = exits(0, "chunk ls " + LOG + " -o json").json().get(0).get("chunk").asText();
    assertEquals(
        5,
        Set.copyOf(
                exits(0, "chunk inspect " + chunk + " -o json").json().findValuesAsText("address"))
            .size());
    exits(0, "fsck /");
  }

  /** Damages three fragments at different offsets, so that none has three intact others. */
  private void codeAgainWhatCannotBeRebuilt(OnceFs fs) throws IOException {
    String path = "/logs/worn";
    byte[] content = new byte[6 << 20];
    new SplittableRandom(0).nextBytes(content);
    fs.newFile(path)
        .settings(new FileSettings(0, 0, 8 << 20))
        .put(new ByteArrayInputStream(content));
    until(() ->
        fs.locations(path, 0, 1).get(0).tier().equals("3+2") && run("fsck " + path).exit() == 0);
    List<Path> fragments;
    try (Stream<Path> files = Files.walk(directory)) {
      fragments =
          files
              .filter(each ->
                  each.toString().endsWith(".bytes")
                      && each.toFile().length() > content.length / 3
                      && each.toFile().length() < content.length)
              .sorted(Comparator.comparing(Path::getFileName))
              .toList();
    }
    assertEquals(5, fragments.size(), fragments.toString());
    for (int i = 0; i < 3; i++) {
      try (FileChannel file = FileChannel.open(fragments.get(i), StandardOpenOption.WRITE)) {
        file.write(ByteBuffer.wrap(new byte[64]), 200_000 + i * 600_000L);
        file.force(true);
      }
    }
    assertTrue(run("fsck " + path + " --repair").out().contains("fragment 2: "));
    until(() -> fragments.stream().noneMatch(Files::exists) && run("fsck " + path).exit() == 0);
    assertArrayEquals(content, Contents.read(fs, path));
    fs.delete(path, false);
    fs.emptyTrash(path);
  }

  private void loseTwoServers(OnceFs fs) throws IOException {
    cluster.killLastChunkserver();
    cluster.killLastChunkserver();
    assertRecords(fs);
    try (Appender writer = fs.appender(LOG).writer("ingest").open()) {
      assertEquals(
          new AppendResult(2L * RECORD_BYTES, RECORD_BYTES, 3, true, false),
          writer.append(3, record(3)));
    }
    assertTrue(exits(10, "fsck /").out().contains("fragment "));
    until(() ->
        run("cluster health")
            .out()
            .contains("it needs 5 chunkservers in service with free space, and has 3"));
  }
}
