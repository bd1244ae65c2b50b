package io.oncefs.interop.kafka;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FileSettings;
import io.oncefs.client.NotFound;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged connector in real workers, against a real broker. */
@Tag("long")
class ConnectWorkerTest {
  private static final int PARTITIONS = 8;
  private static final int RECORDS_PER_STAGE = 20_000;
  private static final int RECORDS_PER_TRANSACTION = 500;

  @TempDir private static Path directory;
  private static Broker broker;

  /** A worker that no test kills. */
  private static Worker survivor;

  private final Map<String, String> settings = Deployment.settings();
  private int produced;

  @BeforeAll
  static void start() throws Exception {
    broker = new Broker(directory);
    survivor = new Worker(directory, broker);
  }

  @AfterAll
  static void stop() {
    survivor.close();
    broker.close();
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(250));
  }

  @Test
  void theFilesEqualTheTopicAfterEveryKindOfFailure() throws Exception {
    String name = settings.get("name");
    settings.putAll(Map.of("roll.bytes", "30000", "roll.ms", "8000", "retry.backoff.ms", "500"));
    broker.createTopic("orders", PARTITIONS);
    try (Worker killed = new Worker(directory, broker);
        Worker zombie = new Worker(directory, broker);
        KafkaProducer<String, String> producer =
            broker.producer(Map.of("transactional.id", "orders"))) {
      producer.initTransactions();
      killed.run(settings);
      zombie.run(settings);
      awaitTasks(4);
      produceAround(producer, killed::close);
      survivor.run(settings);
      awaitTasks(4);

      produceAround(producer, () -> zombie.signal("STOP"));
      awaitStored(survivor);
      produceAround(producer, () -> zombie.signal("CONT"));
      awaitTasks(4);

      String leader = Deployment.CLUSTER.leader();
      produceAround(producer, () -> Deployment.CLUSTER.kill(leader));
      awaitStored(survivor);
      assertEquals(List.of(), zombie.failures(name));

      survivor.delete(name);
      produceAround(producer, zombie::close);
      awaitTasks(0);
      broker.admin().deleteConsumerGroups(List.of(group())).all().get();
      survivor.run(settings);
      awaitStored(survivor);
      survivor.delete(name);
    } finally {
      Deployment.CLUSTER.restartKilled();
    }

    int total = 0;
    for (int partition = 0; partition < PARTITIONS; partition++) {
      List<String> topic = broker.values("orders", partition);
      List<String> files = Deployment.lines(directoryOf("orders", partition));
      assertEquals(topic.size(), files.size(), "records of partition " + partition);
      assertEquals(topic, files);
      List<FileInfo> chain = Deployment.ADMIN.list(directoryOf("orders", partition));
      assertTrue(chain.size() > 4, chain.toString());
      assertTrue(chain.subList(0, chain.size() - 1).stream().allMatch(FileInfo::finished));
      total += files.size();
    }
    assertEquals(100_000, total);
  }

  private interface Fault {
    void inject() throws Exception;
  }

  /** Produces one stage, with a fault in its middle. Transactions leave gaps in the offsets. */
  private void produceAround(KafkaProducer<String, String> producer, Fault fault) throws Exception {
    for (int sent = 0; sent < RECORDS_PER_STAGE; sent += RECORDS_PER_TRANSACTION) {
      producer.beginTransaction();
      for (int i = 0; i < RECORDS_PER_TRANSACTION; i++, produced++) {
        var _ =
            producer.send(
                new ProducerRecord<>("orders", produced % PARTITIONS, "", "order " + produced));
      }
      producer.commitTransaction();
      if (sent == RECORDS_PER_STAGE / 2) {
        fault.inject();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", 0, "", "aborted")).get();
        producer.abortTransaction();
      }
    }
  }

  private String group() {
    return "connect-" + settings.get("name");
  }

  private String directoryOf(String topic, int partition) {
    return settings.get("directory") + "/" + topic + "/" + partition;
  }

  /** Waits until so many tasks are in the consumer group, and all of them have partitions. */
  private void awaitTasks(int count) {
    patiently()
        .ignoreExceptions()
        .until(() -> {
          var members =
              broker
                  .admin()
                  .describeConsumerGroups(List.of(group()))
                  .all()
                  .get()
                  .get(group())
                  .members();
          return members.size() == count
              && members.stream().noneMatch(each -> each.assignment().topicPartitions().isEmpty());
        });
  }

  /** Waits until the files are as long as the records that were produced. */
  private void awaitStored(Worker worker) {
    long bytes = IntStream.range(0, produced).mapToLong(i -> ("order " + i + "\n").length()).sum();
    patiently()
        .failFast(() -> assertEquals(List.of(), worker.failures(settings.get("name"))))
        .ignoreExceptionsInstanceOf(NotFound.class)
        .until(() -> storedBytes() >= bytes);
  }

  private long storedBytes() throws IOException {
    long bytes = 0;
    for (int partition = 0; partition < PARTITIONS; partition++) {
      for (FileInfo each : Deployment.ADMIN.list(directoryOf("orders", partition))) {
        bytes += each.length();
      }
    }
    return bytes;
  }

  private void useTopic(String topic) throws Exception {
    settings.putAll(Map.of("name", topic, "topics", topic, "tasks.max", "1"));
    broker.createTopic(topic, 1);
  }

  private static void send(String topic, String... values) throws Exception {
    try (KafkaProducer<String, String> producer = broker.producer(Map.of())) {
      for (String each : values) {
        producer.send(new ProducerRecord<>(topic, "key", each)).get();
      }
    }
  }

  @Test
  void jsonLinesPassThroughTransformsAndOversizedRecordsGoToTheDeadLetterQueue() throws Exception {
    useTopic("events");
    settings.remove("format");
    settings.putAll(
        Map.of(
            "value.converter", "org.apache.kafka.connect.json.JsonConverter",
            "value.converter.schemas.enable", "false",
            "transforms", "route",
            "transforms.route.type", "org.apache.kafka.connect.transforms.RegexRouter",
            "transforms.route.regex", ".*",
            "transforms.route.replacement", "renamed",
            "errors.tolerance", "all",
            "errors.deadletterqueue.topic.name", "dead",
            "errors.deadletterqueue.topic.replication.factor", "1"));
    // A small chunk size lowers the limit on a record to what Kafka accepts by default.
    String first = directoryOf("events", 0) + "/00000000000000000000.jsonl";
    Deployment.ADMIN.create(first, new FileSettings(0, 0, 64 << 10));
    Deployment.CLUSTER.oncefs("chown", "-R", "kafka", "/kafka");
    String oversized = "\"" + "x".repeat(70_000) + "\"";
    send("events", "{\n  \"a\": 1\n}", null, oversized, "[2]", null);
    survivor.run(settings);

    TopicPartition partition = new TopicPartition("events", 0);
    patiently()
        .ignoreExceptions()
        .until(() ->
            broker
                    .admin()
                    .listConsumerGroupOffsets(group())
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(partition)
                    .offset()
                == 5);
    assertEquals(List.of("{\"a\":1}", "[2]"), Deployment.lines(directoryOf("events", 0)));
    assertEquals(List.of(oversized), broker.values("dead", 0));
    survivor.delete("events");
  }

  /**
   * The transforms swap two topics. So whichever partition a retrying task gives up, its worker
   * drops the pending records of the other one.
   */
  @Test
  void aCooperativeRebalanceDuringARetryLosesNoRenamedRecord() throws Exception {
    List<String> topics = List.of("left", "right");
    settings.putAll(
        Map.of(
            "name", "swapped",
            "topics", "left,right",
            "retry.backoff.ms", "200",
            "oncefs.client.append.delivery-timeout", "1s",
            "oncefs.client.request-timeout", "1s",
            "consumer.override.partition.assignment.strategy",
                CooperativeStickyAssignor.class.getName(),
            "transforms", "left,right,spare"));
    Map.of("left", "spare", "right", "left", "spare", "right")
        .forEach((from, to) -> {
          String key = "transforms." + from;
          settings.put(key + ".type", "org.apache.kafka.connect.transforms.RegexRouter");
          settings.put(key + ".regex", from);
          settings.put(key + ".replacement", to);
        });
    try (Worker staying = Worker.distributed(directory, broker);
        Worker returning = Worker.distributed(directory, broker);
        KafkaProducer<String, String> producer = broker.producer(Map.of("linger.ms", 60_000))) {
      for (String each : topics) {
        broker.createTopic(each, 1);
      }
      returning.awaitReady();
      staying.run(settings);
      patiently().until(() -> Set.copyOf(staying.ofTasks("swapped", "worker_id")).size() == 2);
      awaitTasks(2);
      returning.signal("STOP");
      awaitTasks(1);
      sendToAll(producer, topics, "0");
      awaitLastLine(topics, "0");

      // No chunk can be opened with more replicas than there are chunkservers.
      setReplicas(topics, 4);
      sendToAll(producer, topics, "1");
      patiently().until(() -> staying.hasLogged("too few chunkservers"));
      returning.signal("CONT");
      awaitTasks(2);
      setReplicas(topics, 2);
      sendToAll(producer, topics, "2");
      awaitLastLine(topics, "2");
      assertEquals(List.of(), staying.failures("swapped"));
    }
    for (String each : topics) {
      assertEquals(List.of("0", "1", "2"), Deployment.lines(directoryOf(each, 0)), each);
    }
  }

  /** Sends in one request, so that a consumer gets the records in one batch. */
  private static void sendToAll(
      KafkaProducer<String, String> producer, List<String> topics, String value) {
    for (String each : topics) {
      var _ = producer.send(new ProducerRecord<>(each, value));
    }
    producer.flush();
  }

  private void awaitLastLine(List<String> topics, String line) {
    for (String each : topics) {
      patiently().until(() -> Deployment.lines(directoryOf(each, 0)).contains(line));
    }
  }

  private void setReplicas(List<String> topics, int replicas) throws IOException {
    for (String each : topics) {
      FileInfo file = Deployment.ADMIN.list(directoryOf(each, 0)).get(0);
      Deployment.ADMIN.setReplication(file.path(), replicas, replicas);
      Deployment.ADMIN.seal(file.id());
    }
  }

  @Test
  void aRecreatedTopicFailsTheTaskEvenIfItIsLonger() throws Exception {
    useTopic("again");
    send("again", "a", "b");
    survivor.run(settings);
    patiently().until(() -> Deployment.lines(directoryOf("again", 0)).size() == 2);
    assertTrue(Deployment.ADMIN.attributes(directoryOf("again", 0)).containsKey("kafka.topic-id"));
    survivor.delete("again");

    broker.admin().deleteTopics(List.of("again")).all().get();
    broker.createTopic("again", 1);
    send("again", "c", "d", "e");
    survivor.run(settings);
    patiently().until(() -> survivor.failures("again").toString().contains("was recreated"));
    assertEquals(List.of("a", "b"), Deployment.lines(directoryOf("again", 0)));
    survivor.delete("again");
  }

  @Test
  void aTaskThatWouldCopyAbortedRecordsDoesNotStart() throws Exception {
    useTopic("uncommitted");
    settings.remove("consumer.override.isolation.level");
    survivor.run(settings);
    patiently()
        .until(() -> survivor.failures("uncommitted").toString().contains("aborted transactions"));
    survivor.delete("uncommitted");
  }

  @Test
  void theWorkerRejectsAnInvalidConfiguration() throws Exception {
    settings.put("oncefs.client.request-timeout", "soon");
    HttpResponse<String> answer = survivor.submit(settings);
    assertEquals(400, answer.statusCode());
    assertTrue(answer.body().contains("soon"), answer.body());
  }
}
