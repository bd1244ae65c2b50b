package io.oncefs.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The admin HTTP of a master that is not there: it says what a test has it say, and is down until
 * then.
 */
public final class FakeAdminHttp implements AfterEachCallback {
  private final String address;
  private final HttpServer http;
  private boolean started;

  /** Nobody answers there yet. */
  public FakeAdminHttp() {
    try {
      this.address = "127.0.0.1:" + new Ports().freeRow(MasterPorts.COUNT);
      this.http = HttpServer.create();
    } catch (IOException noPort) {
      throw new UncheckedIOException(noPort);
    }
  }

  /** host:port of the gRPC service the master would have. */
  public String address() {
    return address;
  }

  /** Answers whoever asks for the page. */
  public void says(String page, String json) throws IOException {
    says(page, () -> 200, json);
  }

  /** The same, each time with the next status. */
  public void says(String page, IntSupplier status, String json) throws IOException {
    byte[] body = json.getBytes(UTF_8);
    http.createContext(
        page,
        exchange -> {
          exchange.sendResponseHeaders(status.getAsInt(), body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    start();
  }

  private void start() throws IOException {
    if (!started) {
      String here = MasterPorts.http(address);
      http.bind(new InetSocketAddress(Quorum.host(here), Quorum.port(here)), 1);
      http.start();
      started = true;
    }
  }

  @Override
  public void afterEach(ExtensionContext test) {
    if (started) {
      http.stop(0);
    }
  }
}
