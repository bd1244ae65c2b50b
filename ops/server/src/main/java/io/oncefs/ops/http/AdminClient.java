package io.oncefs.ops.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks the admin HTTP of servers. */
public final class AdminClient {
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final Duration PATIENCE_FOR_CHANGES = Duration.ofSeconds(15);

  private final HttpClient client =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).connectTimeout(PATIENCE).build();
  private final Clock clock = new RealHost(new HaltOnFault()).clock();

  /**
   * What a page said.
   *
   * @param body as text
   */
  public record Reply(int status, String body) {
    /** The body as JSON. */
    public JsonNode json() throws IOException {
      return new ObjectMapper().readTree(body);
    }
  }

  /**
   * Gets one page.
   *
   * @param server host:port
   * @throws IOException if nobody answers in time
   */
  public Reply get(String server, String path) throws IOException, InterruptedException {
    return ask(server, path, PATIENCE).reply();
  }

  /**
   * Asks for a change.
   *
   * @param server host:port
   * @param token {@code oncefs.admin-token}; empty if none is set
   * @throws IOException if nobody answers in time
   */
  public Reply post(String server, String path, String token)
      throws IOException, InterruptedException {
    HttpRequest request =
        request(server, path)
            .header(AdminGuard.HEADER, AdminGuard.SCHEME + (token.isEmpty() ? "none" : token))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    return new Asked(request, PATIENCE_FOR_CHANGES).reply();
  }

  /** Asks for one page and does not wait. */
  Asked ask(String server, String path, Duration patience) {
    return new Asked(request(server, path).build(), patience);
  }

  private static HttpRequest.Builder request(String server, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + server + path));
  }

  /** A request under way. Its own timeout would end with the headers, and spare the body. */
  final class Asked {
    private final long deadlineNanos;
    private final CompletableFuture<HttpResponse<String>> exchange;

    private Asked(HttpRequest request, Duration patience) {
      this.exchange = client.sendAsync(request, BodyHandlers.ofString());
      this.deadlineNanos = clock.nanos() + patience.toNanos();
    }

    /**
     * Waits for the whole answer, and hangs up if it does not come.
     *
     * @throws IOException if nobody answers in time
     */
    Reply reply() throws IOException, InterruptedException {
      try {
        HttpResponse<String> response =
            exchange.get(deadlineNanos - clock.nanos(), TimeUnit.NANOSECONDS);
        return new Reply(response.statusCode(), response.body());
      } catch (TimeoutException late) {
        throw new HttpTimeoutException("request timed out");
      } catch (ExecutionException failed) {
        if (failed.getCause() instanceof IllegalArgumentException noAddress) {
          throw noAddress;
        }
        throw failed.getCause() instanceof IOException unheard ? unheard : new IOException(failed);
      } finally {
        exchange.cancel(true);
      }
    }
  }
}
