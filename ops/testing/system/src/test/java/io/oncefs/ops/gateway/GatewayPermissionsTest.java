package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.SdkClients.errorOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counter;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.Preconditions;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.stream.ContentType;
import io.oncefs.ops.gateway.stream.Producer;
import io.oncefs.ops.gateway.stream.StreamAppends;
import io.oncefs.ops.gateway.stream.Streams;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.security.ClientDriver;
import io.oncefs.ops.security.SecureCluster;
import io.oncefs.permissions.Operation.Account;
import io.oncefs.permissions.PermissionCheck;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Permissions and quotas of several users, through a gateway of a secure cluster. */
@Tag("long")
class GatewayPermissionsTest {
  @RegisterExtension
  static final SecureCluster CLUSTER = new SecureCluster(1, 2, IdentityProvider.settings());

  private static final Map<Account, S3Client> CLIENTS = new HashMap<>();

  private static Gateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = SdkClients.startGateway(CLUSTER);
    for (Account user : Account.USERS) {
      AccessKey key = new AccessKeys(CLUSTER.admin).create(user.name(), user.groups());
      CLIENTS.put(user, SdkClients.secure(CLUSTER, gateway, key));
    }
  }

  @Test
  void randomOperationsAgreeWithTheManual() throws IOException {
    ClientDriver client = new ClientDriver(CLUSTER);
    PermissionCheck.run("model", new S3Driver(CLIENTS::get, client, CLUSTER.admin), client);
  }

  private static StreamClient streamClient() throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, SdkClients.trust(CLUSTER).getTrustManagers(), null);
    return new StreamClient(
        HttpClient.newBuilder().sslContext(tls).build(), gateway.streamsEndpoint(), null);
  }

  @Test
  void streamRequestsFollowTheModeOfTheirFile() throws Exception {
    String text = "Content-Type: text/plain";
    AccessKey key = new AccessKeys(CLUSTER.admin).create("olga", List.of("team"));
    StreamClient owner = streamClient().as(key.id() + ":" + key.secret());
    List<StreamClient> users =
        List.of(
            owner,
            owner.as(new AccessKeys(CLUSTER.admin).create("gus", List.of("team")).token()),
            owner.as(new AccessKeys(CLUSTER.admin).create("otto", List.of()).token()));
    CLUSTER.give("/modes", "olga", SecureCluster.mode("755"));
    CLUSTER.admin.chown("/modes", "", "team");
    CLUSTER.give("/forks", "olga", SecureCluster.mode("777"));
    Random random = new Random(1);
    for (int file = 0; file < 8; file++) {
      String path = "/modes/" + file;
      int mode = file == 0 ? SecureCluster.mode("666") : random.nextInt(512);
      assertEquals(201, owner.status("PUT", path, "-", text));
      CLUSTER.admin.chmod(path, mode);
      int length = 1;
      for (int i = 0; i < users.size(); i++) {
        StreamClient user = users.get(i);
        int rights = mode >> (6 - 3 * i);
        boolean reads = (rights & 4) != 0;
        boolean writes = (rights & 2) != 0;
        String what = "user " + i + ", mode " + Integer.toOctalString(mode);
        assertEquals(
            reads ? 200 : 403, user.status("GET", path + "?offset=-1&live=long-poll", ""), what);
        assertEquals(reads ? 200 : 403, user.status("HEAD", path, ""), what);
        assertEquals(
            reads ? 201 : 403,
            user.status("PUT", "/forks/" + file + "-" + i, "", "Stream-Forked-From: " + path),
            what);
        // The owner has read the stream's settings while it was allowed to.
        if (i > 0 || reads == writes) {
          assertEquals(reads && writes ? 204 : 403, user.status("POST", path, "x", text), what);
          // All users send the same numbers, and none of them is taken for a duplicate. A producer
          // would take 403 for a fenced epoch.
          assertEquals(
              reads && writes ? 200 : 401,
              user.status(
                  "POST", path, "y", StreamClient.producer("p", 0, 0, text, "Stream-Seq: 1")),
              what);
          length += reads && writes ? 2 : 0;
        }
      }
      assertEquals(403, users.get(1).status("DELETE", path, ""));
      assertEquals(length, CLUSTER.admin.length(path));
    }
    assertEquals(204, users.get(2).status("POST", "/modes/0", "last", text, "Stream-Closed: true"));
    assertTrue(owner.get("/modes/0").body().endsWith("last"));
    CLUSTER.admin.chmod("/", SecureCluster.mode("1777"));
    assertEquals(201, owner.status("PUT", "/new/secret", "", text));
    assertEquals(403, users.get(2).get("/new/secret").statusCode());
    CLUSTER.admin.chmod("/", SecureCluster.mode("755"));
  }

  @Test
  void anObjectThatWasMadePrivateAcceptsNoLaterAppend() throws Exception {
    S3Client s3 = CLIENTS.get(Account.USERS.get(0));
    CLUSTER.admin.create("/revoked/log");
    CLUSTER.admin.chmod("/revoked/log", SecureCluster.mode("666"));
    s3.putObject(
        put -> put.bucket("revoked").key("log").writeOffsetBytes(0L),
        RequestBody.fromBytes(new byte[1]));
    CLUSTER.admin.chmod("/revoked/log", SecureCluster.mode("644"));
    assertPermitted(
        false,
        () ->
            s3.putObject(
                put -> put.bucket("revoked").key("log").writeOffsetBytes(1L),
                RequestBody.fromBytes(new byte[1])));
    assertEquals(1, CLUSTER.admin.length("/revoked/log"));
  }

  @Test
  void aStreamThatWasWithdrawnAcceptsNoLaterAppend() throws Exception {
    StreamClient user =
        streamClient().as(new AccessKeys(CLUSTER.admin).create("wanda", List.of()).token());
    for (String change : List.of("private", "read-only", "hidden", "renamed", "deleted")) {
      String directory = "/withdrawn/" + change;
      String path = directory + "/stream";
      String type = "Content-Type: application/octet-stream";
      CLUSTER.admin.create(path);
      long id = CLUSTER.admin.stat(path).id();
      CLUSTER.admin.chmod(path, SecureCluster.mode("666"));
      assertEquals(204, user.status("POST", path, "a", type), change);
      assertEquals(200, user.status("POST", path, "b", StreamClient.producer("p", 0, 0, type)));
      switch (change) {
        case "private" -> CLUSTER.admin.chmod(path, SecureCluster.mode("600"));
        case "read-only" -> CLUSTER.admin.chmod(path, SecureCluster.mode("644"));
        case "hidden" -> CLUSTER.admin.chmod(directory, SecureCluster.mode("700"));
        case "renamed" -> CLUSTER.admin.rename(path, path + "-old");
        default -> CLUSTER.admin.delete(path, false);
      }
      boolean gone = change.equals("renamed") || change.equals("deleted");
      assertEquals(gone ? 404 : 403, user.status("POST", path, "c", type), change);
      assertEquals(
          gone ? 404 : 401,
          user.status("POST", path, "d", StreamClient.producer("p", 0, 1, type)),
          change);
      if (change.equals("deleted")) {
        CLUSTER.admin.undelete(path);
      }
      assertEquals(2, CLUSTER.admin.stat(id).length(), change);
    }
  }

  @Test
  void aJwtActsAsItsSubjectWithItsGroups() throws Exception {
    String text = "Content-Type: text/plain";
    CLUSTER.give("/jwt", "admin", SecureCluster.mode("770"));
    CLUSTER.admin.chown("/jwt", "", "team");
    StreamClient member =
        streamClient().as(IdentityProvider.token("jo", "team", Duration.ofHours(1)));

    assertEquals(201, member.status("PUT", "/jwt/s", "", text));
    assertEquals(200, member.status("POST", "/jwt/s", "x", StreamClient.producer("p", 0, 0, text)));
    assertEquals("x", member.get("/jwt/s").body());
    assertEquals("jo", CLUSTER.admin.permissions("/jwt/s").owner());
    assertEquals(
        403,
        member
            .as(IdentityProvider.token("kim", "other", Duration.ofHours(1)))
            .get("/jwt/s")
            .statusCode());
    assertEquals(
        401,
        member
            .as(IdentityProvider.token("jo", "team", Duration.ofHours(-1)))
            .get("/jwt/s")
            .statusCode());
  }

  /** A caller that is not secure writes as a gateway did before the move. */
  @Test
  void retriesAcrossTheMoveToTlsAreStoredOnce() throws Exception {
    Caller plaintext = new Caller(CLUSTER.admin, "anonymous", false);
    Host host = new RealHost(new HaltOnFault());
    CLUSTER.admin.create("/moved/stream");
    StreamAppends streams = new StreamAppends(new Streams(host.clock()), host);
    for (int seq = 0; seq < 2; seq++) {
      streams.append(
          plaintext,
          "/moved/stream",
          new StreamAppends.Request(
              ContentType.parse("application/octet-stream"),
              new Producer("p", 3, seq),
              "s" + seq,
              false),
          ("" + seq).getBytes(UTF_8));
    }
    new Appends(host.entropy(), new Counter())
        .append(
            plaintext,
            new ObjectPath("/moved", "object"),
            0,
            "ab".getBytes(UTF_8),
            "request",
            Map.of(),
            Preconditions.NONE);
    CLUSTER.admin.chmod("/moved/stream", SecureCluster.mode("666"));
    CLUSTER.admin.chmod("/moved/object", SecureCluster.mode("666"));

    AccessKey key = new AccessKeys(CLUSTER.admin).create("max", List.of());
    StreamClient max = streamClient().as(key.token());
    String type = "Content-Type: application/octet-stream";
    // Only the file's owner can have an earlier body of the old writer compared.
    assertEquals(
        409, max.status("POST", "/moved/stream", "0", StreamClient.producer("p", 3, 0, type)));
    assertEquals(
        204, max.status("POST", "/moved/stream", "1", StreamClient.producer("p", 3, 1, type)));
    assertEquals(
        403, max.status("POST", "/moved/stream", "-", StreamClient.producer("p", 2, 0, type)));
    assertEquals(409, max.status("POST", "/moved/stream", "-", type, "Stream-Seq: s1"));
    assertEquals(
        200,
        max.status(
            "POST",
            "/moved/stream",
            "2",
            StreamClient.producer("p", 3, 2, type, "Stream-Seq: s2")));
    assertEquals("012", max.get("/moved/stream").body());

    try (OnceFs fs =
        OnceFs.builder(CLUSTER.servers.masters())
            .tls(CLUSTER.adminDirectory())
            .token(key.token())
            .connect()) {
      Appends appends = new Appends(host.entropy(), new Counter());
      Caller secure = new Caller(fs, "max", true);
      ObjectPath object = new ObjectPath("/moved", "object");
      appends.append(
          secure, object, 0, "ab".getBytes(UTF_8), "request", Map.of(), Preconditions.NONE);
      assertThrows(
          S3Error.class,
          () ->
              appends.append(
                  secure,
                  object,
                  0,
                  "ab".getBytes(UTF_8),
                  "another",
                  Map.of(),
                  Preconditions.NONE));
      assertEquals(2, fs.length("/moved/object"));
    }
  }

  @Test
  void anotherGatewayDeletesAnExpiredStreamAsItsWriter() throws Exception {
    AccessKey key = new AccessKeys(CLUSTER.admin).create("tess", List.of("team"));
    CLUSTER.give("/private", "tess", SecureCluster.mode("700"));
    assertEquals(
        201, streamClient().as(key.token()).status("PUT", "/private/s", "", "Stream-TTL: 1000"));
    CLUSTER.admin.setAttribute("/private/s", "stream.ttl", "0".getBytes(UTF_8));

    SdkClients.startGateway(CLUSTER);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !CLUSTER.admin.exists("/private/s"));
  }

  @Test
  void aStreamRequestNeedsValidCredentials() throws Exception {
    AccessKey key = new AccessKeys(CLUSTER.admin).create("vera", List.of());
    StreamClient nobody = streamClient();
    assertEquals(401, nobody.get("/missing").statusCode());
    for (String wrong :
        List.of(
            "nonsense",
            "a.b.c",
            key.id(),
            key.id() + ":",
            key.id() + ":" + key.secret() + "x",
            key.token().substring(0, key.token().length() - 4) + "0000")) {
      assertEquals(401, nobody.as(wrong).get("/missing").statusCode(), wrong);
    }
    StreamClient vera = nobody.as(key.token());
    HttpResponse<String> fromPage =
        vera.send("GET", "/missing", "", "Origin: https://site.example");
    assertEquals(404, fromPage.statusCode());
    assertEquals("*", StreamClient.header(fromPage, "Access-Control-Allow-Origin"));
    new AccessKeys(CLUSTER.admin).revoke(key.id());
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> vera.get("/missing").statusCode() == 401);
  }

  /** A small object is published by one request, and a large one from the staging directory. */
  @ParameterizedTest
  @ValueSource(ints = {1, Limits.SMALL_FILE_BYTES_MAX + 1})
  void aPutBehavesTheSameAtAnySize(int length) throws Exception {
    Account user = Account.USERS.get(0);
    S3Client s3 = CLIENTS.get(user);
    String bucket = "sized" + length;
    byte[] bytes = new byte[length];
    RequestBody body = RequestBody.fromBytes(bytes);
    PutObjectRequest put =
        PutObjectRequest.builder().bucket(bucket).key("d/k").metadata(Map.of("a", "b")).build();
    String etag =
        '"' + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes)) + '"';
    assertEquals("NoSuchBucket", errorOf(() -> s3.putObject(put, body)));
    CLUSTER.give("/" + bucket, user.name(), SecureCluster.mode("755"));
    CLUSTER.admin.chown("/" + bucket, "", user.groups().get(0));

    s3.putObject(put.copy(it -> it.ifNoneMatch("*")), body);
    assertEquals(
        "PreconditionFailed",
        errorOf(() -> s3.putObject(put.copy(it -> it.ifNoneMatch("*")), body)));
    assertEquals(
        "PreconditionFailed",
        errorOf(() -> s3.putObject(put.copy(it -> it.ifMatch("other")), body)));
    assertEquals("InvalidRequest", errorOf(() -> s3.putObject(put.copy(it -> it.key("d")), body)));
    s3.putObject(put.copy(it -> it.ifMatch(etag)), body);

    HeadObjectResponse head = s3.headObject(it -> it.bucket(bucket).key("d/k"));
    assertEquals(etag, head.eTag());
    assertEquals(Map.of("a", "b"), head.metadata());
    assertEquals(
        new FilePermissions(user.name(), user.groups().get(0), SecureCluster.mode("644")),
        CLUSTER.admin.permissions("/" + bucket + "/d/k"));
    assertTrue(
        CLUSTER.admin.list(AccessKeys.UPLOADS + "/" + user.name()).stream()
            .allMatch(FileInfo::directory));
  }

  @Test
  void thePartsOfAllUploadsOfAUserCountAgainstTheQuotasAboveTheirObjects() throws IOException {
    Account ann = Account.USERS.get(0);
    S3Client s3 = CLIENTS.get(ann);
    CLUSTER.give("/limited", ann.name(), SecureCluster.mode("700"));
    CLUSTER.give("/limited/d", ann.name(), SecureCluster.mode("700"));
    CLUSTER.admin.setQuota("/limited/d", QuotaInfo.UNLIMITED, 100);
    s3.putObject(it -> it.bucket("limited").key("d/0"), RequestBody.fromBytes(new byte[30]));
    List<String> keys = List.of("d/0", "d/e/1", "outside");
    List<String> ids =
        keys.stream()
            .map(key -> s3.createMultipartUpload(it -> it.bucket("limited").key(key)).uploadId())
            .toList();
    int[][] stored = new int[keys.size()][3];
    Random random = new Random(1);
    Set<Boolean> outcomes = new HashSet<>();

    for (int step = 0; step < 40; step++) {
      int upload = random.nextInt(keys.size());
      int part = random.nextInt(3);
      int length = 1 + random.nextInt(40);
      int pending = IntStream.of(stored[0]).sum() + IntStream.of(stored[1]).sum();
      // The first upload replaces the existing object.
      int free = upload == 0 ? 100 : 70;
      boolean fits = upload == 2 || pending - stored[upload][part] + length <= free;
      Executable put =
          () ->
              s3.uploadPart(
                  it ->
                      it.bucket("limited")
                          .key(keys.get(upload))
                          .uploadId(ids.get(upload))
                          .partNumber(part + 1),
                  RequestBody.fromBytes(new byte[length]));
      if (fits) {
        assertDoesNotThrow(put, "step " + step);
        stored[upload][part] = length;
      } else {
        assertEquals(
            "QuotaExceeded",
            assertThrows(S3Exception.class, put, "step " + step).awsErrorDetails().errorCode());
      }
      outcomes.add(fits);
    }
    assertEquals(Set.of(true, false), outcomes);
  }

  @Test
  void aCopyOrOverwriteGrantsNoMoreAccessThanTheSourceOrReplacedObject() throws IOException {
    Account user = Account.USERS.get(0);
    S3Client s3 = CLIENTS.get(user);
    CLUSTER.give("/copies", user.name(), SecureCluster.mode("755"));
    Random random = new Random(1);

    for (int step = 0; step < 18; step++) {
      String key = "target" + step;
      String source = "source" + step;
      int way = step % 3;
      List<FilePermissions> limits = new ArrayList<>();
      if (way != 0) {
        limits.add(putWithRandomAccess(user, source, random));
      }
      if (way == 0 || step % 2 == 0) {
        limits.add(putWithRandomAccess(user, key, random));
      }

      if (way == 0) {
        s3.putObject(it -> it.bucket("copies").key(key), RequestBody.fromString(source));
      } else if (way == 1) {
        s3.copyObject(it ->
            it.sourceBucket("copies")
                .sourceKey(source)
                .destinationBucket("copies")
                .destinationKey(key));
      } else {
        String id = s3.createMultipartUpload(it -> it.bucket("copies").key(key)).uploadId();
        String etag =
            s3.uploadPartCopy(it ->
                    it.sourceBucket("copies")
                        .sourceKey(source)
                        .destinationBucket("copies")
                        .destinationKey(key)
                        .uploadId(id)
                        .partNumber(1))
                .copyPartResult()
                .eTag();
        s3.completeMultipartUpload(it ->
            it.bucket("copies")
                .key(key)
                .uploadId(id)
                .multipartUpload(
                    all -> all.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
      }

      FilePermissions result = CLUSTER.admin.permissions("/copies/" + key);
      String context = "step " + step + ": " + result + " from " + limits;
      assertEquals(source, s3.getObjectAsBytes(it -> it.bucket("copies").key(key)).asUtf8String());
      if (way != 0 && limits.size() == 1) {
        assertEquals(0, result.mode() & SecureCluster.mode("22"), context);
      }
      for (String group : List.of(user.groups().get(0), "strangers", "others")) {
        for (FilePermissions limit : limits) {
          assertEquals(
              0, rightsOf(group, result) & ~rightsOf(group, limit), group + ", " + context);
        }
      }
    }
  }

  private static FilePermissions putWithRandomAccess(Account user, String key, Random random)
      throws IOException {
    CLIENTS.get(user).putObject(it -> it.bucket("copies").key(key), RequestBody.fromString(key));
    String path = "/copies/" + key;
    List<String> modes = List.of("600", "640", "604", "660", "666", "400");
    CLUSTER.admin.chown(path, "", random.nextBoolean() ? user.groups().get(0) : "strangers");
    CLUSTER.admin.chmod(path, SecureCluster.mode(modes.get(random.nextInt(modes.size()))));
    return CLUSTER.admin.permissions(path);
  }

  /** Returns the bits that apply to a member of one group who is not the owner. */
  private static int rightsOf(String group, FilePermissions permissions) {
    return (permissions.mode() >> (group.equals(permissions.group()) ? 3 : 0)) & 7;
  }

  @Test
  void theOwnerOfABucketChangesItsRulesAndWhoeverMayListItReadsThem() throws IOException {
    Random random = new Random(1);
    Set<List<Boolean>> outcomes = new HashSet<>();
    CLUSTER.give("/ruled", "ann", SecureCluster.mode("700"));
    CLUSTER.admin.chown("/ruled", "", "dev");
    for (int step = 0; step < 20; step++) {
      Account owner = Account.USERS.get(random.nextInt(3));
      Account user = Account.USERS.get(random.nextInt(3));
      String mode = List.of("700", "770", "755", "777").get(random.nextInt(4));
      CLUSTER.give("/ruled", owner.name(), SecureCluster.mode(mode));
      boolean owns = user.equals(owner);
      boolean reads = owns || mode.charAt(user.groups().contains("dev") ? 1 : 2) != '0';
      outcomes.add(List.of(owns, reads));
      S3Client s3 = CLIENTS.get(user);
      putCors(CLIENTS.get(owner));
      putLifecycle(CLIENTS.get(owner));

      assertPermitted(reads, () -> s3.getBucketCors(it -> it.bucket("ruled")));
      assertPermitted(reads, () -> s3.getBucketLifecycleConfiguration(it -> it.bucket("ruled")));
      assertPermitted(owns, () -> putCors(s3));
      assertPermitted(owns, () -> putLifecycle(s3));
      assertPermitted(owns, () -> s3.deleteBucketCors(it -> it.bucket("ruled")));
      assertPermitted(owns, () -> s3.deleteBucketLifecycle(it -> it.bucket("ruled")));
    }
    assertEquals(3, outcomes.size());
  }

  private static void putCors(S3Client s3) {
    s3.putBucketCors(it ->
        it.bucket("ruled")
            .corsConfiguration(all ->
                all.corsRules(
                    CORSRule.builder().allowedOrigins("*").allowedMethods("GET").build())));
  }

  private static void putLifecycle(S3Client s3) {
    s3.putBucketLifecycleConfiguration(it ->
        it.bucket("ruled")
            .lifecycleConfiguration(all ->
                all.rules(
                    LifecycleRule.builder()
                        .status("Enabled")
                        .filter(any -> {})
                        .expiration(after -> after.days(1))
                        .build())));
  }

  private static void assertPermitted(boolean expected, Executable request) {
    if (expected) {
      assertDoesNotThrow(request);
    } else {
      assertEquals("AccessDenied", errorOf(request));
    }
  }

  @Test
  void aCopyOutOfAPrivateBucketAndAnIngestedLogAreNotForEverybody() throws Exception {
    Account user = Account.USERS.get(0);
    S3Client s3 = CLIENTS.get(user);
    CLUSTER.give("/closed", user.name(), SecureCluster.mode("700"));
    CLUSTER.give("/published", user.name(), SecureCluster.mode("755"));
    s3.putObject(put -> put.bucket("closed").key("report"), RequestBody.fromBytes(new byte[1]));

    for (String bucket : List.of("closed", "published")) {
      s3.copyObject(copy ->
          copy.sourceBucket("closed")
              .sourceKey("report")
              .destinationBucket(bucket)
              .destinationKey("copy"));
    }
    StreamClient agent =
        streamClient().as(new AccessKeys(CLUSTER.admin).create(user.name(), List.of()).token());
    agent.status("POST", "/.ingest/published/log", "{}", "Content-Type: application/json");

    assertEquals(SecureCluster.mode("644"), CLUSTER.admin.permissions("/closed/copy").mode());
    assertEquals(SecureCluster.mode("600"), CLUSTER.admin.permissions("/published/copy").mode());
    assertEquals(SecureCluster.mode("640"), CLUSTER.admin.permissions("/published/log").mode());
  }
}
