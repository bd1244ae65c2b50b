package io.oncefs.kafka;

import static io.oncefs.interop.kafka.Deployment.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.interop.kafka.Deployment;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs two fake workers through random retries, cooperative rebalances, transforms, kills, bad
 * records and expiry. The files must hold every good record once and in order, except those that
 * the directory reports as expired. {@code -Doncefs.test.sinkSeeds} sets the number of seeds.
 */
class SinkModelTest {
  private static final int STEPS = 150;
  private static final List<String> RESET_POLICIES = List.of("earliest", "latest", "none");
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition("a", 0), new TopicPartition("b", 0), new TopicPartition("c", 0));
  private static final String FILTERED = "filtered";
  private static final String BAD = "bad";

  private final Map<String, String> settings = Deployment.settings();
  private final Map<TopicPartition, FakeLog> logs = new LinkedHashMap<>();
  private final Map<TopicPartition, List<Long>> good = new LinkedHashMap<>();
  private final Set<SinkRecord> skipped = new HashSet<>();
  private final List<FakeWorker> workers = new ArrayList<>();
  private final List<FakeWorker> zombies = new ArrayList<>();
  private SplittableRandom random;
  private String resetPolicy;
  private long nowMillis = System.currentTimeMillis();

  /** The converter has rejected a record, which fails the task. */
  private static final class Rejected extends RuntimeException {
    final SinkRecord record;

    Rejected(SinkRecord record) {
      this.record = record;
    }
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("oncefs.test.sinkSeeds", 3));
  }

  @AfterEach
  void stop() {
    Stream.concat(workers.stream(), zombies.stream()).forEach(FakeWorker::close);
    workers.clear();
    zombies.clear();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRecordIsStoredOnceOrReportedAsExpired(long seed) throws IOException {
    random = new SplittableRandom(seed);
    resetPolicy = RESET_POLICIES.get((int) (seed % RESET_POLICIES.size()));
    // With none, the task fails by itself, as it does if the connector names no policy.
    settings.put("consumer.override.auto.offset.reset", resetPolicy);
    settings.put("roll.bytes", "40");
    for (TopicPartition each : PARTITIONS) {
      logs.put(each, new FakeLog());
      good.put(each, new ArrayList<>());
    }
    start();
    workers.forEach(FakeWorker::drain);
    for (int step = 0; step < STEPS; step++) {
      try {
        act(pick(workers), pick(PARTITIONS));
      } catch (Rejected | OffsetOutOfRangeException | ConnectException failed) {
        repair(failed);
      }
    }
    for (int repairs = 0; ; repairs++) {
      try {
        workers.forEach(FakeWorker::drain);
        break;
      } catch (Rejected | OffsetOutOfRangeException | ConnectException failed) {
        assertTrue(repairs < 50, () -> "the connector cannot go on: " + failed);
        repair(failed);
      }
    }
    for (TopicPartition each : PARTITIONS) {
      check(each);
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void act(FakeWorker worker, TopicPartition partition) throws IOException {
    FakeLog log = logs.get(partition);
    nowMillis += random.nextInt(8_000);
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> produce(partition);
      case 5 -> worker.commit(worker.assignment());
      case 6 -> move(partition);
      case 7, 8 -> {
        // A retry that a rebalance interrupts.
        PARTITIONS.forEach(this::produce);
        fence(partition);
        poll(ownerOf(partition));
        move(pick(PARTITIONS));
      }
      case 9 -> replace(worker);
      case 10 -> log.expireBefore(random.nextLong(log.start, log.end + 1));
      case 11 -> worker.consumer.nextFailure = new TimeoutException("the broker is slow");
      case 12 -> log.committed = resetPolicy.equals("none") ? log.committed : null;
      case 13 -> wakeZombies();
      default -> poll(worker);
    }
  }

  private void produce(TopicPartition partition) {
    FakeLog log = logs.get(partition);
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      int kind = random.nextInt(60);
      if (kind < 8) {
        log.end++;
        continue;
      }
      String value = kind < 16 ? FILTERED : kind == 16 ? BAD : Long.toString(log.end);
      if (kind > 16) {
        good.get(partition).add(log.end);
      }
      long timestamp = nowMillis - random.nextInt(20_000);
      log.add(
          new SinkRecord(
              partition.topic(),
              0,
              null,
              null,
              null,
              value,
              log.end,
              timestamp,
              TimestampType.CREATE_TIME));
    }
  }

  /** Renames each record to a random subscribed topic, and sometimes changes its timestamp. */
  private SinkRecord convert(SinkRecord record) {
    if (record.value().equals(BAD)) {
      assertFalse(skipped.contains(record), () -> "a skipped record was converted: " + record);
      throw new Rejected(record);
    }
    long timestamp = record.timestamp() + (random.nextInt(4) == 0 ? 1_000_000 : 0);
    return record.value().equals(FILTERED)
        ? null
        : record.newRecord(
            pick(PARTITIONS).topic(), 0, null, null, null, record.value(), timestamp);
  }

  private FakeWorker newWorker(List<TopicPartition> partitions) {
    FakeWorker worker = new FakeWorker(settings, logs, () -> Instant.ofEpochMilli(nowMillis));
    worker.consumer.resetPolicy = resetPolicy;
    worker.converter = this::convert;
    worker.assign(partitions);
    return worker;
  }

  private void start() {
    workers.add(newWorker(PARTITIONS));
    workers.add(newWorker(List.of()));
  }

  private void poll(FakeWorker worker) {
    worker.fetch(1 + random.nextInt(4));
    deliver(worker);
  }

  private static void deliver(FakeWorker worker) {
    try {
      worker.deliver();
    } catch (RetriableException retried) {
      // The worker keeps the batch for its next poll.
    }
  }

  private FakeWorker ownerOf(TopicPartition partition) {
    return workers.stream().filter(each -> each.assignment().contains(partition)).findAny().get();
  }

  private void move(TopicPartition partition) {
    ownerOf(partition).revoke(partition, random.nextInt(4) == 0);
    pick(workers).assign(List.of(partition));
  }

  /** Kills a worker, or freezes it between fetching a batch and delivering it. */
  private void replace(FakeWorker worker) {
    if (random.nextBoolean()) {
      worker.fetch(3);
      zombies.add(worker);
    } else {
      worker.close();
    }
    workers.set(workers.indexOf(worker), newWorker(List.copyOf(worker.assignment())));
  }

  private void wakeZombies() {
    zombies.forEach(SinkModelTest::deliver);
    zombies.forEach(FakeWorker::close);
    zombies.clear();
  }

  private void fence(TopicPartition partition) throws IOException {
    List<FileInfo> files = ADMIN.list(directoryOf(partition));
    ADMIN.appender(files.get(files.size() - 1).id()).writer("kafka-connect").open().abort();
  }

  /** Does what the manual says about a failed task. */
  private void repair(RuntimeException failure) {
    stop();
    TopicPartition partition =
        switch (failure) {
          case Rejected rejected -> new TopicPartition(rejected.record.topic(), 0);
          case OffsetOutOfRangeException expired -> expired.partitions().iterator().next();
          default -> expiredPartition(failure);
        };
    try (FakeWorker oneByOne = newWorker(List.of(partition))) {
      for (int polls = 0; !oneByOne.step(1); polls++) {
        assertTrue(polls < 1_000, "the task makes no progress");
      }
    } catch (Rejected rejected) {
      skipTo(partition, rejected.record.kafkaOffset() + 1);
      skipped.add(rejected.record);
    } catch (OffsetOutOfRangeException expired) {
      skipTo(partition, logs.get(partition).start);
    } catch (ConnectException expired) {
      skipTo(expiredPartition(expired), logs.get(partition).start);
    }
    start();
  }

  private TopicPartition expiredPartition(RuntimeException failure) {
    return PARTITIONS.stream()
        .filter(
            each -> resetPolicy.equals("none") && failure.getMessage().contains(each + " expired"))
        .findAny()
        .orElseThrow(() -> failure);
  }

  private void skipTo(TopicPartition partition, long offset) {
    assertTrue(new OnceFsSinkConnector().alterOffsets(settings, Map.of(partition, offset)));
    logs.get(partition).committed = offset;
  }

  private String directoryOf(TopicPartition partition) {
    return settings.get("directory") + "/" + partition.topic() + "/0";
  }

  private void check(TopicPartition partition) throws IOException {
    String directory = directoryOf(partition);
    byte[] report = ADMIN.attributes(directory).getOrDefault("kafka.expired", new byte[0]);
    List<Long> expected = new ArrayList<>(good.get(partition));
    for (String range : new String(report, UTF_8).split(" ", -1)) {
      if (!range.isEmpty()) {
        long first = Long.parseLong(range.substring(0, range.indexOf('-')));
        long last = Long.parseLong(range.substring(range.indexOf('-') + 1));
        assertTrue(last < logs.get(partition).start, range + " has not expired");
        expected.removeIf(each -> first <= each && each <= last);
      }
    }
    assertEquals(
        expected, Deployment.lines(directory).stream().map(Long::valueOf).toList(), directory);
  }
}
