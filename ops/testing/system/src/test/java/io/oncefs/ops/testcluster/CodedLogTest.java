package io.oncefs.ops.testcluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.ChunkLocation;
import io.oncefs.client.OnceFs;
import io.oncefs.client.StoragePolicy;
import io.oncefs.common.ChunkId;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.cluster.Loopback;
import io.oncefs.ops.testbed.TestCluster;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Codes a log on six chunkserver processes while it is written, and then loses two of them for
 * good.
 */
@Tag("full")
class CodedLogTest {
  private static final String LOG = "/logs/app";
  private static final int RECORD_BYTES = 64 << 10;
  private static final long BYTES = Long.getLong("oncefs.test.coded.mebibytes", 2_048) << 20;
  private static final int RECORDS = (int) (BYTES / RECORD_BYTES);
  private static final int CHUNKSERVERS = 6;

  @TempDir private Path directory;
  private ProcessCluster cluster;
  private OnceFs fs;

  private static byte[] record(long sequence) {
    byte[] bytes = new byte[RECORD_BYTES];
    new SplittableRandom(sequence).nextBytes(bytes);
    return bytes;
  }

  private static void until(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofMinutes(6))
        .pollInterval(Duration.ofSeconds(3))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(condition);
  }

  private static void assertRecords(InputStream in, int first, int last) throws IOException {
    for (int sequence = first; sequence <= last; sequence++) {
      assertTrue(
          Arrays.equals(record(sequence), in.readNBytes(RECORD_BYTES)), "record " + sequence);
    }
  }

  private long codedBytes() throws IOException {
    return fs.locations(LOG, 0, Long.MAX_VALUE).stream()
        .filter(each -> each.tier().equals("3+2"))
        .mapToLong(ChunkLocation::length)
        .sum();
  }

  /** Adds up the files that hold the bytes of chunks. */
  private long storedBytes() throws IOException {
    long bytes = 0;
    for (int i = 0; i < CHUNKSERVERS; i++) {
      try (Stream<Path> files = Files.walk(cluster.data(cluster.chunkserver(i)).resolve("bulk"))) {
        bytes += files.filter(Files::isRegularFile).mapToLong(each -> each.toFile().length()).sum();
      }
    }
    return bytes;
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aCodedLogSurvivesTheLossOfTwoServers() throws Exception {
    try (ProcessCluster started =
            ProcessCluster.start(
                directory, Loopback.of(1, CHUNKSERVERS).with(TestCluster.SMALL_ARGUMENTS));
        OnceFs client = OnceFs.connect(started.masters())) {
      cluster = started;
      fs = client;
      fs.create(LOG);
      fs.setStoragePolicy("/logs", StoragePolicy.erasureCoded(3, 2, Duration.ZERO));
      appendWhileItIsCoded();
      until(() -> codedBytes() > BYTES - (1 << 20));
      until(() -> storedBytes() <= BYTES * 1.7);
      System.out.printf(
          Locale.ROOT,
          "%d MiB take %.3f times their size%n",
          BYTES >> 20,
          (double) storedBytes() / BYTES);

      try (InputStream in = fs.open(LOG)) {
        assertRecords(in, 1, RECORDS / 4);
        cluster.chunkserver(0).kill();
        cluster.chunkserver(1).kill();
        assertRecords(in, RECORDS / 4 + 1, RECORDS);
        assertEquals(-1, in.read());
      }
      try (Appender writer = fs.appender(LOG).writer("ingest").open()) {
        assertEquals(
            new AppendResult(6L * RECORD_BYTES, RECORD_BYTES, 7, true, false),
            writer.append(7, record(7)));
      }

      replaceTheLostServers();
      cluster.chunkserver(2).kill();
      cluster.chunkserver(3).kill();
      try (InputStream in = fs.open(LOG)) {
        assertRecords(in, 1, RECORDS);
      }
    }
  }

  private void appendWhileItIsCoded() throws IOException {
    try (Appender writer = fs.appender(LOG).writer("ingest").open()) {
      for (int sequence = 1; sequence <= RECORDS; sequence++) {
        var _ = writer.appendAsync(sequence, record(sequence));
        if (sequence == RECORDS * 3 / 4) {
          until(() -> codedBytes() > 0);
        }
      }
    }
  }

  /** Starts empty servers, and waits until every stripe is complete on the running ones. */
  private void replaceTheLostServers() throws Exception {
    for (int i = 0; i < 2; i++) {
      cluster.reformat(cluster.chunkserver(i));
      cluster.chunkserver(i).start();
    }
    cluster.awaitReady();
    List<ChunkId> coded = new ArrayList<>();
    try (ChunkInspector masters =
        ChunkInspector.connect(cluster.masterAddresses(), Credentials.PLAINTEXT)) {
      masters.forEachChunk(
          masters.stat(LOG).file(),
          each -> {
            if (!each.tier().isEmpty()) {
              coded.add(each.description().chunk());
            }
          });
      for (ChunkId chunk : coded) {
        until(() -> isComplete(masters, masters.locateImage(chunk).join().orElseThrow()));
      }
    }
  }

  private static boolean isComplete(ChunkInspector masters, ImageLocation image)
      throws InterruptedException {
    for (int index = 0; index < image.fragments().size(); index++) {
      List<ReplicaLocation> holders = image.fragments().get(index).replicas();
      if (holders.size() != 1
          || !(masters.call(holders.get(0), new ChunkRequest.Inspect(image.fragment(index).id()))
              instanceof ChunkReply.Inspected)) {
        return false;
      }
    }
    return true;
  }
}
