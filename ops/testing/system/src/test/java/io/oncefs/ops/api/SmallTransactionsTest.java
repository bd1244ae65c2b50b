package io.oncefs.ops.api;

import static io.oncefs.ops.testbed.Contents.read;
import static io.oncefs.ops.testbed.Contents.text;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.client.CommitResult;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Transaction;
import io.oncefs.client.TransactionAborted;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests transactions that are committed in their targets' tails, through the public API. */
@Timeout(180)
@Tag("long")
class SmallTransactionsTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(3);

  private final OnceFs fs = CLUSTER.fs();

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private record Written(String path, long offset, Slice bytes) {}

  private CommitResult commit(byte[] bytes, String... paths) throws IOException {
    try (Transaction txn = fs.transaction()) {
      for (String each : paths) {
        txn.append(each, bytes);
      }
      return txn.commit();
    }
  }

  @Test
  void shareOneChunkWithOrdinaryAppendsAndAddNoWriter() throws Exception {
    Contents.awaitThreeReplicas(fs);
    fs.append("/shared/a", utf8("-"));
    for (int i = 0; i < 50; i++) {
      CommitResult result = commit(utf8("x"), "/shared/a", "/shared/b");
      assertFalse(result.duplicate());
      assertEquals(
          List.of(1L + i, (long) i),
          List.of(result.offset("/shared/a"), result.offset("/shared/b")));
    }
    assertEquals(51, fs.append("/shared/a", utf8("-")).offset());
    assertEquals("x".repeat(50), text(fs, "/shared/b"));
    assertEquals(1, fs.stat("/shared/a").chunks());
    assertEquals(List.of(), fs.writers("/shared/b").list());
  }

  @Test
  void concurrentOnesOfAnySizeLandAtTheirOffsets() throws Exception {
    List<String> paths = List.of("/mix/a", "/mix/b", "/mix/c", "/mix/d");
    for (String each : paths) {
      fs.create(each, Contents.SMALL_CHUNKS);
    }
    List<Future<List<Written>>> clients = new ArrayList<>();
    for (int seed = 0; seed < 8; seed++) {
      Random random = new Random(seed);
      clients.add(threads.submit(() -> writeRandomly(paths, random)));
    }
    List<Written> all = new ArrayList<>();
    for (Future<List<Written>> each : clients) {
      all.addAll(each.get());
    }
    all.sort(Comparator.comparingLong(Written::offset));
    for (String path : paths) {
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      for (Written each : all) {
        if (each.path().equals(path) && each.bytes().length() > 0) {
          assertEquals(expected.size(), each.offset());
          expected.write(each.bytes().toBytes());
        }
      }
      assertArrayEquals(expected.toByteArray(), read(fs, path));
    }
  }

  private List<Written> writeRandomly(List<String> paths, Random random) throws IOException {
    int[] edges = {0, Limits.ROUND_BYTES_PER_FILE_MAX, Limits.ROUND_BYTES_PER_FILE_MAX + 1};
    List<Written> written = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      byte[] bytes =
          new byte[random.nextInt(10) == 0 ? edges[random.nextInt(3)] : 1 + random.nextInt(3_000)];
      random.nextBytes(bytes);
      String[] targets = paths.stream().filter(each -> random.nextBoolean()).toArray(String[]::new);
      if (targets.length == 1 && bytes.length <= Contents.CHUNK && bytes.length > 0) {
        written.add(
            new Written(targets[0], fs.append(targets[0], bytes).offset(), Slice.of(bytes)));
      } else {
        CommitResult result = commit(bytes, targets);
        for (String each : targets) {
          written.add(new Written(each, result.offset(each), Slice.of(bytes)));
        }
      }
    }
    return written;
  }

  @Test
  void aSnapshotHasAllPartsOrNone() throws Exception {
    String[] paths = {"/live/a", "/live/b", "/live/deep/c"};
    commit(utf8("x"), paths);
    AtomicBoolean done = new AtomicBoolean();
    Future<?> writer =
        threads.submit(() -> {
          while (!done.get()) {
            commit(utf8("x"), paths);
          }
          return null;
        });
    for (int i = 0; i < 5; i++) {
      String copy = "/copy-" + i;
      fs.createSnapshot("/live", copy);
      long length = fs.length(copy + "/a");
      assertEquals(
          List.of(length, length), List.of(fs.length(copy + "/b"), fs.length(copy + "/deep/c")));
    }
    done.set(true);
    writer.get();
  }

  @Test
  void aQuotaCountsTheRealSize() throws Exception {
    fs.mkdirs("/quota");
    fs.setQuota("/quota", QuotaInfo.UNLIMITED, 10);
    commit(utf8("1234"), "/quota/a", "/quota/b");
    assertThrows(QuotaExceeded.class, () -> commit(utf8("12"), "/quota/a", "/quota/b"));
    commit(utf8("5"), "/quota/a", "/quota/b");
    assertEquals(List.of("12345", "12345"), List.of(text(fs, "/quota/a"), text(fs, "/quota/b")));
  }

  @Test
  void aDeletedFileRefusesAllParts() throws Exception {
    try (Transaction txn = fs.transaction()) {
      txn.append("/refused/kept", utf8("x"));
      txn.append("/refused/deleted", utf8("x"));
      fs.delete("/refused/deleted", false);
      assertThrows(NotFound.class, txn::commit);
    }
    assertEquals(0, fs.length("/refused/kept"));
  }

  @Test
  void aFencedOneAppendsNothing() throws Exception {
    try (Transaction zombie = fs.transaction("fenced", 1);
        Transaction successor = fs.transaction("fenced", 1)) {
      zombie.append("/fenced", utf8("old"));
      successor.append("/fenced", utf8("new"));
      assertThrows(TransactionAborted.class, zombie::commit);
      successor.commit();
    }
    assertEquals("new", text(fs, "/fenced"));
  }
}
