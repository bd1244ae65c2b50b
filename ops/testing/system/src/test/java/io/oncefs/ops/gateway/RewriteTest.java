package io.oncefs.ops.gateway;

import static io.oncefs.ops.testbed.Contents.random;
import static io.oncefs.ops.testbed.Contents.read;
import static io.oncefs.ops.testbed.Contents.text;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.security.SecureCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** An upload through S3 replaces another upload, but not a log that is being written. */
@Tag("long")
class RewriteTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static final String BUCKET = "logs";

  private static OnceFs fs;
  private static S3Client s3;

  @BeforeAll
  static void start() throws Exception {
    fs = CLUSTER.user("alice");
    CLUSTER.give("/logs", "alice", SecureCluster.mode("755"));
    s3 =
        SdkClients.secure(
            CLUSTER,
            SdkClients.startGateway(CLUSTER),
            new AccessKeys(CLUSTER.admin).create("alice", List.of()));
  }

  private static void put(String key, byte[] content) {
    s3.putObject(it -> it.bucket(BUCKET).key(key), RequestBody.fromBytes(content));
  }

  private static void assertProtected(String key) throws IOException {
    byte[] before = read(fs, "/logs/" + key);
    put("source", utf8("copy"));
    for (Executable each :
        List.<Executable>of(
            () -> put(key, utf8("small")),
            () -> put(key, random(300_000)),
            () -> putInParts(key),
            () ->
                s3.copyObject(it ->
                    it.sourceBucket(BUCKET)
                        .sourceKey("source")
                        .destinationBucket(BUCKET)
                        .destinationKey(key)))) {
      S3Exception refusal = assertThrows(S3Exception.class, each);
      assertEquals(409, refusal.statusCode());
      assertTrue(refusal.getMessage().matches(".*If-Match.*delete.*"), refusal.getMessage());
    }
    assertArrayEquals(before, read(fs, "/logs/" + key));
  }

  private static void putInParts(String key) {
    String id = s3.createMultipartUpload(it -> it.bucket(BUCKET).key(key)).uploadId();
    String etag =
        s3.uploadPart(
                it -> it.bucket(BUCKET).key(key).uploadId(id).partNumber(1),
                RequestBody.fromString("part"))
            .eTag();
    CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    s3.completeMultipartUpload(
        it -> it.bucket(BUCKET).key(key).uploadId(id).multipartUpload(all -> all.parts(part)));
  }

  @Test
  void aLogStaysWhetherItsTailIsOpenOrSealed() throws IOException {
    put("app.csv", utf8("header\n"));
    try (Appender agent = fs.appender("/logs/app.csv").open()) {
      agent.append(utf8("1,agent\n"));
      assertProtected("app.csv");
      fs.seal(fs.stat("/logs/app.csv").id());
      assertProtected("app.csv");
    }
  }

  @Test
  void aSealedLogWithOneClosedWriterIsNoUpload() throws IOException {
    try (Appender agent = fs.appender("/logs/once.csv").open()) {
      agent.append(utf8("1,agent\n"));
    }
    fs.seal(fs.stat("/logs/once.csv").id());
    assertProtected("once.csv");
  }

  @Test
  void ifMatchOrAQuietHourAllowsTheUpload() throws IOException {
    fs.append("/logs/matched", utf8("one"));
    String etag = s3.headObject(it -> it.bucket(BUCKET).key("matched")).eTag();
    s3.putObject(
        it -> it.bucket(BUCKET).key("matched").ifMatch(etag), RequestBody.fromString("new"));
    assertEquals("new", text(fs, "/logs/matched"));

    fs.append("/logs/quiet", utf8("one"));
    fs.setModifiedTime(
        "/logs/quiet", System.currentTimeMillis() - Duration.ofMinutes(61).toMillis());
    put("quiet", utf8("new"));
    assertEquals("new", text(fs, "/logs/quiet"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 300_000})
  void anUploadOfAnyOriginIsReplaced(int length) throws IOException {
    String key = "upload-" + length;
    fs.newFile("/logs/" + key).put(new ByteArrayInputStream(random(length)));
    put(key, random(length));
    putInParts(key);
    put(key, utf8("last"));
    assertEquals("last", text(fs, "/logs/" + key));
  }
}
