package io.oncefs.interop.kafka;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.Contents;
import io.oncefs.interop.cluster.LiveCluster;
import io.oncefs.interop.cluster.Processes;
import io.oncefs.interop.kafka.SizeHistory.Size;
import io.oncefs.interop.kafka.SizeHistory.Unit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ages a cluster with short timers, and checks that every size levels off. The stage {@code ageing}
 * of .ci/full runs it; ops/docs/reference/testing.md describes it.
 *
 * <p>A second cluster has the mirror, and its gateway serves the buckets of the tier and the
 * archive.
 */
class AgeingRun {
  /** The time in which the sizes are compared. It follows the warm-up. */
  private static final Duration LENGTH =
      Duration.ofMinutes(Long.getLong("oncefs.test.ageing.minutes", 30));

  /** The commit of the distribution in oncefs.test.dist, if that is an earlier release. */
  private static final String RELEASE = System.getProperty("oncefs.test.ageing.release", "");

  /** The retention, the minimum age of the lock, and the life of a pod. */
  private static final Duration AGE = LENGTH.dividedBy(6);

  /** The period of the other timers, such as that of the trash. */
  private static final Duration PERIOD = LENGTH.dividedBy(60);

  private static final int LOGS = (int) (2_000 * LENGTH.toMinutes() / 30);
  private static final int SAMPLES = 30;

  /** The sizes grow for twice the age: while the first pods write, and until their logs expire. */
  private static final int WARM_UP_SAMPLES = SAMPLES / 3;

  private static final Duration STORAGE_PAUSE = Duration.ofSeconds(7);
  private static final List<String> TREES =
      List.of("/logs/pods", "/logs/locked", "/logs/mirrored", "/logs/cold", "/kafka");
  private static final List<String> CONSUMED = List.of("locked", "cold");

  @TempDir private Path directory;
  private final Map<String, Process> processes = new TreeMap<>();
  private final ScheduledExecutorService load = Executors.newScheduledThreadPool(2);
  private final AtomicLong orders = new AtomicLong();

  @AfterEach
  void stopEverything() {
    load.shutdownNow();
    processes.values().forEach(Process::destroyForcibly);
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void everySizeLevelsOff() throws Exception {
    Path classes = ShortTimers.compile(directory, PERIOD, RELEASE);
    try (LiveCluster west = LiveCluster.start(1, 3, false);
        LiveCluster east = LiveCluster.start(3);
        Broker broker = new Broker(directory);
        Worker worker = new Worker(directory, broker);
        KafkaProducer<String, String> producer = broker.producer(Map.of());
        OnceFs westFs = west.client();
        OnceFs fs = east.client();
        PodLogs logs = new PodLogs(fs, LOGS, AGE)) {
      restartWith(west, classes, logSize("4 KiB"));
      String endpoint = "http://127.0.0.1:" + west.addGateway(0);
      westFs.mkdirs("/cold");
      westFs.mkdirs("/archive");
      restartWith(east, classes, logSize("64 KiB") + useBuckets(east, endpoint));
      startPipeline(east, west, endpoint, fs);
      startSink(east, broker, worker);

      List<Future<?>> ticking =
          List.of(
              every(PodLogs.tickLength(), logs::tick),
              every(PodLogs.tickLength(), () -> produce(producer)));
      SizeHistory history = new SizeHistory(WARM_UP_SAMPLES);
      long start = System.nanoTime();
      for (int i = 1; i <= WARM_UP_SAMPLES + SAMPLES; i++) {
        SizeSample sample = watchStorage(east, west, start + LENGTH.toNanos() * i / SAMPLES);
        for (Future<?> each : ticking) {
          if (each.isDone()) {
            each.get();
          }
        }
        logs.assertNoFailure();
        injectFault(i, east);
        addTrees(sample, fs, westFs);
        addProcesses(sample, east, west, worker);
        history.add(sample.sizes());
        Files.write(Checkout.root().resolve("ops/target/ageing.tsv"), history.table());
      }
      load.shutdown();
      assertTrue(load.awaitTermination(5, TimeUnit.MINUTES));
      logs.finish();
      producer.flush();

      System.out.println("The means of the three thirds:\n" + String.join("\n", history.all()));
      System.out.println("Excused as noise: " + history.excused().size() + " " + history.excused());
      assertAll(
          this::assertProcessesRun,
          () -> assertEquals(List.of(), history.growing(), "these sizes still grow"),
          () -> assertFormulaHolds(history, east),
          () -> assertEverythingWasUsed(history),
          () -> assertConsumedOnce(logs),
          () -> assertSunkOnce(fs),
          () -> awaitHealth(east),
          () -> awaitHealth(west));
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private Future<?> every(Duration period, Step step) {
    Runnable unchecked =
        () -> {
          try {
            step.run();
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        };
    return load.scheduleAtFixedRate(unchecked, 0, period.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Caches and logs get small limits, because their defaults would take hours to fill. */
  private static void restartWith(LiveCluster cluster, Path classes, String settings)
      throws Exception {
    Files.writeString(
        cluster.directory().resolve("oncefs.conf"),
        """
        oncefs.chunkserver.memory = 64 MiB
        oncefs.chunkserver.tier-cache = 6 MiB
        oncefs.master.tables-rows = 8 MiB
        oncefs.master.tables-write-buffer = 1 MiB
        oncefs.master.snapshot-entries = 500
        oncefs.master.snapshot-keeps-entries = 1000
        oncefs.master.trash = %d ms
        """
                .formatted(PERIOD.toMillis())
            + settings,
        StandardOpenOption.APPEND);
    cluster.setVariable("ONCEFS_CLASSPATH", classes.toString());
    cluster.killAll();
    cluster.restartKilled();
  }

  /** Release 0.4.0 lacks this setting. */
  private static String logSize(String size) {
    return RELEASE.isEmpty() ? "oncefs.log.file-size = " + size + "\n" : "";
  }

  /** Writes the credentials and the key, and returns the settings of the archive. */
  private static String useBuckets(LiveCluster cluster, String endpoint) throws Exception {
    String key = "aws_access_key_id = any\naws_secret_access_key = any\n";
    for (String each : List.of("tier-credentials", "archive-credentials")) {
      Path file =
          Files.writeString(
              cluster.directory().resolve(each), "[cold]\n" + key + "[archive]\n" + key);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
    cluster.oncefs("metadata", "archive-key");
    return "oncefs.master { archive = \"s3://archive/east\", archive-endpoint = \"%s\" }\n"
        .formatted(endpoint);
  }

  private void startPipeline(LiveCluster east, LiveCluster west, String endpoint, OnceFs fs)
      throws Exception {
    String age = AGE.toSeconds() + "s";
    String period = PERIOD.toSeconds() + "s";
    boolean canDelete = east.oncefs("retention", "set", "--help").contains("--delete-emptied");
    for (String each : TREES) {
      fs.mkdirs(each);
      List<String> command = new ArrayList<>(List.of("retention", "set", each, "--max-age", age));
      if (canDelete) {
        command.add("--delete-emptied");
      }
      east.oncefs(command.toArray(String[]::new));
    }
    east.oncefs("lock", "set", "/logs/locked", "--min-age", age);
    east.oncefs("tier", "set", "cold", "s3://cold", "--endpoint", endpoint, "--min-size", "1");
    east.oncefs("policy", "set", "/logs/cold", "--tier", "cold", "--after", period);
    east.oncefs("feed", "enable", "/logs/mirrored", "--max-age", AGE.toSeconds() / 3 + "s");
    start(
        "mirror",
        west.command("mirror", "run", "--from", east.masters(), "/logs/mirrored", "/mirror"));
    for (String each : CONSUMED) {
      start("consumer-" + each, east.command("consume", each, "/logs/" + each));
    }
  }

  private void start(String name, ProcessBuilder command) throws IOException {
    processes.put(
        name,
        command
            .redirectOutput(directory.resolve(name + ".out").toFile())
            .redirectError(directory.resolve(name + ".err").toFile())
            .start());
  }

  private static void startSink(LiveCluster cluster, Broker broker, Worker worker)
      throws Exception {
    broker.createTopic("orders", 1);
    worker.run(
        Map.of(
            "name", "orders",
            "connector.class", "io.oncefs.kafka.OnceFsSinkConnector",
            "topics", "orders",
            "oncefs.masters", cluster.masters(),
            "directory", "/kafka",
            "format", "raw",
            "roll.ms", "" + AGE.toMillis() / 20));
  }

  private void produce(KafkaProducer<String, String> producer) {
    for (int i = 0; i < 10; i++) {
      var _ = producer.send(new ProducerRecord<>("orders", "" + orders.getAndIncrement()));
    }
  }

  /** The faults come during the warm-up, because a restart would hide the growth of a heap. */
  private static void injectFault(int sample, LiveCluster cluster) throws Exception {
    if (sample == SAMPLES / 10) {
      cluster.kill(cluster.leader());
      cluster.kill(cluster.chunkservers().get(0));
      cluster.restartKilled();
    } else if (sample == SAMPLES / 6) {
      String lost = cluster.chunkservers().get(1);
      String store =
          cluster
              .oncefs("server", "ls", "--output=plain")
              .lines()
              .filter(each -> each.contains(lost.replace("chunkserver-", ":") + "\t"))
              .findAny()
              .orElseThrow()
              .split("\t", 2)[0];
      cluster.replaceDisk(lost);
      await()
          .atMost(Duration.ofMinutes(3))
          .pollInterval(Duration.ofSeconds(3))
          .ignoreExceptions()
          .untilAsserted(() -> cluster.oncefs("server", "forget", "--yes", store));
    }
  }

  /** Returns the mean sizes of the directories and tables, which vary from second to second. */
  private static SizeSample watchStorage(LiveCluster east, LiveCluster west, long endNanos)
      throws Exception {
    List<SizeSample> samples = new ArrayList<>();
    do {
      SizeSample sample = new SizeSample();
      sample.addStorage("east", east);
      sample.addStorage("west", west);
      samples.add(sample);
      TimeUnit.NANOSECONDS.sleep(Math.min(STORAGE_PAUSE.toNanos(), endNanos - System.nanoTime()));
    } while (endNanos - System.nanoTime() > 0);
    SizeSample mean = new SizeSample();
    mean.addMean(samples);
    return mean;
  }

  private static void addTrees(SizeSample sample, OnceFs eastFs, OnceFs westFs) throws IOException {
    for (String each : TREES) {
      sample.addTree("east " + each, eastFs, each);
    }
    for (String each : List.of("/mirror", "/cold", "/archive")) {
      sample.addTree("west " + each, westFs, each);
    }
  }

  private void addProcesses(SizeSample sample, LiveCluster east, LiveCluster west, Worker worker)
      throws Exception {
    sample.addProcesses("east", east);
    sample.addProcesses("west", west);
    sample.addProcess("sink", worker.pid());
    sample.addProcess("writer", ProcessHandle.current().pid());
    for (Map.Entry<String, Process> each : processes.entrySet()) {
      if (each.getValue().isAlive()) {
        sample.addProcess(each.getKey(), each.getValue().pid());
      }
    }
  }

  private void assertProcessesRun() throws IOException {
    for (Map.Entry<String, Process> each : processes.entrySet()) {
      assertTrue(
          each.getValue().isAlive(),
          each.getKey() + ": " + Processes.end(directory.resolve(each.getKey() + ".err")));
    }
  }

  /** Checks the formula of ops/docs/disks.md. The logs that move to the tier are left out. */
  private static void assertFormulaHolds(SizeHistory history, LiveCluster cluster)
      throws IOException {
    double logs = 0.99 * LOGS;
    double appendsPerSecond = logs / PodLogs.PAUSE.toSeconds();
    double expected =
        3
            * 1.25
            * (AGE.toSeconds() * appendsPerSecond * (PodLogs.RECORD_BYTES + 100) + 1_600 * logs);
    double measured = 0;
    for (String server : cluster.chunkservers()) {
      for (String each : List.of("db", "bulk")) {
        measured += history.mean(new Size("east " + server + "/" + each + " bytes", Unit.BYTES), 2);
      }
    }
    System.out.printf(
        "The formula gives %.0f bytes, and the disks have %.0f%n", expected, measured);
    assertEquals(expected, measured, expected / 5, "the bytes on the chunkservers");
  }

  /** A part of the pipeline that never worked would be level too. */
  private static void assertEverythingWasUsed(SizeHistory history) {
    for (String each : List.of("east /kafka", "west /mirror", "west /cold", "west /archive")) {
      assertTrue(history.mean(new Size(each + " bytes", Unit.BYTES), 2) > 0, each);
    }
  }

  private void assertConsumedOnce(PodLogs logs) throws IOException {
    for (String each : CONSUMED) {
      Path output = directory.resolve("consumer-" + each + ".out");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertEquals(
                  logs.acknowledged(each) * PodLogs.RECORD_BYTES, Files.size(output), each));
      Map<String, Integer> counts = new HashMap<>();
      for (String line : Files.readAllLines(output)) {
        String[] fields = line.split(" ", 3);
        assertEquals(
            counts.merge(fields[0], 1, Integer::sum) - 1, Integer.parseInt(fields[1]), line);
      }
    }
  }

  /** Each file that has not expired must begin at the offset in its name, and have no gap. */
  private void assertSunkOnce(OnceFs fs) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .untilAsserted(() -> {
          long next = -1;
          for (FileInfo each : fs.list("/kafka/orders/0")) {
            if (each.firstOffset() > 0) {
              continue;
            }
            long first = Long.parseLong(each.path().replaceAll(".*/|\\..*", ""));
            assertTrue(next == -1 || next == first, each.path());
            next = first;
            for (String line : Contents.text(fs, each.path()).lines().toList()) {
              assertEquals(next++, Long.parseLong(line));
            }
          }
          assertEquals(orders.get(), next);
        });
  }

  private static void awaitHealth(LiveCluster cluster) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(3))
        .untilAsserted(() -> assertDoesNotThrow(() -> cluster.oncefs("cluster", "health")));
  }
}
