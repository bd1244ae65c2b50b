package io.oncefs.ops.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Issues expiring credentials on loopback, as a token service, a container agent and an instance's
 * metadata service.
 */
final class FakeIssuer implements AutoCloseable {
  static final String CONTAINER_PATH = "/v2/credentials";

  private static final String ROLES = "/latest/meta-data/iam/security-credentials/";

  /** The web identity token that is accepted. */
  volatile String token = "first-token";

  volatile boolean down;
  private final Map<String, Long> expiries = new ConcurrentHashMap<>();
  private final LongSupplier millis;
  private final Duration lifetime;
  private final HttpServer server;

  FakeIssuer(LongSupplier millis, Duration lifetime) throws IOException {
    this.millis = millis;
    this.lifetime = lifetime;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  /** Returns a section of a credentials file in which this is the source. */
  String section(String tier, String source, Path tokenFile) {
    return "["
        + tier
        + "]\ncredential_source = "
        + source
        + "\ncredential_endpoint = http://127.0.0.1:"
        + server.getAddress().getPort()
        + "\n"
        + (source.equals("web_identity")
            ? "role_arn = arn:aws:iam::111122223333:role/oncefs\nweb_identity_token_file = "
                + tokenFile
                + "\n"
            : "");
  }

  int issued() {
    return expiries.size();
  }

  boolean isValid(String keyId) {
    return millis.getAsLong() < expiries.getOrDefault(keyId, 0L);
  }

  private void handle(HttpExchange call) throws IOException {
    try (call) {
      String path = call.getRequestURI().getPath();
      String form = new String(call.getRequestBody().readAllBytes(), UTF_8);
      if (down) {
        send(
            call,
            403,
            "<ErrorResponse><Error><Code>AccessDenied</Code><Message>"
                + token
                + "</Message></Error></ErrorResponse>");
      } else if (path.equals("/latest/api/token") || path.equals(ROLES)) {
        send(call, 200, "oncefs");
      } else if (path.equals(CONTAINER_PATH) || path.equals(ROLES + "oncefs")) {
        send(
            call,
            200,
            issue(
                "{'AccessKeyId':'%s','SecretAccessKey':'s','Token':'t','Expiration':'%s'}"
                    .replace('\'', '"')));
      } else if (List.of(form.split("&", -1)).contains("WebIdentityToken=" + token)) {
        send(
            call,
            200,
            issue(
                "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>%s</AccessKeyId>"
                    + "<SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"));
      } else {
        send(call, 404, "");
      }
    }
  }

  private String issue(String template) {
    String id = "temporary-" + expiries.size();
    expiries.put(id, millis.getAsLong() + lifetime.toMillis());
    return String.format(Locale.ROOT, template, id, Instant.ofEpochMilli(expiries.get(id)));
  }

  private static void send(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    call.getResponseBody().write(body.getBytes(UTF_8));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
