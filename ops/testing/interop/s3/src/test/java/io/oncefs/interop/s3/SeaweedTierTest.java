package io.oncefs.interop.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.ChunkLocation;
import io.oncefs.client.Corrupt;
import io.oncefs.client.OnceFs;
import io.oncefs.client.Unavailable;
import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.LiveCluster;
import io.oncefs.interop.cluster.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves a log to a real object store while it is written and tailed, and then makes the store fail.
 */
@Tag("full")
class SeaweedTierTest {
  private static final String LOG = "/logs/app";
  private static final int RECORD_BYTES = 64 << 10;
  private static final int WRITERS = 2;
  private static final long BYTES =
      Boolean.getBoolean("oncefs.test.s3.full") ? 2L << 30 : 512 << 20;
  private static final int RECORDS_PER_WRITER = (int) (BYTES / RECORD_BYTES / WRITERS);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** Below three replicas of the smaller log, with room for the stores' own overhead. */
  private static final long MAX_LEFT_ON_DISKS = 1L << 30;

  @TempDir private Path work;
  private LiveCluster cluster;
  private SeaweedFs store;
  private OnceFs fs;
  private long oldOffset;
  private int warmFiles;

  private static byte[] record(int writer, long sequence) {
    byte[] bytes = new byte[RECORD_BYTES];
    new SplittableRandom(sequence * WRITERS + writer).nextBytes(bytes);
    return ByteBuffer.wrap(bytes).putInt(writer).array();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(2)).until(condition);
  }

  /**
   * Checks that each writer's records come once and in order, and returns the checksum of all
   * bytes.
   */
  private static long check(InputStream log) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(log, new CRC32C())) {
      long[] sequences = new long[WRITERS];
      byte[] read = new byte[RECORD_BYTES];
      for (long at = 0; at < BYTES; at += RECORD_BYTES) {
        assertEquals(RECORD_BYTES, in.readNBytes(read, 0, RECORD_BYTES));
        int writer = ByteBuffer.wrap(read).getInt();
        assertTrue(
            Arrays.equals(record(writer, ++sequences[writer]), read), "wrong bytes at " + at);
      }
      return in.getChecksum().getValue();
    }
  }

  private long coldBytes(String path) throws IOException {
    return fs.locations(path, 0, Long.MAX_VALUE).stream()
        .filter(each -> each.tier().equals("cold"))
        .mapToLong(ChunkLocation::length)
        .sum();
  }

  private long diskBytes() throws Exception {
    ProcessBuilder du =
        new ProcessBuilder("bash", "-c", "du -scB1 chunkserver-* 2>/dev/null | tail -1 | cut -f1");
    return Long.parseLong(
        Processes.run(du.directory(cluster.directory().toFile()), Duration.ofMinutes(1)).strip());
  }

  private String health() throws Exception {
    Process health = cluster.command("cluster", "health").redirectErrorStream(true).start();
    return new String(health.getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void aLogGoesColdAndSurvivesTheStoresFailures() throws Exception {
    try (SeaweedFs startedStore = new SeaweedFs(work);
        LiveCluster started = LiveCluster.start(3);
        OnceFs client = OnceFs.builder(started.masters()).connect()) {
      store = startedStore;
      cluster = started;
      fs = client;
      long emptyBytes = diskBytes();
      followTheManual();
      long checksum = appendAndTail();
      until(() -> coldBytes(LOG) == BYTES);
      until(() -> diskBytes() - emptyBytes < MAX_LEFT_ON_DISKS);
      System.out.printf(
          "%d MiB are cold; the disks hold %d MiB more than before%n",
          BYTES >> 20, (diskBytes() - emptyBytes) >> 20);
      assertEquals(checksum, check(fs.open(LOG)));
      assertEquals(checksum, readWithTheLastRelease());
      try (Appender writer = fs.appender(LOG).writer("writer-0").open()) {
        assertEquals(
            new AppendResult(oldOffset, RECORD_BYTES, 7, true, false),
            writer.append(7, record(0, 7)));
      }
      surviveOutages();
      reportDamage();
      fs.delete("/logs", true);
      fs.emptyTrash("/logs");
      until(() -> store.keys().isEmpty());
    }
  }

  private void followTheManual() throws Exception {
    fs.create(LOG);
    Files.writeString(cluster.directory().resolve("tier-credentials"), store.credentials("cold"));
    for (String line : Checkout.manualBlock("tiers.md", "sh", "tier set").lines().toList()) {
      String local = line.replace("https://s3.example.com", store.endpoint()).replace("7d", "0s");
      cluster.oncefs(local.substring("oncefs ".length()).split(" ", -1));
    }
  }

  private long appendAndTail() throws Exception {
    FutureTask<Long> tailer = new FutureTask<>(() -> check(fs.tail(LOG, 0)));
    new Thread(tailer).start();
    try (Appender first = fs.appender(LOG).writer("writer-0").open();
        Appender second = fs.appender(LOG).writer("writer-1").open()) {
      for (int sequence = 1; sequence <= RECORDS_PER_WRITER; sequence++) {
        CompletableFuture<AppendResult> appended = first.appendAsync(sequence, record(0, sequence));
        var _ = second.appendAsync(sequence, record(1, sequence));
        if (sequence == 7) {
          oldOffset = appended.get().offset();
        } else if (sequence == RECORDS_PER_WRITER * 3 / 4) {
          until(() -> coldBytes(LOG) > 0);
        }
      }
    }
    return tailer.get();
  }

  private long readWithTheLastRelease() throws Exception {
    ProcessBuilder build =
        new ProcessBuilder(
            "bash",
            "-ec",
            ". ops/testing/compat/release.sh; use_release 56713a07 >&2; echo \"$old\"");
    String release =
        Processes.run(build.directory(Checkout.root().toFile()), Duration.ofMinutes(15)).strip();
    ProcessBuilder cat =
        cluster.command("cat", LOG).redirectError(work.resolve("cat.log").toFile());
    cat.command().set(0, release + "/bin/oncefs");
    return check(cat.start().getInputStream());
  }

  private void surviveOutages() throws Exception {
    store.signal("STOP");
    assertOutage(true);
    store.close();
    assertOutage(true);
    // Its volumes are read-only while the disk has less than this percentage free.
    store.start("-volume.minFreeSpace=100");
    assertOutage(false);
    store.close();
    store.start();
    for (int i = 0; i < warmFiles; i++) {
      String path = "/logs/warm-" + i;
      until(() -> coldBytes(path) == fs.length(path));
    }
    until(() -> !health().contains("TIER_"));
  }

  private void assertOutage(boolean unreadable) throws Exception {
    byte[] bytes = Arrays.copyOf(record(0, warmFiles), 2 << 20);
    String warm = "/logs/warm-" + warmFiles++;
    try (OnceFs impatient =
        OnceFs.builder(cluster.masters()).requestTimeout(REQUEST_TIMEOUT).connect()) {
      if (unreadable) {
        Unavailable failed =
            assertThrows(Unavailable.class, () -> impatient.open(LOG).readNBytes(1));
        assertTrue(failed.getMessage().contains("tier cold"), failed.getMessage());
      } else {
        await()
            .atMost(Duration.ofMinutes(2))
            .ignoreExceptions()
            .until(() -> impatient.open(LOG).read() >= 0);
      }
    }
    fs.append(LOG, record(0, 0));
    fs.append(warm, bytes);
    fs.finish(warm, new byte[0]);
    String expected =
        unreadable ? "tier cold (s3://cold/oncefs/) fails" : "fails: an upload got HTTP";
    until(() -> health().contains(expected));
    assertArrayEquals(bytes, fs.open(warm).readAllBytes());
  }

  private void reportDamage() throws Exception {
    // The first chunk may be cached, and the tests have not read the next two since.
    List<String> keys = store.keys();
    List<ChunkLocation> chunks = fs.locations(LOG, 0, BYTES);
    Path copy = work.resolve("object");
    store.request(keys.get(1), "-o", copy.toString());
    byte[] object = Files.readAllBytes(copy);
    object[0] ^= 1;
    store.request(keys.get(1), "-T", Files.write(copy, object).toString());
    store.request(keys.get(2), "-X", "DELETE");
    for (ChunkLocation each : chunks.subList(1, 3)) {
      try (InputStream in = fs.tail(LOG, each.offset())) {
        assertThrows(Corrupt.class, in::read);
      }
    }
    until(() -> health().contains("2 damaged or missing objects"));
  }
}
