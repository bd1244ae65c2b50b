package io.oncefs.ops.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.oncefs.common.DescriptorBudget;
import io.oncefs.common.Slice;
import io.oncefs.protocol.CallContext;
import io.oncefs.runtime.real.Threads;
import io.oncefs.wire.security.Authenticator;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small HTTP server for operators and scripts. It serves GET and HEAD for a fixed set of pages,
 * and POST for a few actions. It limits the number of connections, and closes those that hang.
 */
public final class AdminServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private static final int BACKLOG = 64;
  private static final int WRITE_BYTES = 64 << 10;

  /**
   * Each active connection needs a thread, because the JDK blocks on a slow request or a slow
   * reader.
   */
  private static final int CONNECTIONS_MAX = DescriptorBudget.ofProcess().httpConnections();

  /** The JDK's server reads its limits once, when its classes are first used. */
  private static final Map<String, String> LIMITS =
      Map.of(
          "sun.net.httpserver.maxReqTime", "10",
          "sun.net.httpserver.maxRspTime", "30",
          "sun.net.httpserver.idleInterval", "30",
          "sun.net.httpserver.maxIdleConnections", String.valueOf(CONNECTIONS_MAX / 4),
          "sun.net.httpserver.maxReqHeaders", "64",
          "jdk.httpserver.maxConnections", String.valueOf(CONNECTIONS_MAX));

  static {
    LIMITS.forEach((name, value) -> System.getProperties().putIfAbsent(name, value));
  }

  private final HttpServer server;
  private final ExecutorService threads;
  private final Map<String, Page> pages;
  private final Map<String, Action> actions;
  private final AdminGuard guard;
  private final HttpAccess access;

  private AdminServer(
      HttpServer server,
      Map<String, Page> pages,
      Map<String, Action> actions,
      AdminGuard guard,
      HttpAccess access) {
    this.access = access;
    this.server = server;
    this.threads = Threads.perTask("admin-http-" + server.getAddress().getPort(), CONNECTIONS_MAX);
    this.pages = new TreeMap<>(pages);
    this.actions = new TreeMap<>(actions);
    this.guard = guard;
  }

  /**
   * Starts a read-only server.
   *
   * @param port 0 for any free one
   * @param pages by path
   * @throws BindException if the port is in use
   */
  public static AdminServer start(String host, int port, Map<String, Page> pages)
      throws IOException {
    return start(host, port, pages, Map.of(), new AdminGuard("", caller -> false));
  }

  /**
   * Starts a plaintext server.
   *
   * @param port 0 for any free one
   * @param pages by path
   * @param actions by path; the guard authorizes them
   * @throws BindException if the port is in use
   */
  public static AdminServer start(
      String host, int port, Map<String, Page> pages, Map<String, Action> actions, AdminGuard guard)
      throws IOException {
    return start(host, port, pages, actions, guard, Authenticator.NONE);
  }

  /** Starts a server that may use TLS. The guard applies to anonymous callers. */
  public static AdminServer start(
      String host,
      int port,
      Map<String, Page> pages,
      Map<String, Action> actions,
      AdminGuard guard,
      Authenticator authenticator)
      throws IOException {
    HttpAccess access = new HttpAccess(authenticator);
    HttpServer http;
    try {
      http = access.listen(new InetSocketAddress(host, port), BACKLOG);
    } catch (BindException taken) {
      BindException named =
          new BindException(
              "cannot listen on "
                  + host
                  + ":"
                  + port
                  + " for admin HTTP ("
                  + taken.getMessage()
                  + "): stop the process that uses the port (ss -ltnp 'sport = :"
                  + port
                  + "' names it)");
      named.initCause(taken);
      throw named;
    }
    AdminServer server =
        new AdminServer(http, pages, actions, guard.answeringTo(List.of(host)), access);
    http.setExecutor(server.threads);
    http.createContext("/", server::answer);
    http.start();
    return server;
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      HttpResponse answer = answer(exchange, method);
      exchange.getResponseHeaders().set("Content-Type", answer.contentType());
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      if (answer.contentType().equals(HttpResponse.ATTACHMENT)) {
        exchange.getResponseHeaders().set("Content-Disposition", "attachment");
        exchange.getResponseHeaders().set("Content-Security-Policy", "sandbox; default-src 'none'");
        exchange.getResponseHeaders().set("Cross-Origin-Resource-Policy", "same-origin");
      }
      Slice body = answer.content();
      if (method.equals("HEAD")) {
        exchange.sendResponseHeaders(answer.status(), -1);
        return;
      }
      exchange.sendResponseHeaders(answer.status(), body.length() == 0 ? -1 : body.length());
      // The JDK copies each write into a buffer of twice its size, which the connection keeps.
      for (int at = 0; at < body.length(); at += WRITE_BYTES) {
        exchange
            .getResponseBody()
            .write(
                body.array(), body.arrayOffset() + at, Math.min(WRITE_BYTES, body.length() - at));
      }
    }
  }

  private HttpResponse answer(HttpExchange exchange, String method) {
    String path = exchange.getRequestURI().getPath();
    String query = exchange.getRequestURI().getRawQuery();
    HttpAccess.Decision decision = access.decide(exchange, String.valueOf(path));
    HttpResponse denial = decision.refusal();
    if (denial != null) {
      return denial;
    }
    CallContext caller = decision.caller();
    HttpResponse foreign =
        caller.method() == CallContext.Method.NONE
                && access.checksHost(exchange, String.valueOf(path))
            ? guard.refusalOfHost(exchange.getRequestHeaders().getFirst("Host"))
            : null;
    if (foreign != null) {
      return foreign;
    }
    if (method.equals("GET") || method.equals("HEAD")) {
      return page(path, query, caller);
    }
    Action action = method.equals("POST") ? actions.get(path) : null;
    if (action == null) {
      return methodNotAllowed(exchange, method);
    }
    List<String> authorization =
        exchange.getRequestHeaders().getOrDefault(AdminGuard.HEADER, List.of());
    HttpResponse refusal =
        caller.method() == CallContext.Method.NONE
            ? guard.refusal(authorization, exchange.getRemoteAddress().getAddress())
            : AdminGuard.refusalWithoutHeader(authorization);
    HttpResponse response = refusal == null ? runAction(action, path, query) : refusal;
    access.audit(caller, query == null ? path : path + "?" + query, response);
    return response;
  }

  private static HttpResponse runAction(Action action, String path, @Nullable String query) {
    LOG.info("POST {}?{}", path, query);
    try {
      return action.post(parameters(query));
    } catch (IllegalArgumentException invalid) {
      return HttpResponse.failure(400, "INVALID", String.valueOf(invalid.getMessage()));
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      return HttpResponse.failure(503, "CLOSING", "this server is shutting down");
    } catch (RuntimeException defect) {
      LOG.warn("action {} failed", path, defect);
      return HttpResponse.failure(500, "INTERNAL", "the action failed: " + defect);
    }
  }

  private static HttpResponse methodNotAllowed(HttpExchange exchange, String method) {
    exchange.getResponseHeaders().set("Allow", "GET, HEAD");
    return HttpResponse.failure(
        405, "METHOD_NOT_ALLOWED", method + " is not allowed here; use GET");
  }

  private HttpResponse page(@Nullable String path, @Nullable String query, CallContext caller) {
    Page page = pages.get(path);
    if (page == null) {
      return HttpResponse.failure(
          404, "NOT_FOUND", "no such page; the pages are " + pages.keySet());
    }

    try {
      return page.get(parameters(query), caller);
    } catch (RuntimeException defect) {
      LOG.warn("page {} failed", path, defect);
      return HttpResponse.failure(500, "INTERNAL", "the page failed: " + defect);
    }
  }

  private static Map<String, String> parameters(@Nullable String query) {
    Map<String, String> parameters = new HashMap<>();
    if (query != null) {
      for (String each : query.split("&", -1)) {
        String[] parts = each.split("=", 2);
        parameters.put(
            URLDecoder.decode(parts[0], UTF_8),
            parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
      }
    }
    return parameters;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
