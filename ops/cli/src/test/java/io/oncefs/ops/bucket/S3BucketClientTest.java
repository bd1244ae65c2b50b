package io.oncefs.ops.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.oncefs.chunk.tier.BucketClient;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the client makes of each way in which a store, or its credentials file, can be wrong. */
class S3BucketClientTest {
  private static final Slice BYTES = Slice.of("0123456789".getBytes(UTF_8));

  @AutoClose private final FakeS3 store = new FakeS3();
  private final Tier tier =
      new Tier("archive", store.endpoint(), "us-east-1", FakeS3.BUCKET, "p/", 1);
  @TempDir private Path directory;
  private Path credentials;
  @AutoClose private S3BucketClient client;

  private S3BucketClient client(Duration timeout) {
    return new S3BucketClient(new TierSettings(credentials.toString(), 1L << 30, 0, 1), timeout);
  }

  @BeforeEach
  void storeAnObject() throws IOException {
    credentials =
        Files.writeString(
            directory.resolve("credentials"), FakeS3.credentials("archive", FakeS3.KEY_ID));
    client = client(Duration.ofMinutes(1));
    client.put(tier, "key", BucketClient.Content.of(BYTES));
  }

  private String failureOfGet() {
    return assertThrows(IOException.class, () -> client.get(tier, "key", 0, 10)).getMessage();
  }

  @Test
  void onlyTheStoresOwnAnswerMeansThatBytesAreMissing() throws IOException {
    assertEquals(BYTES.slice(8, 2), client.get(tier, "key", 8, 5));
    assertEquals(Slice.EMPTY, client.get(tier, "key", 10, 5));
    assertEquals(Slice.EMPTY, client.get(tier, "other", 0, 5));
    store.mode = FakeS3.Mode.PLAIN_404;
    assertEquals("a download got HTTP 404", failureOfGet());
    store.mode = FakeS3.Mode.CUT_OFF;
    assertTrue(failureOfGet().startsWith("a download failed"));
  }

  @Test
  void aStalledStoreTimesOutEveryCall() {
    store.mode = FakeS3.Mode.STALLED;
    try (S3BucketClient impatient = client(Duration.ofMillis(100))) {
      for (Executable call :
          List.<Executable>of(
              () -> impatient.get(tier, "key", 0, 1),
              () -> impatient.list(tier, "", "", 1),
              () -> impatient.delete(tier, "key"),
              () -> impatient.put(tier, "key", BucketClient.Content.of(BYTES)))) {
        String message = assertThrows(IOException.class, call).getMessage();
        assertTrue(message.endsWith("timed out"), message);
      }
    }
  }

  @Test
  void aFailureOfTheContentIsNotOneOfTheStore() {
    IOException damaged = new IOException("the replica is damaged");
    BucketClient.Content content =
        new BucketClient.Content() {
          @Override
          public long length() {
            return 10;
          }

          @Override
          public Slice read(long offset) throws IOException {
            throw damaged;
          }
        };
    assertSame(damaged, assertThrows(IOException.class, () -> client.put(tier, "other", content)));
  }

  @Test
  void readsCredentialsAsPeopleSaveThem() throws IOException {
    Files.writeString(
        credentials,
        "\uFEFF# keys\r\n[archive]\r\n  aws_access_key_id=\""
            + FakeS3.KEY_ID
            + "\" \r\n\taws_secret_access_key = x");
    assertEquals(BYTES, client.get(tier, "key", 0, 10));
  }

  @Test
  void namesWhatIsWrongWithTheCredentialsWithoutRepeatingThem() throws IOException {
    Map<String, String> causes =
        Map.of(
            FakeS3.credentials("archive", "wrong-id"),
            "the credentials are wrong",
            FakeS3.credentials("default", "wrong-id"),
            "needs a section [archive]",
            FakeS3.credentials("archive", "wrong-id\u00e9"),
            "not printable ASCII",
            "[archive]\naws_access_key_id = x\naws_secret_access_key: " + FakeS3.SECRET + "==",
            "needs a section [archive]",
            "aws_access_key_id = wrong-id",
            "must have its keys below");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(log);
    for (Map.Entry<String, String> each : causes.entrySet()) {
      Files.writeString(credentials, each.getKey());
      String message = failureOfGet();
      assertTrue(message.contains(each.getValue()), message);
      assertFalse(message.contains("wrong-id") || message.contains(FakeS3.SECRET), message);
    }
    root.detachAppender(log);
    assertFalse(log.list.toString().contains(FakeS3.SECRET), log.list::toString);
    Files.delete(credentials);
    assertTrue(failureOfGet().endsWith("does not exist"));
  }
}
