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
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A fake of a master's admin HTTP server. It is down until a test gives it a page to serve. */
public final class FakeAdminHttp implements AfterEachCallback {
  private final String address;
  private final HttpServer http;
  private boolean started;

  /** Reserves an address without listening on it. */
  public FakeAdminHttp() {
    try {
      this.address = "127.0.0.1:" + new Ports().freeRange(MasterPorts.COUNT);
      this.http = HttpServer.create();
    } catch (IOException noPort) {
      throw new UncheckedIOException(noPort);
    }
  }

  /** Returns the gRPC address that the master would have, as host:port. */
  public String address() {
    return address;
  }

  /** Serves this JSON for the page, with status 200. */
  public void serve(String page, String json) throws IOException {
    serve(page, () -> 200, json);
  }

  /** Serves this JSON for the page, with a status from the supplier for each request. */
  public void serve(String page, IntSupplier status, String json) throws IOException {
    serve(page, status, () -> json);
  }

  /** Serves the page with a status and JSON from the suppliers for each request. */
  public void serve(String page, IntSupplier status, Supplier<String> json) throws IOException {
    http.createContext(
        page,
        exchange -> {
          byte[] body = json.get().getBytes(UTF_8);
          exchange.sendResponseHeaders(status.getAsInt(), body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    start();
  }

  private void start() throws IOException {
    if (!started) {
      String httpAddress = MasterPorts.http(address);
      http.bind(new InetSocketAddress(Quorum.host(httpAddress), Quorum.port(httpAddress)), 1);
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
