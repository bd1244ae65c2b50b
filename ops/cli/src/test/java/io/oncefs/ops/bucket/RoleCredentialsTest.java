package io.oncefs.ops.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renews credentials in virtual time. Every endpoint is a mock on loopback. */
class RoleCredentialsTest {
  private static final String CONTAINER_PATH = "aws.containerCredentialsPath";
  private static final Tier TIER =
      new Tier("archive", "http://127.0.0.1:1", "us-east-1", "cold", "", 1);

  private final AtomicLong millis = new AtomicLong(Instant.now().toEpochMilli());
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return 1_000_000 * millis.get();
        }

        @Override
        public long wallMillis() {
          return millis.get();
        }
      };

  @AutoClose private final Connections connections = new Connections(Duration.ofMinutes(1), clock);
  @AutoClose private FakeIssuer issuer;
  @TempDir private Path directory;

  @BeforeEach
  void start() throws IOException {
    issuer = new FakeIssuer(millis::get, Duration.ofHours(1));
    System.setProperty(CONTAINER_PATH, FakeIssuer.CONTAINER_PATH);
    Files.writeString(directory.resolve("token"), issuer.token + "\n");
  }

  @AfterEach
  void stop() {
    System.clearProperty(CONTAINER_PATH);
  }

  private TierAccess access(String text) throws IOException {
    return CredentialsFile.read(
        Files.writeString(directory.resolve("credentials"), text).toString(), "archive");
  }

  private String keyOf(String source) throws IOException {
    return connections
        .credentials(TIER, access(issuer.section("archive", source, directory.resolve("token"))))
        .accessKeyId();
  }

  @ParameterizedTest
  @ValueSource(strings = {"web_identity", "EcsContainer", "instance"})
  void neverReturnsExpiredCredentialsAndRecoversFromOutages(String source) throws IOException {
    Random random = new Random(1);
    for (int step = 0; step < 25; step++) {
      millis.addAndGet(1_000 + random.nextInt(1_200_000));
      issuer.down = step > 0 && random.nextInt(4) == 0;
      issuer.token = "token-" + step;
      Files.writeString(directory.resolve("token"), issuer.token);
      try {
        assertTrue(issuer.isValid(keyOf(source)), "step " + step);
      } catch (IOException refused) {
        assertTrue(
            issuer.down && refused.getMessage().startsWith("it cannot get"), refused.getMessage());
        assertFalse(refused.getMessage().contains(issuer.token), refused.getMessage());
      }
    }
    assertTrue(issuer.issued() > 3);
  }

  @Test
  void keepsValidCredentialsWhileTheIssuerIsDown() throws IOException {
    String first = keyOf("web_identity");
    assertEquals(first, keyOf("web_identity"));
    issuer.down = true;
    millis.addAndGet(Duration.ofMinutes(59).toMillis());
    assertEquals(first, keyOf("web_identity"));
    millis.addAndGet(Duration.ofMinutes(1).toMillis());
    assertEquals(
        "it cannot get web_identity credentials: HTTP 403 AccessDenied",
        assertThrows(IOException.class, () -> keyOf("web_identity")).getMessage());
  }

  @Test
  void aRevokedRoleIsReportedWithinMinutesWhileItsCredentialsStillWork() throws IOException {
    TierAccess access =
        access(issuer.section("archive", "web_identity", directory.resolve("token")));
    String first = keyOf("web_identity");
    issuer.down = true;
    millis.addAndGet(Duration.ofMinutes(6).toMillis());

    assertEquals(first, keyOf("web_identity"));
    String message =
        assertThrows(IOException.class, () -> connections.requireRenewable(TIER, access))
            .getMessage();
    assertTrue(message.contains("HTTP 403 AccessDenied; the present ones expire at"), message);

    issuer.down = false;
    millis.addAndGet(1_000);
    assertNotEquals(first, keyOf("web_identity"));
    connections.requireRenewable(TIER, access);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "credential_source = default|must be web_identity, container or instance",
        "credential_source = instance;aws_access_key_id = a|either an access key or",
        "credential_source = instance;role_arn = a|role_arn needs",
        "addressing_style = dns|must be path or virtual",
        "region = x|needs a section [archive]"
      })
  void refusesAnAmbiguousSection(String lines, String expected) {
    String message =
        assertThrows(IOException.class, () -> access("[archive]\n" + lines.replace(';', '\n')))
            .getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void readsKeysThatWerePastedFromAShell() throws IOException {
    assertEquals(
        "Id",
        access("[archive]\nexport AWS_ACCESS_KEY_ID=Id\nAWS_SECRET_ACCESS_KEY=\"Secret\"")
            .keys()
            .accessKeyId());
  }

  @Test
  void namesTheBucketInTheHostIfAskedTo() throws IOException {
    Tier tier = new Tier("archive", "https://s3.example.com", "us-east-1", "cold", "", 1);
    for (Map.Entry<String, String> each :
        Map.of(
                "virtual",
                "https://cold.s3.example.com/key",
                "auto",
                "https://s3.example.com/cold/key")
            .entrySet()) {
      TierAccess access =
          access(FakeS3.credentials("archive", "id") + "addressing_style = " + each.getKey());
      assertEquals(
          each.getValue(),
          connections
              .client(tier, access)
              .utilities()
              .getUrl(request -> request.bucket("cold").key("key"))
              .toString());
    }
  }
}
