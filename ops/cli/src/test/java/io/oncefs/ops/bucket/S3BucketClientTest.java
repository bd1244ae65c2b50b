package io.oncefs.ops.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.oncefs.chunk.tier.BucketClient;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkRequest.TierTask;
import io.oncefs.protocol.tier.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.S3Client;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anImageNeverReplacesAnObject(boolean refusesConditions) throws IOException {
    store.refusesConditions = refusesConditions;
    BucketClient.Content other = BucketClient.Content.of(BYTES.slice(0, 3));
    client.putIfAbsent(tier, "key", other);
    client.putIfAbsent(tier, "k", other);
    assertEquals(BYTES, client.get(tier, "key", 0, 10));
    assertEquals(BYTES.slice(0, 3), client.get(tier, "k", 0, 10));
  }

  @Test
  void anImageDoesNotReplaceAnObjectThatArrivesAfterTheListing() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    store.isBusy =
        () -> {
          if (requests.incrementAndGet() == 2) {
            store.objects.put("p/late", BYTES.toBytes());
          }
          return false;
        };
    client.putIfAbsent(tier, "late", BucketClient.Content.of(BYTES.slice(0, 3)));
    assertEquals(BYTES, client.get(tier, "late", 0, 10));
  }

  @Test
  void aWebPageIsNoAnswerOfTheStore() {
    store.mode = FakeS3.Mode.WEB_PAGE;
    for (Executable call :
        List.<Executable>of(
            () -> client.get(tier, "key", 0, 1_000),
            () -> client.list(tier, "", "", 1),
            () -> client.delete(tier, "key"))) {
      String message = assertThrows(IOException.class, call).getMessage();
      assertTrue(message.contains("web page"), message);
    }
  }

  @Test
  void tellsTheTroubleOfOneObjectFromThatOfTheStore() throws IOException {
    store.archived.add("p/key");
    store.locked.add("p/key");
    assertThrows(BucketClient.ObjectRefused.class, () -> client.get(tier, "key", 0, 1));
    assertThrows(BucketClient.ObjectRefused.class, () -> client.delete(tier, "key"));

    Files.writeString(credentials, FakeS3.credentials("archive", "wrong-id"));
    assertThrowsExactly(IOException.class, () -> client.get(tier, "key", 0, 1));
    assertThrowsExactly(IOException.class, () -> client.delete(tier, "key"));
  }

  /** The SDK treats this property like the variable AWS_ENDPOINT_URL. The test sends no request. */
  @Test
  void theEnvironmentDoesNotRedirectATier() throws IOException {
    System.setProperty("aws.endpointUrl", store.endpoint());
    try (S3Client amazon = client.client(new Tier("archive", "", "eu-west-1", "cold", "", 1))) {
      assertEquals(
          "https://cold.s3.eu-west-1.amazonaws.com/key",
          amazon.utilities().getUrl(request -> request.bucket("cold").key("key")).toString());
    } finally {
      System.clearProperty("aws.endpointUrl");
    }
  }

  /** The SDK treats these properties like the variable http_proxy. */
  @Test
  void onlyTheCredentialsFileNamesAProxy() throws IOException {
    try (FakeS3 proxy = new FakeS3();
        S3BucketClient fresh = client(Duration.ofMinutes(1))) {
      Map<String, String> properties =
          Map.of(
              "http.proxyHost",
              "127.0.0.1",
              "http.proxyPort",
              "" + URI.create(proxy.endpoint()).getPort(),
              "http.nonProxyHosts",
              "");
      properties.forEach(System::setProperty);
      try {
        assertEquals(BYTES, fresh.get(tier, "key", 0, 10));
      } finally {
        properties.keySet().forEach(System::clearProperty);
      }

      String keys = Files.readString(credentials);
      Files.writeString(
          credentials, keys + "proxy = " + proxy.endpoint().replace("//", "//user:p%40ss@"));
      fresh.put(tier, "proxied", BucketClient.Content.of(BYTES));
      assertEquals(Set.of("p/proxied"), proxy.objects.keySet());

      Files.writeString(credentials, keys + "proxy = user:secret@host");
      assertTrue(failureOfGet().endsWith("proxy has the form http://[USER:PASSWORD@]HOST:PORT"));
    }
  }

  private List<String> warningsWithRule(String rule) throws IOException {
    store.settings.put(
        "lifecycle",
        "<LifecycleConfiguration><Rule><ID>r</ID>" + rule + "</Rule></LifecycleConfiguration>");
    return client.inspect(tier);
  }

  private void assertExpiring(String expected, String rule) {
    String message =
        assertThrows(BucketClient.Expiring.class, () -> warningsWithRule(rule)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  private static void assertWarns(String expected, List<String> warnings) {
    assertTrue(warnings.size() == 1 && warnings.get(0).contains(expected), warnings.toString());
  }

  @Test
  void refusesLifecycleRulesThatReachItsObjects() throws IOException {
    String enabled = "<Status>Enabled</Status>";
    String expires = "<Expiration><Days>30</Days></Expiration>";
    String moves = "<Transition><Days>30</Days><StorageClass>%s</StorageClass></Transition>";
    assertExpiring("loses data", enabled + expires + "<Filter/>");
    assertExpiring("loses data", enabled + expires + "<Prefix>p</Prefix>");
    assertExpiring("archives", enabled + moves.formatted("DEEP_ARCHIVE"));
    for (String harmless :
        List.of(
            "<Status>Disabled</Status>" + expires,
            enabled + expires + "<Filter><Prefix>other/</Prefix></Filter>",
            enabled + expires + "<Filter><Prefix>p/tmp/</Prefix></Filter>",
            enabled + expires + "<Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>",
            enabled + moves.formatted("GLACIER_IR"))) {
      assertEquals(List.of(), warningsWithRule(harmless), harmless);
    }
  }

  @Test
  void warnsOfSettingsThatKeepDeletedObjects() throws IOException {
    assertEquals(List.of(), client.inspect(tier));
    store.settings.put(
        "versioning",
        "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
    assertWarns("has versioning", client.inspect(tier));
    assertEquals(
        List.of(),
        warningsWithRule(
            "<Status>Enabled</Status><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"));

    store.settings.put(
        "object-lock",
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
    assertWarns("has object lock", client.inspect(tier));
    store.settings.put("object-lock", "");
    assertWarns("check them yourself: object lock", client.inspect(tier));
  }

  @Test
  void saysWhenItMayNotReadTheLifecycleRules() throws IOException {
    store.settings.put("lifecycle", "");
    assertEquals(List.of(TierTask.RULES_UNREADABLE), client.inspect(tier));
  }

  @Test
  void namesTheTiersOfItsCredentials() throws IOException {
    assertEquals(List.of("archive"), client.tiersWithCredentials());
    Files.delete(credentials);
    assertEquals(List.of(), client.tiersWithCredentials());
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

  /** The upload is larger than the buffers of the connection, so its writer blocks. */
  @Test
  @Tag("long")
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anUploadToAStoreWithAPrivateCaTimesOutWhenTheStoreStopsReading() throws Exception {
    try (StalledTlsStore stalled = new StalledTlsStore(directory);
        S3BucketClient impatient = client(Duration.ofSeconds(1))) {
      Tier secure = new Tier("archive", stalled.endpoint(), "us-east-1", FakeS3.BUCKET, "", 1);
      BucketClient.Content content = BucketClient.Content.of(Slice.of(new byte[4 << 20]));
      String untrusted =
          assertThrows(IOException.class, () -> client.put(secure, "key", content)).getMessage();
      assertTrue(untrusted.contains("certification path"), untrusted);

      Files.writeString(
          directory.resolve("ca.crt"),
          "-----BEGIN CERTIFICATE-----\n"
              + Base64.getEncoder().encodeToString(stalled.certificate.getEncoded())
              + "\n-----END CERTIFICATE-----\n");
      Files.writeString(
          credentials, FakeS3.credentials("archive", FakeS3.KEY_ID) + "ca_bundle = ca.crt\n");
      String message =
          assertThrows(IOException.class, () -> impatient.put(secure, "key", content)).getMessage();
      assertEquals("an upload timed out", message);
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
