package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.SdkClients.errorOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counter;
import io.oncefs.client.FileInfo;
import io.oncefs.ops.cluster.DeploymentTls;
import io.oncefs.ops.gateway.store.BucketRules;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.store.LifecyclePass;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.Xml;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.security.SecureCluster;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tag;

/**
 * Lifecycle rules on a secure cluster with two gateways, in virtual time that starts in the future.
 */
@org.junit.jupiter.api.Tag("long")
class LifecycleTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static final Duration DAY = Duration.ofDays(1);

  /**
   * Ann owns each bucket, and Ben the last three of these. She may delete only in the first of his.
   */
  private static final List<String> DIRECTORIES =
      List.of("", "a/", "a/b/", "ben-team/", "ben-public/", "ben-private/");

  private static final Tag TEMPORARY = Tag.builder().key("keep").value("no").build();

  private static S3Client ann;
  private static S3Client ben;
  private static ClusterClients one;
  private static ClusterClients other;

  private final Counter expired = new Counter();
  private final Map<String, Stored> model = new TreeMap<>();
  private final Random random = new Random(1);
  private Instant now = Instant.now().truncatedTo(ChronoUnit.DAYS).plus(DAY.multipliedBy(2));
  private String bucket;

  private record Stored(int size, Instant modified, boolean temporary) {}

  /** A rule. It has a date if it has no days. */
  private record Rule(
      boolean enabled,
      String prefix,
      boolean temporaryOnly,
      long largerThan,
      long smallerThan,
      int days,
      Instant date) {
    boolean expires(String key, Stored object, Instant time) {
      Instant due =
          days == 0
              ? date
              : object.modified.truncatedTo(ChronoUnit.DAYS).plus(DAY.multipliedBy(days + 1L));
      return enabled
          && key.startsWith(prefix)
          && (object.temporary || !temporaryOnly)
          && object.size > largerThan
          && object.size < smallerThan
          && !time.isBefore(due);
    }

    LifecycleRule toSdk() {
      return LifecycleRule.builder()
          .status(enabled ? "Enabled" : "Disabled")
          .filter(filter ->
              filter.and(all ->
                  all.prefix(prefix)
                      .tags(temporaryOnly ? List.of(TEMPORARY) : null)
                      .objectSizeGreaterThan(largerThan)
                      .objectSizeLessThan(smallerThan)))
          .expiration(after -> after.days(days == 0 ? null : days).date(days == 0 ? date : null))
          .build();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    AccessKeys keys = new AccessKeys(CLUSTER.admin);
    Gateway gateway = SdkClients.startGateway(CLUSTER);
    ann = SdkClients.secure(CLUSTER, gateway, keys.create("ann", List.of("dev")));
    ben = SdkClients.secure(CLUSTER, gateway, keys.create("ben", List.of("dev")));
    one = connect();
    other = connect();
  }

  private static ClusterClients connect() {
    Path identity = DeploymentTls.directory(CLUSTER.home).resolve("gateway");
    return CLUSTER.keep(
        new ClusterClients(
            CLUSTER.servers.masters(),
            "",
            identity,
            true,
            true,
            new RealHost(new HaltOnFault()).clock()));
  }

  private void createBucket(String name, String owner) throws IOException {
    bucket = name;
    CLUSTER.give("/" + name, owner, SecureCluster.mode("755"));
    for (String each : List.of("team 770", "public 755", "private 700")) {
      String[] words = each.split(" ", 2);
      CLUSTER.give(path("ben-" + words[0]), "ben", SecureCluster.mode(words[1]));
      CLUSTER.admin.chown(path("ben-" + words[0]), "", "dev");
    }
  }

  @AfterEach
  void deleteBucketAndItsRules() throws IOException {
    CLUSTER.admin.delete("/" + bucket, true);
    assertEquals(List.of(), one.rules().sweep());
    assertEquals(List.of(), CLUSTER.admin.list(AccessKeys.rulesDirectory(true)));
  }

  private String path(String key) {
    return "/" + bucket + "/" + key;
  }

  private static S3Client writerOf(String key) {
    return key.startsWith("ben-") ? ben : ann;
  }

  private void put(String key, int size, boolean temporary) throws IOException {
    // The model's times are in the future, so each object counts as a log that is being written.
    String ifMatch = CLUSTER.admin.exists(path(key)) ? "*" : null;
    writerOf(key)
        .putObject(
            it ->
                it.bucket(bucket)
                    .key(key)
                    .ifMatch(ifMatch)
                    .tagging(temporary ? "keep=no&a=b" : "keep=yes"),
            RequestBody.fromBytes(new byte[size]));
    modified(key, size, temporary);
  }

  private void append(String key) throws IOException {
    Stored old = model.get(key);
    writerOf(key)
        .putObject(
            it -> it.bucket(bucket).key(key).writeOffsetBytes((long) old.size),
            RequestBody.fromString("+"));
    modified(key, old.size + 1, old.temporary);
  }

  private void modified(String key, int size, boolean temporary) throws IOException {
    CLUSTER.admin.setModifiedTime(path(key), now.toEpochMilli());
    model.put(key, new Stored(size, now, temporary));
  }

  private void setRules(S3Client s3, List<LifecycleRule> rules) {
    s3.putBucketLifecycleConfiguration(
        it -> it.bucket(bucket).lifecycleConfiguration(all -> all.rules(rules)));
  }

  private static List<LifecycleRule> expireAllAfterADay() {
    return List.of(
        LifecycleRule.builder()
            .status("Enabled")
            .filter(any -> {})
            .expiration(after -> after.days(1))
            .build());
  }

  private void scan(ClusterClients clients) throws IOException {
    new LifecycleScan(clients, "/", expired).run(now.toEpochMilli());
  }

  private Map<String, Long> sizes(String directory) throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    for (FileInfo each : CLUSTER.admin.list(directory)) {
      sizes.putAll(
          each.directory()
              ? sizes(each.path())
              : Map.of(each.path().substring(path("").length()), each.length()));
    }
    return sizes;
  }

  private Set<String> keys() throws IOException {
    return sizes("/" + bucket).keySet();
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private Rule randomRule() {
    return new Rule(
        random.nextInt(5) > 0,
        pick(List.of("", "", "a", "a/b/", "a/0", "ben-")),
        random.nextInt(3) == 0,
        pick(List.of(0L, 0L, 2L)),
        pick(List.of(100L, 100L, 4L)),
        random.nextInt(3),
        now.truncatedTo(ChronoUnit.DAYS).plus(DAY.multipliedBy(2)));
  }

  @Test
  void exactlyTheObjectsThatAreDueExpireUnlessTheyChangeOrTheUserMayNotDeleteThem()
      throws Exception {
    createBucket("model", "ann");
    Set<String> outcomes = new TreeSet<>();
    List<Rule> rules = List.of();
    long deletions = 0;
    for (int round = 0; round < 36; round++) {
      if (round % 4 == 0) {
        rules = List.of(randomRule(), randomRule());
        setRules(ann, rules.stream().map(Rule::toSdk).toList());
      }
      for (int write = 0; write < 4; write++) {
        String key = pick(DIRECTORIES) + random.nextInt(3);
        if (model.containsKey(key) && random.nextBoolean()) {
          append(key);
        } else {
          put(key, 1 + random.nextInt(4), random.nextBoolean());
        }
      }
      // Half of the scans are at midnight, when objects become due, or just before it.
      Instant midnight = now.plus(DAY).truncatedTo(ChronoUnit.DAYS);
      now = pick(List.of(midnight, midnight.minusMillis(1), now.plus(DAY), now.plusSeconds(3_600)));
      Set<String> due = new TreeSet<>();
      for (Rule rule : rules) {
        model.forEach((key, object) -> {
          if (rule.expires(key, object, now)) {
            due.add(key);
          }
        });
      }
      if (due.removeIf(key -> key.startsWith("ben-p"))) {
        outcomes.add("denied");
      }

      if (round % 2 == 0) {
        scanOnBothGatewaysAtOnce();
      } else {
        changeObjectsAfterTheyWereJudged(due, outcomes);
      }

      due.forEach(key -> outcomes.add(key.startsWith("ben-") ? "expired by group" : "expired"));
      model.keySet().removeAll(due);
      deletions += due.size();
      Map<String, Long> expected = new TreeMap<>();
      model.forEach((key, object) -> expected.put(key, (long) object.size));
      assertEquals(
          expected, sizes("/" + bucket), "round " + round + " at " + now + " with " + rules);
      assertEquals(deletions, expired.getCount());
    }
    assertEquals(Set.of("expired", "expired by group", "denied", "appended", "replaced"), outcomes);
  }

  private void scanOnBothGatewaysAtOnce() throws Exception {
    FutureTask<Object> second =
        new FutureTask<>(() -> {
          scan(other);
          return null;
        });
    new Thread(second).start();
    scan(one);
    second.get();
  }

  /** Runs a pass during which some due objects change, and removes those from the set. */
  private void changeObjectsAfterTheyWereJudged(Set<String> due, Set<String> outcomes)
      throws IOException {
    pass(key -> {
      int choice = random.nextInt(3);
      if (choice == 0 && due.remove(key)) {
        append(key);
        outcomes.add("appended");
      } else if (choice == 1 && due.remove(key)) {
        put(key, model.get(key).size, true);
        outcomes.add("replaced");
      }
      return true;
    });
  }

  private void pass(LifecyclePass.Confirmation confirmation) throws IOException {
    Caller caller = one.acquire("ann", Set.of("dev"));
    try {
      ObjectPath object = ObjectPath.ofBucket("/", bucket);
      Xml rules = one.rules().get(caller, object, BucketRules.Kind.LIFECYCLE).orElseThrow().xml();
      new LifecyclePass(
              caller,
              io.oncefs.ops.gateway.store.LifecycleRule.parse(rules),
              now.toEpochMilli(),
              confirmation,
              expired)
          .run(object);
    } finally {
      one.release(caller);
    }
  }

  @Test
  void rulesOutlastTheirGatewayAndTheirKeyButGainNoRights() throws Exception {
    createBucket("keyed", "cyd");
    put("ben-team/old", 1, false);
    CLUSTER.admin.create(path("old"));
    AccessKeys keys = new AccessKeys(CLUSTER.admin);
    AccessKey first = keys.create("cyd", List.of());
    List<CORSRule> cors =
        List.of(CORSRule.builder().allowedOrigins("*").allowedMethods("GET").build());
    try (Gateway brief = SdkClients.startGateway(CLUSTER)) {
      S3Client s3 = SdkClients.secure(CLUSTER, brief, first);
      setRules(s3, expireAllAfterADay());
      s3.putBucketCors(it -> it.bucket(bucket).corsConfiguration(all -> all.corsRules(cors)));
    }
    assertEquals(
        expireAllAfterADay(),
        ben.getBucketLifecycleConfiguration(it -> it.bucket(bucket)).rules().stream()
            .map(each -> each.toBuilder().id(null).build())
            .toList());
    assertEquals(cors, ben.getBucketCors(it -> it.bucket(bucket)).corsRules());
    CLUSTER.admin.chmod("/" + bucket, SecureCluster.mode("700"));
    assertEquals(1, one.rules().corsRules(ObjectPath.ofBucket("/", bucket)).size());

    now = now.plus(DAY.multipliedBy(3));
    keys.revoke(first.id());
    keys.create("cyd", List.of("dev"));
    scan(one);
    assertEquals(Set.of("ben-team/old", "old"), keys());
    keys.create("cyd", List.of());
    scan(one);
    assertEquals(Set.of("ben-team/old"), keys());
    CLUSTER.admin.undelete(path("old"));
  }

  @Test
  void nothingExpiresWithoutRulesOrOutsideABucketOrBecauseOfAnOldTimestamp() throws IOException {
    createBucket("spared", "ann");
    put("key", 1, false);
    CLUSTER.admin.setModifiedTime(path("key"), 0);
    setRules(ann, expireAllAfterADay());
    now = Instant.ofEpochMilli(CLUSTER.admin.stat(path("key")).createdMillis()).plus(DAY);
    scan(one);

    now = now.plus(DAY);
    pass(key -> false);
    CLUSTER.admin.mkdirs("/archive");
    CLUSTER.admin.rename("/spared", "/archive/spared");
    scan(one);
    CLUSTER.admin.rename("/archive/spared", "/spared");
    ann.deleteBucketLifecycle(it -> it.bucket(bucket));
    assertEquals(
        "NoSuchLifecycleConfiguration",
        errorOf(() -> ann.getBucketLifecycleConfiguration(it -> it.bucket(bucket))));
    scan(one);
    assertEquals(Set.of("key"), keys());

    setRules(ann, expireAllAfterADay());
    scan(one);
    assertEquals(Set.of(), keys());
  }

  @Test
  void aRuleAbortsTheOldUploadsOfItsUserThatHaveItsPrefix() throws IOException {
    createBucket("uploads", "ann");
    ann.createMultipartUpload(it -> it.bucket(bucket).key("ben-team/a"));
    ann.createMultipartUpload(it -> it.bucket(bucket).key("other"));
    ben.createMultipartUpload(it -> it.bucket(bucket).key("ben-team/b"));
    setRules(
        ann,
        List.of(
            LifecycleRule.builder()
                .status("Enabled")
                .filter(only -> only.prefix("ben-"))
                .abortIncompleteMultipartUpload(after -> after.daysAfterInitiation(2))
                .build()));
    Instant initiated =
        ann.listMultipartUploads(it -> it.bucket(bucket)).uploads().get(0).initiated();

    now = initiated.truncatedTo(ChronoUnit.DAYS).plus(DAY.multipliedBy(3)).minusMillis(1);
    scan(one);
    assertEquals(List.of("ben-team/a", "other"), uploadsOf(ann));
    now = now.plusMillis(1);
    scan(one);
    assertEquals(List.of("other"), uploadsOf(ann));
    assertEquals(List.of("ben-team/b"), uploadsOf(ben));
  }

  private List<String> uploadsOf(S3Client s3) {
    return s3.listMultipartUploads(it -> it.bucket(bucket)).uploads().stream()
        .map(MultipartUpload::key)
        .toList();
  }

  @Test
  void anEntryThatFailsDoesNotEndThePass() throws IOException {
    createBucket("failing", "ann");
    put("a/bad", 1, false);
    put("a/good", 1, false);
    put("b", 1, false);
    setRules(ann, expireAllAfterADay());
    now = now.plus(DAY.multipliedBy(3));
    pass(key -> {
      if (key.equals("a/bad")) {
        throw new IOException("injected");
      }
      return true;
    });
    assertEquals(Set.of("a/bad"), keys());
  }

  @Test
  void responsesSayWhenTheModelExpiresAnObject() throws IOException {
    createBucket("announced", "ann");
    int announced = 0;
    for (int round = 0; round < 8; round++) {
      List<Rule> rules = List.of(randomRule(), randomRule(), randomRule());
      setRules(ann, rules.stream().map(Rule::toSdk).toList());
      for (String key : List.of("0", "a/0", "a/b/0")) {
        put(key, 1 + random.nextInt(5), random.nextBoolean());
        Optional<Instant> due =
            Stream.iterate(now.minus(DAY.multipliedBy(30)), day -> day.plus(DAY))
                .limit(100)
                .filter(
                    day -> rules.stream().anyMatch(each -> each.expires(key, model.get(key), day)))
                .findFirst();
        String header = ann.headObject(it -> it.bucket(bucket).key(key)).expiration();
        assertEquals(
            due,
            Optional.ofNullable(header)
                .map(each ->
                    Instant.from(
                        DateTimeFormatter.RFC_1123_DATE_TIME.parse(each.split("\"", -1)[1]))));
        announced += header == null ? 0 : 1;
      }
    }
    assertTrue(announced > 3);
  }

  @Test
  void everyWriteNamesItsRuleAndTerraformsHeaderIsKept() throws IOException {
    createBucket("named", "ann");
    LifecycleRule rule =
        expireAllAfterADay().get(0).toBuilder()
            .id("a \"b\"")
            .abortIncompleteMultipartUpload(after -> after.daysAfterInitiation(2))
            .build();
    ann.putBucketLifecycleConfiguration(it ->
        it.bucket(bucket)
            .transitionDefaultMinimumObjectSize("varies_by_storage_class")
            .lifecycleConfiguration(all -> all.rules(rule)));
    assertEquals(
        "varies_by_storage_class",
        ann.getBucketLifecycleConfiguration(it -> it.bucket(bucket))
            .transitionDefaultMinimumObjectSizeAsString());
    var upload = ann.createMultipartUpload(it -> it.bucket(bucket).key("parts"));
    assertEquals(
        upload.abortDate(),
        ann.listParts(it -> it.bucket(bucket).key("parts").uploadId(upload.uploadId()))
            .abortDate());
    assertEquals("a%20%22b%22", upload.abortRuleId());
    String etag =
        ann.uploadPart(
                it -> it.bucket(bucket).key("parts").uploadId(upload.uploadId()).partNumber(1),
                RequestBody.fromString("x"))
            .eTag();
    for (String header :
        Arrays.asList(
            ann.putObject(it -> it.bucket(bucket).key("put"), RequestBody.fromString("x"))
                .expiration(),
            ann.copyObject(it ->
                    it.sourceBucket(bucket)
                        .sourceKey("put")
                        .destinationBucket(bucket)
                        .destinationKey("copy"))
                .expiration(),
            ann.completeMultipartUpload(it ->
                    it.bucket(bucket)
                        .key("parts")
                        .uploadId(upload.uploadId())
                        .multipartUpload(all ->
                            all.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())))
                .expiration())) {
      assertTrue(
          String.valueOf(header).endsWith("00:00:00 GMT\", rule-id=\"a%20%22b%22\""), header);
    }
    setRules(ann, expireAllAfterADay());
    assertFalse(
        ann.getBucketLifecycleConfiguration(it -> it.bucket(bucket)).rules().get(0).id().isEmpty());
  }

  @Test
  void aRuleForADistantDateExpiresNothingAndStopsNoOtherRule() throws IOException {
    createBucket("distant", "ann");
    put("due", 1, false);
    put("kept", 1, false);
    setRules(
        ann,
        List.of(
            LifecycleRule.builder()
                .status("Enabled")
                .filter(any -> {})
                .expiration(at -> at.date(Instant.parse("+999999999-01-01T00:00:00Z")))
                .build(),
            expireAllAfterADay().get(0).toBuilder().filter(only -> only.prefix("due")).build()));
    assertNull(ann.headObject(it -> it.bucket(bucket).key("kept")).expiration());
    now = now.plus(DAY.multipliedBy(3));
    scan(one);
    assertEquals(Set.of("kept"), keys());
  }

  @Test
  void cursorsOfConsumersSurviveExpiryAndARefusedDeletionOfTheBucket() throws IOException {
    createBucket("consumed", "ann");
    put("in/a", 1, false);
    Set<String> cursors = Set.of("in/.consumers/job", "in/.a.consumers/job");

    for (String each : cursors) {
      CLUSTER.give(path(each.replace("/job", "")), "ann", SecureCluster.mode("755"));
      CLUSTER.admin.create(path(each));
    }
    setRules(ann, expireAllAfterADay());
    now = now.plus(DAY.multipliedBy(3));

    scan(one);

    assertEquals(cursors, keys());
    assertEquals(
        403,
        assertThrows(S3Exception.class, () -> ann.deleteBucket(it -> it.bucket(bucket)))
            .statusCode());
    assertEquals(cursors, keys());
  }

  @Test
  void aRuleSkipsLockedObjectsAndExpiresTheOthers() throws IOException {
    createBucket("locked", "ann");
    put("a/kept", 1, false);
    put("a/without-bytes", 0, false);
    put("b", 1, false);
    CLUSTER.admin.locks().set(path("a"), DAY);
    setRules(ann, expireAllAfterADay());
    now = now.plus(DAY.multipliedBy(365));
    scan(one);
    CLUSTER.admin.locks().lift(path("a"));
    assertEquals(Set.of("a/kept"), keys());
  }
}
