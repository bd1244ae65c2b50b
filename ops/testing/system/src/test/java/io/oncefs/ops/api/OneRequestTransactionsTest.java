package io.oncefs.ops.api;

import static io.oncefs.ops.testbed.Contents.read;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.CommitResult;
import io.oncefs.client.ConsumerOptions;
import io.oncefs.client.FileSettings;
import io.oncefs.client.InputRecord;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutOfSequence;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.RecordConsumer;
import io.oncefs.client.Transaction;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the log entries and chunks of commits, and compares one request with a stepwise
 * transaction.
 */
@Timeout(300)
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OneRequestTransactionsTest {
  private static final int MIB = 1 << 20;

  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(3);

  private final OnceFs fs = CLUSTER.fs();
  private final long staged = logged("AddTransactionParts");

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeAll
  static void awaitServers() throws Exception {
    Contents.awaitThreeReplicas(CLUSTER.fs());
  }

  /** Counts logged commands whose kind contains a text. Several may share a Raft entry. */
  private static long logged(String kind) {
    return CLUSTER.sum(".*commands[^-].*" + kind + ".*");
  }

  private static byte[] random(long seed, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  private RecordConsumer consumer(String root) throws IOException {
    fs.append(root + "/in", utf8("line\n".repeat(10_000)));
    RecordConsumer consumer =
        fs.consumer("copy", root + "/in", ConsumerOptions.DEFAULT.maxPollRecords(1));
    commit(consumer, root, new byte[1]);
    return consumer;
  }

  private static void commit(RecordConsumer consumer, String root, byte[] output)
      throws IOException {
    assertEquals(1, consumer.poll(Duration.ofMinutes(1)).size());
    consumer.append(root + "/out", output);
    assertTrue(consumer.commit());
  }

  private void assertNothingWasStaged() {
    assertEquals(staged, logged("AddTransactionParts"), "staged commits");
  }

  private void assertChunks(long ofOutput, String root) throws IOException {
    assertNothingWasStaged();
    assertEquals(ofOutput, fs.stat(root + "/out").chunks());
    String cursor = fs.consumers().cursorOf("copy", root + "/in", ConsumerOptions.DEFAULT);
    assertEquals(1, fs.stat(cursor).chunks());
  }

  /** Runs first, because the masters log the clean-up of the other tests in the background. */
  @Order(1)
  @ParameterizedTest
  @ValueSource(ints = {1 << 10, 300 << 10, 8 * MIB})
  void aCommitTakesOneEntryAndAddsAChunkOnlyWhenOneIsFull(int size) throws Exception {
    String root = "/counted-" + size;
    RecordConsumer consumer = consumer(root);
    int commits = 21;
    long before = logged("");
    for (int i = 0; i < commits; i++) {
      commit(consumer, root, random(i, size));
    }
    long entries = logged("") - before;
    assertTrue(
        entries >= commits && entries <= 1.3 * commits,
        () ->
            String.format(
                "%d entries; so far %d staged parts, %d rounds and %d seals",
                entries, logged("AddTransactionParts"), logged("CommitRound"), logged("=Seal")));
    assertChunks(1 + (long) commits * size / (64 * MIB), root);
    try (InputStream in = fs.open(root + "/out")) {
      assertEquals(0, in.read());
      for (int i = 0; i < commits; i++) {
        assertArrayEquals(random(i, size), in.readNBytes(size));
      }
      assertEquals(-1, in.read());
    }
  }

  @Test
  void aConsumerAddsNoChunkWhileAnotherTreeIsSnapshotted() throws Exception {
    RecordConsumer consumer = consumer("/beside");
    Future<?> snapshots =
        threads.submit(() -> {
          for (int i = 0; i < 5; i++) {
            fs.append("/tree/a/b/c/log", utf8("x"));
            fs.createSnapshot("/tree", "/snapshot-" + i);
          }
          return null;
        });
    for (int i = 0; i < 9_000 && !snapshots.isDone(); i++) {
      commit(consumer, "/beside", utf8("x"));
    }
    snapshots.get();
    assertChunks(1, "/beside");
  }

  @Test
  void theDefaultPollGrowsAndItsCommitsAreNotStaged() throws Exception {
    IntFunction<String> line = number -> Integer.toString(1_000 + number).repeat(255) + "\n";
    fs.append(
        "/growing/in",
        utf8(IntStream.range(0, 8_000).mapToObj(line).collect(Collectors.joining())));
    RecordConsumer consumer = fs.consumer("copy", "/growing/in");
    int commits = 0;
    for (int copied = 0; copied < 8_000; commits++) {
      for (InputRecord each : consumer.poll(Duration.ofMinutes(1))) {
        consumer.append("/growing/out", utf8((each.text() + "\n").repeat(3)));
        copied++;
      }
      assertTrue(consumer.commit());
    }
    assertArrayEquals(
        utf8(
            IntStream.range(0, 24_000)
                .map(i -> i / 3)
                .mapToObj(line)
                .collect(Collectors.joining())),
        read(fs, "/growing/out"));
    assertTrue(commits <= 12, "commits: " + commits);
    assertChunks(1, "/growing");
  }

  @Test
  void concurrentPushedPartsFollowTheTailAndKeepTheirOrder() throws Exception {
    fs.create("/rolling/data", new FileSettings(0, 0, 2 * MIB));
    fs.create("/rolling/index");
    List<Callable<Object>> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      int first = 20 * i;
      clients.add(() -> {
        for (int number = first; number < first + 20; number++) {
          fs.transactions()
              .append(
                  Map.of(
                      "/rolling/data",
                      rollingPart(number),
                      "/rolling/index",
                      new byte[] {(byte) number}));
        }
        return null;
      });
    }
    for (Future<Object> each : threads.invokeAll(clients)) {
      each.get();
    }
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    for (byte number : read(fs, "/rolling/index")) {
      expected.write(rollingPart(number));
    }
    assertArrayEquals(expected.toByteArray(), read(fs, "/rolling/data"));
    assertEquals(80, fs.length("/rolling/index"));
    assertNothingWasStaged();
    assertEquals(1, fs.stat("/rolling/index").chunks());
  }

  private static byte[] rollingPart(int number) {
    return random(number, number % 3 == 0 ? 100 : (300 << 10) + number);
  }

  @Test
  void aTailUnderAQuotaIsOpenedLargeEnoughAndTheQuotaHolds() throws Exception {
    fs.create("/quota/f");
    fs.setQuota("/quota", QuotaInfo.UNLIMITED, 30 * MIB);
    Map<String, byte[]> parts = Map.of("/quota/f", new byte[3 * MIB]);
    for (int i = 0; i < 10; i++) {
      assertEquals(3L * MIB * i, fs.transactions().append(parts).offset("/quota/f"));
      if (i <= 4) {
        assertNothingWasStaged();
      }
    }
    assertThrows(QuotaExceeded.class, () -> fs.transactions().append(parts));
    assertEquals(30L * MIB, fs.length("/quota/f"));
  }

  @Test
  void manyMediumPartsAndAStepwiseTransactionAreNotStaged() throws Exception {
    String name = "many";
    Map<String, byte[]> parts = new TreeMap<>();
    for (int i = 0; i < 32; i++) {
      parts.put("/" + name + "/" + i, random(i, 256 << 10));
    }
    stepwise(name, 1, parts);
    fs.transactions().append(name, 2, parts);
    for (Map.Entry<String, byte[]> each : parts.entrySet()) {
      assertArrayEquals(
          ByteBuffer.allocate(512 << 10).put(each.getValue()).put(each.getValue()).array(),
          read(fs, each.getKey()));
    }
    assertNothingWasStaged();
  }

  private CommitResult stepwise(String name, long sequence, Map<String, byte[]> parts)
      throws IOException {
    try (Transaction txn = fs.transaction(name, sequence)) {
      for (Map.Entry<String, byte[]> each : parts.entrySet()) {
        txn.append(each.getKey(), each.getValue());
      }
      return txn.commit();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void oneRequestHasTheOutcomesOfAStepwiseTransaction(int seed) throws Exception {
    assertIterableEquals(
        history("/steps-" + seed, seed, false), history("/once-" + seed, seed, true));
  }

  /** Runs random transactions between rivals and edits, and returns all that they can observe. */
  private List<String> history(String root, int seed, boolean oneRequest) throws Exception {
    Random random = new Random(seed);
    int[] sizes = {0, 1, 10, 100, 1_000, 256 << 10, (256 << 10) + 1};
    List<String> seen = new ArrayList<>();
    fs.create(root + "/0", Contents.SMALL_CHUNKS);
    try (OnceFs rival = CLUSTER.servers.connect()) {
      for (int i = 0; i < 70; i++) {
        long sequence =
            Math.max(
                1,
                rival.transactions().lastSequence(root)
                    + (random.nextBoolean() ? 1 : random.nextInt(5) - 2));
        String path = root + "/" + random.nextInt(3);
        Map<String, byte[]> parts = new TreeMap<>();
        for (int count = random.nextInt(4); count > 0; count--) {
          parts.put(root + "/" + random.nextInt(3), random(i, sizes[random.nextInt(sizes.length)]));
        }
        try {
          switch (random.nextInt(20)) {
            case 0, 1 -> rival.transaction(root, sequence).append(path, utf8("open"));
            case 2, 3 -> rival.transaction(root, sequence).prepare();
            case 4 -> rival.transaction(root, sequence).commit();
            case 5 -> fs.finish(path);
            case 6, 7 -> fs.delete(path, false);
            default -> {
              CommitResult result =
                  oneRequest
                      ? fs.transactions().append(root, sequence, parts)
                      : stepwise(root, sequence, parts);
              seen.add(
                  i
                      + " "
                      + result.duplicate()
                      + " "
                      + result.resumed()
                      + " "
                      + parts.keySet().stream().map(result::offset).toList());
            }
          }
        } catch (OnceFsException refused) {
          seen.add(i + " " + refused.getClass().getSimpleName());
        }
        fs.transactions().list().stream()
            .filter(each -> each.name().equals(root))
            .forEach(each -> seen.add(each.sequence() + " " + each.state()));
        seen.add(fs.exists(path) ? "content " + Arrays.hashCode(read(fs, path)) : "missing");
      }
    }
    return seen;
  }

  @Test
  void aSequenceThatFailedForItsPathNeverPassesForADuplicate() throws Exception {
    Map<String, byte[]> good = Map.of("/paths/?", new byte[1]);
    long next = 1;
    for (String path :
        List.of("", "relative", "/paths/\ud800", "/" + "x".repeat(20_000), "/paths")) {
      long failed = next++;
      assertThrows(
          OnceFsException.class,
          () -> fs.transactions().append("paths", failed, Map.of(path, new byte[1])));
      fs.transactions().append("paths", next++, good);
      assertThrows(OutOfSequence.class, () -> fs.transactions().append("paths", failed, good));
    }
  }

  @Test
  void largeCommitsThatWaitForTheSameServersAllArrive() throws Exception {
    byte[] bytes = random(1, 8 * MIB);
    List<Callable<Long>> clients = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String path = "/crowd/" + i;
      fs.create(path);
      clients.add(
          () -> fs.transactions().append(Map.of(path, bytes)).offset(path) + fs.length(path));
    }
    for (Future<Long> each : threads.invokeAll(clients)) {
      assertEquals(bytes.length, each.get());
    }
  }
}
