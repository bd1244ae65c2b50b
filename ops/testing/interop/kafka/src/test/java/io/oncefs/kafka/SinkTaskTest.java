package io.oncefs.kafka;

import static io.oncefs.interop.kafka.Deployment.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaInfo;
import io.oncefs.interop.kafka.Deployment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts tasks into exact situations on a live cluster, with a fake worker and a fake clock. */
class SinkTaskTest {
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final TopicPartition SECOND = new TopicPartition("t", 1);

  private final Map<String, String> settings = Deployment.settings();
  private final String directory = settings.get("directory") + "/t/0";
  private final Map<TopicPartition, FakeLog> logs = new LinkedHashMap<>();
  private final List<FakeWorker> workers = new ArrayList<>();
  private long nowMillis = System.currentTimeMillis();

  @AfterEach
  void stop() {
    workers.forEach(FakeWorker::close);
  }

  private FakeWorker worker(long committedOffset) {
    FakeWorker worker = new FakeWorker(settings, logs, () -> Instant.ofEpochMilli(nowMillis));
    workers.add(worker);
    logs.values().forEach(log -> log.committed = committedOffset);
    worker.assign(logs.keySet());
    return worker;
  }

  /** Adds records whose values are their offsets. */
  private void produce(TopicPartition partition, long... offsets) {
    for (long each : offsets) {
      logs.computeIfAbsent(partition, key -> new FakeLog())
          .add(
              new SinkRecord(
                  "t",
                  partition.partition(),
                  null,
                  null,
                  null,
                  "" + each,
                  each,
                  nowMillis,
                  TimestampType.CREATE_TIME));
    }
  }

  /** Returns each file as the offset in its name, followed by its lines. */
  private String files() throws IOException {
    List<String> files = new ArrayList<>();
    for (FileInfo each : ADMIN.list(directory)) {
      files.add(Long.parseLong(each.name().replace(".log", "")) + "=" + Deployment.lines(each));
    }
    return String.join(" ", files);
  }

  private String file(long offset) {
    return String.format(Locale.ROOT, "%s/%020d.log", directory, offset);
  }

  private static void assertFails(FakeWorker worker, String hint) {
    ConnectException failure = assertThrows(ConnectException.class, worker::drain);
    assertTrue(failure.getMessage().contains(hint), failure.getMessage());
  }

  @Test
  void filesRollBySizeAndAreNamedAfterTheEndOfTheirPredecessor() throws Exception {
    settings.put("roll.bytes", "4");
    produce(FIRST, 3, 4, 8, 9, 20);
    worker(0).drain();
    assertEquals("0=[3, 4] 5=[8, 9] 10=[20]", files());
  }

  @Test
  void anIdleFileRollsByTimeUnlessItIsEmpty() throws Exception {
    settings.put("roll.ms", "1000");
    produce(FIRST, 0);
    FakeWorker worker = worker(0);
    worker.drain();
    nowMillis += 999;
    worker.poll(1);
    assertEquals("0=[0]", files());
    nowMillis += 1;
    worker.poll(1);
    nowMillis += 3_600_000;
    worker.poll(1);
    produce(FIRST, 1);
    worker.poll(1);
    assertEquals("0=[0] 1=[1]", files());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3, 4})
  void theFilesDecideWhereToResumeAndTheCommittedOffsetDoesNot(long committed) throws Exception {
    produce(FIRST, 0, 1, 2, 3);
    worker(0).poll(2);
    FakeWorker next = worker(committed);
    next.fetch(10);
    next.deliver();
    assertEquals(Set.of(), next.committable());
    next.drain();
    assertEquals(Set.of(FIRST), next.committable());
    assertEquals("0=[0, 1, 2, 3]", files());
  }

  @Test
  void aSeekWaitsUntilTheWholeBatchSucceeds() throws Exception {
    produce(FIRST, 0, 1, 2, 3);
    produce(SECOND, 0, 1, 2, 3);
    worker(0).poll(1);
    String second = settings.get("directory") + "/t/1";
    ADMIN.chmod(second, 0);
    FakeWorker next = worker(3);
    assertThrows(ConnectException.class, () -> next.poll(1));
    ADMIN.chmod(second, 0755);
    next.drain();
    assertEquals("0=[0, 1, 2, 3]", files());
  }

  @Test
  void aCrashBetweenFinishingAFileAndCreatingTheNextLosesNothing() throws Exception {
    produce(FIRST, 0, 1, 5);
    worker(0).poll(2);
    ADMIN.finish(file(0));
    worker(0).drain();
    assertEquals("0=[0, 1] 2=[5]", files());
  }

  @Test
  void aZombieDoesNotRewriteFilesThatWereRolledAndRemoved() throws Exception {
    settings.put("roll.bytes", "4");
    produce(FIRST, 0, 1, 2, 3, 4);
    FakeWorker zombie = worker(0);
    zombie.poll(1);
    FakeWorker owner = worker(0);
    owner.drain();
    ADMIN.delete(file(0), false);
    ADMIN.delete(file(2), false);
    assertThrows(RetriableException.class, () -> zombie.poll(1));
    zombie.drain();
    produce(FIRST, 5);
    assertThrows(RetriableException.class, () -> owner.poll(1));
    owner.drain();
    assertEquals("4=[4, 5] 6=[]", files());
  }

  @Test
  void racingTasksWriteEveryRecordOnce() throws Exception {
    settings.put("roll.bytes", "100");
    produce(FIRST, new SplittableRandom(1).longs(0, 1_000).distinct().limit(300).toArray());
    List<CompletableFuture<Void>> racing = new ArrayList<>();
    for (int seed = 0; seed < 3; seed++) {
      FakeWorker worker = worker(0);
      SplittableRandom random = new SplittableRandom(seed);
      racing.add(
          CompletableFuture.runAsync(
              () -> IntStream.range(0, 40).forEach(poll -> worker.step(1 + random.nextInt(20))),
              task -> new Thread(task).start()));
    }
    racing.forEach(CompletableFuture::join);
    worker(0).drain();
    assertEquals(
        logs.get(FIRST).records.keySet().stream().map(String::valueOf).toList(),
        Deployment.lines(directory));
  }

  @Test
  void aRemovedLastFileIsWrittenAgain() throws Exception {
    settings.put("roll.bytes", "4");
    produce(FIRST, 0, 1, 2);
    FakeWorker worker = worker(0);
    worker.drain();
    ADMIN.delete(file(2), false);
    produce(FIRST, 3, 4);
    worker.drain();
    assertEquals("0=[0, 1] 2=[2, 3] 4=[4]", files());
  }

  @Test
  void aCompactedFingerprintIsNoError() throws Exception {
    produce(FIRST, 0, 1);
    worker(0).drain();
    logs.get(FIRST).records.clear();
    produce(FIRST, 2);
    worker(0).drain();
    assertEquals("0=[0, 1, 2]", files());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 9})
  void aRecreatedTopicOfAnyLengthFailsANewTask(int length) throws Exception {
    produce(FIRST, 0, 1, 2, 3, 4);
    worker(0).drain();
    logs.clear();
    nowMillis++;
    produce(FIRST, LongStream.range(0, length).toArray());
    assertFails(worker(0), "was recreated");
    assertEquals("0=[0, 1, 2, 3, 4]", files());
  }

  @Test
  void aRecreatedTopicIsRecognizedByItsIdWhateverItsOffsetsAndTimes() throws Exception {
    produce(FIRST, 0, 1);
    logs.get(FIRST).topicId = Uuid.randomUuid();
    FakeWorker running = worker(0);
    running.drain();
    logs.clear();
    produce(FIRST, 0, 1, 2, 3);
    logs.get(FIRST).topicId = Uuid.randomUuid();

    assertFails(running, "was recreated");
    assertFails(worker(0), "was recreated");
    assertEquals("0=[0, 1]", files());
    ADMIN.removeAttribute(directory, "kafka.topic-id");
    worker(0).drain();
    assertEquals("0=[0, 1, 2, 3]", files());
  }

  @Test
  void expiredRecordsFailEveryTaskUntilTheyAreSkipped() throws Exception {
    produce(FIRST, 0);
    FakeWorker worker = worker(0);
    worker.drain();
    produce(FIRST, 1, 2, 3);
    logs.get(FIRST).expireBefore(3);

    assertFails(worker, "offsets 1 to 2 of t-0 expired");
    assertFails(worker(0), "move the connector's offset to 3");
    assertEquals("0=[0]", files());
    new OnceFsSinkConnector().alterOffsets(settings, Map.of(FIRST, 3L));
    worker(3).drain();
    assertEquals("0=[0] 3=[3]", files());
  }

  @Test
  void aRecreatedTopicFailsARunningTask() {
    produce(FIRST, 0, 1, 2);
    FakeWorker worker = worker(0);
    worker.drain();
    logs.clear();
    produce(FIRST, 0);
    assertFails(worker, "was recreated");
  }

  @Test
  void noStoredRecordIsConvertedAgain() throws Exception {
    produce(FIRST, 0, 1, 2);
    worker(0).drain();
    produce(FIRST, 3);
    FakeWorker next = worker(0);
    List<Long> converted = new ArrayList<>();
    next.converter =
        record -> {
          converted.add(record.kafkaOffset());
          return record;
        };
    next.drain();
    assertEquals(List.of(3L), converted);
  }

  @Test
  void expiredRecordsThatWereStoredOrLeftOutAreNoLoss() throws Exception {
    produce(FIRST, 0, 1);
    logs.get(FIRST).end++;
    FakeWorker first = worker(0);
    first.drain();
    first.poll(1);
    logs.get(FIRST).expireBefore(3);
    produce(FIRST, 3);
    FakeWorker next = worker(2);
    next.consumer.resetPolicy = "none";
    next.drain();
    assertEquals("0=[0, 1, 3]", files());
    assertFalse(ADMIN.attributes(directory).containsKey("kafka.expired"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"earliest", "latest"})
  void recordsThatExpireUnderARunningTaskAreReported(String resetPolicy) throws Exception {
    settings.put("consumer.override.auto.offset.reset", resetPolicy);
    produce(FIRST, 0);
    FakeWorker worker = worker(0);
    worker.consumer.resetPolicy = resetPolicy;
    worker.drain();
    produce(FIRST, 1, 2, 3);
    logs.get(FIRST).expireBefore(3);
    worker.drain();
    assertEquals("0=[0, 3]", files());
    assertEquals("1-2", new String(ADMIN.attributes(directory).get("kafka.expired"), UTF_8));
  }

  @Test
  void aDirectoryOfRelease56713a07Resumes() throws Exception {
    produce(FIRST, 4, 5, 6);
    ADMIN.mkdirs(directory);
    ADMIN.setAttribute(directory, "kafka.connector", settings.get("name").getBytes(UTF_8));
    ADMIN.setAttribute(directory, "kafka.start-offset", "4".getBytes(UTF_8));
    ADMIN.setAttribute(directory, "kafka.probe", ("5 " + nowMillis).getBytes(UTF_8));
    try (Appender old = ADMIN.appender(file(0)).writer("kafka-connect").open()) {
      old.append(6, "4\n5\n".getBytes(UTF_8));
    }
    Deployment.CLUSTER.oncefs("chown", "-R", "kafka", "/kafka");
    worker(0).drain();
    assertEquals("0=[4, 5, 6]", files());
  }

  @Test
  void aDirectoryThatIsDeletedUnderATaskContinuesWithTheFailedBatch() throws Exception {
    produce(FIRST, 0);
    FakeWorker worker = worker(0);
    worker.drain();
    ADMIN.seal(ADMIN.stat(file(0)).id());
    ADMIN.delete(directory, true);
    produce(FIRST, 1, 2);
    worker.drain();
    assertEquals("0=[1, 2]", files());
  }

  @Test
  void aWakeupIsLeftToTheWorker() throws Exception {
    produce(FIRST, 0);
    FakeWorker worker = worker(0);
    worker.consumer.nextFailure = new WakeupException();
    worker.drain();
    assertEquals(1, worker.consumer.wakeups);
    assertEquals("0=[0]", files());
  }

  @Test
  void theRecordsBeforeOneThatDoesNotFitTheFormatAreStored() throws Exception {
    produce(FIRST, 0, 1);
    logs.get(FIRST).add(new SinkRecord("t", 0, null, null, null, 42, 2));
    assertFails(worker(0), "offset 2");
    assertEquals("0=[0, 1]", files());
  }

  @Test
  void anotherConnectorOrFormatCannotShareTheDirectory() throws Exception {
    produce(FIRST, 0);
    worker(0).drain();
    settings.put("format", "json");
    assertFails(worker(0), "another format");
    settings.putAll(Map.of("format", "raw", "name", "other"));
    assertFails(worker(0), "`oncefs attr rm " + directory + " kafka.connector`");
    Deployment.CLUSTER.oncefs("attr", "rm", directory, "kafka.connector");
    produce(FIRST, 1);
    worker(0).drain();
    assertEquals("0=[0, 1]", files());
  }

  @Test
  void aCopyOfTheLastFileIsNotAppendedTo() throws Exception {
    produce(FIRST, 0);
    worker(0).drain();
    ADMIN.clone(file(0), directory + "/copy");
    ADMIN.replace(directory + "/copy", file(0));
    ADMIN.chown(file(0), "kafka", "");
    assertFails(worker(0), "did not write");
    assertEquals("0=[0]", files());

    ADMIN.truncate(file(0), 0);
    produce(FIRST, 1);
    worker(1).drain();
    assertEquals("0=[0, 1]", files());
  }

  @Test
  void aDirectoryWithoutItsFilesFailsTheTaskUntilItIsDeleted() throws Exception {
    produce(FIRST, 0, 1);
    worker(0).drain();
    ADMIN.delete(file(0), false);
    assertFails(worker(1), "were removed");
    ADMIN.delete(directory, false);
    worker(1).drain();
    assertEquals("0=[1]", files());
  }

  @Test
  void oneRetryRecoversAllFencedPartitions() {
    produce(FIRST, 0);
    produce(SECOND, 0);
    FakeWorker owner = worker(0);
    owner.drain();
    worker(0).poll(1);
    produce(FIRST, 1);
    produce(SECOND, 1);
    assertFalse(owner.step(1));
    assertTrue(owner.step(1));
  }

  @Test
  void noRecordOvertakesOneThatHasNotReachedTheDeadLetterQueue() throws Exception {
    produce(FIRST, 1);
    logs.get(FIRST).add(new SinkRecord("t", 0, null, null, null, 42, 0));
    FakeWorker worker = worker(0);
    worker.reportErrorsTo((record, error) -> CompletableFuture.failedFuture(new IOException()));
    assertFails(worker, "offset 0");
    assertEquals("0=[]", files());
  }

  @Test
  void alteredOffsetsSkipRecordsButDoNotGoBack() throws Exception {
    produce(FIRST, 0, 1, 2, 3);
    worker(0).poll(1);
    SinkConnector connector = new OnceFsSinkConnector();
    assertTrue(connector.alterOffsets(settings, Map.of(FIRST, 2L, SECOND, 9L)));
    assertTrue(connector.alterOffsets(settings, Map.of(FIRST, 3L)));
    assertThrows(ConnectException.class, () -> connector.alterOffsets(settings, Map.of(FIRST, 0L)));
    assertFalse(connector.alterOffsets(settings, Collections.singletonMap(FIRST, null)));
    worker(0).drain();
    assertEquals("0=[0] 3=[3]", files());
    assertTrue(ADMIN.stat(file(0)).finished());
  }

  @Test
  void aLackingPermissionOrQuotaOrAnOversizedRecordFailsTheTask() throws Exception {
    produce(FIRST, 0);
    worker(0).drain();
    logs.get(FIRST).add(new SinkRecord("t", 0, null, null, null, new byte[8 << 20], 1));
    assertThrows(DataException.class, worker(0)::drain);
    ADMIN.finish(file(0));
    ADMIN.setQuota(directory, 1, QuotaInfo.UNLIMITED);
    assertFails(worker(0), "quota");
    settings.put("directory", "/denied");
    assertInstanceOf(
        PermissionDenied.class, assertThrows(ConnectException.class, worker(0)::drain).getCause());
  }

  @Test
  void anUnreachableClusterIsRetriable() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      settings.put("oncefs.masters", "127.0.0.1:" + silent.getLocalPort());
      settings.put("oncefs.client.request-timeout", "200 ms");
      produce(FIRST, 0);
      FakeWorker worker = worker(0);
      assertThrows(RetriableException.class, () -> worker.poll(1));
      assertEquals(Set.of(), worker.committable());
    }
  }

  @Test
  void filesRollAndResumeInALockedTree() throws Exception {
    settings.put("roll.bytes", "4");
    produce(FIRST, 3, 4, 8, 9, 20);
    worker(0).poll(1);
    ADMIN.locks().hold(settings.get("directory"));
    worker(0).poll(2);
    worker(0).drain();
    assertEquals("0=[3, 4] 5=[8, 9] 10=[20]", files());
  }
}
