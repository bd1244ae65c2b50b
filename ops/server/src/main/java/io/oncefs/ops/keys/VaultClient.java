package io.oncefs.ops.keys;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Throwables;
import io.oncefs.common.Printable;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.wire.security.PemFiles;
import io.oncefs.wire.security.TrustedAuthorities;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Calls the HTTP API of a transit engine, and that of its own token. It reads the token file for
 * each call, uses no proxy, and follows a standby's redirect to the active node. Thread-safe.
 */
final class VaultClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final int ERROR_LENGTH_MAX = 200;

  /**
   * One redirect leads to the active node. A second one is needed if that has just stepped down.
   */
  private static final int REDIRECTS_MAX = 2;

  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 307, 308);

  private final KeySettings settings;
  private final String fixedToken;
  private final ObjectMapper json = new ObjectMapper();

  /** Created with the first call, and again when the CA file has changed. */
  private @Nullable HttpClient http;

  private List<X509Certificate> trusted = List.of();

  VaultClient(KeySettings settings, String fixedToken) {
    this.settings = settings;
    this.fixedToken = fixedToken;
  }

  /**
   * Returns the answer's {@code data}, which is a missing node if the engine has nothing at the
   * path.
   */
  JsonNode get(String path) throws IOException {
    return call("GET", path, HttpRequest.BodyPublishers.noBody());
  }

  JsonNode post(String path, Map<String, ?> body) throws IOException {
    return call("POST", path, HttpRequest.BodyPublishers.ofByteArray(json.writeValueAsBytes(body)));
  }

  void delete(String path) throws IOException {
    call("DELETE", path, HttpRequest.BodyPublishers.noBody());
  }

  /** Returns the properties of a token. */
  JsonNode lookUp(String token) throws IOException {
    return call("GET", "auth/token/lookup-self", HttpRequest.BodyPublishers.noBody(), token)
        .path("data");
  }

  /** Renews a token, and returns the seconds for which it is now valid. */
  long renew(String token) throws IOException {
    return call("POST", "auth/token/renew-self", HttpRequest.BodyPublishers.ofString("{}"), token)
        .path("auth")
        .path("lease_duration")
        .asLong();
  }

  private JsonNode call(String method, String path, HttpRequest.BodyPublisher body)
      throws IOException {
    return call(method, settings.mount() + "/" + path, body, token()).path("data");
  }

  private JsonNode call(String method, String target, HttpRequest.BodyPublisher body, String token)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(settings.address() + "/v1/" + target))
            .method(method, body)
            .timeout(TIMEOUT)
            .header("X-Vault-Request", "true");
    if (!token.isEmpty()) {
      request.header("X-Vault-Token", token);
    }
    if (!settings.namespace().isEmpty()) {
      request.header("X-Vault-Namespace", settings.namespace());
    }
    HttpResponse<byte[]> response = send(request.build());
    for (int followed = 0; REDIRECTS.contains(response.statusCode()); followed++) {
      if (followed == REDIRECTS_MAX) {
        throw failure(
            "redirects more than " + REDIRECTS_MAX + " times; check the api_addr of its nodes");
      }
      response =
          send(
              request
                  .uri(
                      redirected(
                          response.uri(), response.headers().firstValue("Location").orElse("")))
                  .build());
    }
    int status = response.statusCode();
    JsonNode answer = parse(response.body());
    JsonNode errors = answer.path("errors");
    if (status == 204
        || (status == 200 && answer.isObject())
        || (status == 404 && method.equals("GET") && errors.isArray() && errors.isEmpty())) {
      return answer;
    }
    String error = errors.path(0).asText().replaceAll("\\s+", " ").strip();
    throw failure(
        causeOf(status, error),
        "answers "
            + target
            + " with HTTP "
            + status
            + (error.isEmpty()
                ? ""
                : ": "
                    + Printable.of(error.substring(0, Math.min(error.length(), ERROR_LENGTH_MAX))))
            + (status == 403 && fixedToken.isEmpty() ? "; check the token in " + tokenFile() : ""));
  }

  /** Returns where a redirect leads. The token and the data keys must not leave TLS. */
  URI redirected(URI from, String location) throws IOException {
    URI to;
    try {
      to = from.resolve(new URI(location));
    } catch (URISyntaxException malformed) {
      to = null;
    }
    if (to == null
        || location.isEmpty()
        || to.getHost() == null
        || to.getUserInfo() != null
        || to.getPort() > 65_535) {
      throw failure("redirects to an invalid address; check the api_addr of its nodes");
    } else if (!to.getScheme().equals("https") && !to.getScheme().equals(from.getScheme())) {
      throw failure("redirects to an address without https; check the api_addr of its nodes");
    }
    return to;
  }

  /**
   * The transit engine answers with 400 if it lacks a key or a version, or has another secret under
   * that name. An answer without an error is not from Vault.
   */
  private static KeyStatus.Cause causeOf(int status, String error) {
    if (status == 401 || status == 403 || error.contains("missing client token")) {
      return KeyStatus.Cause.REFUSED;
    } else if ((status == 400 || status == 404) && !error.isEmpty()) {
      return KeyStatus.Cause.LOST;
    }
    return status >= 500 || status == 412 || status == 429
        ? KeyStatus.Cause.OUTAGE
        : KeyStatus.Cause.UNKNOWN;
  }

  private JsonNode parse(byte[] body) throws IOException {
    try {
      return json.readTree(body);
    } catch (JsonProcessingException notFromVault) {
      return MissingNode.getInstance();
    }
  }

  private HttpResponse<byte[]> send(HttpRequest request) throws IOException {
    // The request's own timeout ends when the headers have arrived.
    Future<HttpResponse<byte[]>> response =
        client().sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
    try {
      return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw failure(
          (request.uri().toString().startsWith(settings.address() + "/")
                  ? ""
                  : "redirects to " + request.uri().getRawAuthority() + ", which ")
              + "cannot be reached"
              + (failed.getCause() instanceof ConnectException
                  ? ""
                  : ": "
                      + Printable.of(
                          String.valueOf(Throwables.getRootCause(failed).getMessage()))));
    } catch (TimeoutException slow) {
      response.cancel(true);
      throw failure("has not answered in time");
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw failure("had not answered when the call was interrupted");
    }
  }

  private IOException failure(String problem) {
    return failure(KeyStatus.Cause.OUTAGE, problem);
  }

  private IOException failure(KeyStatus.Cause cause, String problem) {
    return new VaultFailure(cause, "Vault at " + settings.address() + " " + problem);
  }

  String tokenFile() {
    return settings.tokenFile().isEmpty()
        ? "oncefs.chunkserver.vault.token-file"
        : settings.tokenFile();
  }

  /** There may be no token, because a Vault proxy can add its own. */
  String token() throws IOException {
    String token = fixedToken;
    try {
      if (token.isEmpty() && !settings.tokenFile().isEmpty()) {
        token =
            new String(Files.readAllBytes(Path.of(settings.tokenFile())), StandardCharsets.UTF_8);
      }
    } catch (NoSuchFileException missing) {
      return "";
    } catch (IOException unreadable) {
      throw new IOException(tokenFile() + " cannot be read", unreadable);
    }
    token = token.replace("\uFEFF", "").strip();
    if (!token.chars().allMatch(each -> each > ' ' && each <= '~')) {
      throw new IOException(
          (fixedToken.isEmpty() ? tokenFile() : "VAULT_TOKEN")
              + " must hold only the token, in UTF-8");
    }
    return token;
  }

  private synchronized HttpClient client() throws IOException {
    List<X509Certificate> authorities;
    try {
      authorities =
          settings.caFile().isEmpty()
              ? List.of()
              : List.of(PemFiles.certificates(Path.of(settings.caFile())));
    } catch (IOException unusable) {
      throw new IOException(
          "oncefs.chunkserver.vault.ca-file cannot be used: " + unusable.getMessage(), unusable);
    }
    if (http == null || !authorities.equals(trusted)) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .proxy(HttpClient.Builder.NO_PROXY)
              .connectTimeout(TIMEOUT);
      http = (authorities.isEmpty() ? builder : builder.sslContext(trusting(authorities))).build();
      trusted = authorities;
    }
    return http;
  }

  private static SSLContext trusting(List<X509Certificate> authorities) throws IOException {
    try {

      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, TrustedAuthorities.managers(authorities), null);
      return context;
    } catch (GeneralSecurityException unusable) {
      throw new IOException("oncefs.chunkserver.vault.ca-file cannot be used", unusable);
    }
  }
}
