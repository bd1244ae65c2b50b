package io.oncefs.ops.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.wire.security.AuthenticationFailed;
import io.oncefs.wire.security.Authenticator;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Authenticates and authorizes the requests of an admin HTTP server, and audits its denials. */
final class HttpAccess {
  /** The caller of a public route. It has no role, so it can do nothing else. */
  private static final CallContext NOBODY = new CallContext("anonymous", Set.of());

  /** A caller, and the response for it if it is refused. */
  record Decision(CallContext caller, @Nullable HttpResponse refusal) {}

  private final Authenticator authenticator;

  HttpAccess(Authenticator authenticator) {
    this.authenticator = authenticator;
  }

  /** Creates the server, which speaks HTTPS if this process connects with TLS. */
  HttpServer listen(InetSocketAddress address, int backlog) throws IOException {
    Credentials credentials = authenticator.credentials();
    if (!credentials.connectsWithTls()) {
      return HttpServer.create(address, backlog);
    }
    HttpsServer server = HttpsServer.create(address, backlog);
    server.setHttpsConfigurator(
        new HttpsConfigurator(credentials.jdkContext(Set.of())) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
            parameters.setProtocols(new String[] {Credentials.PROTOCOL});
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  Decision decide(HttpExchange exchange, String path) {
    String address = Authenticator.describe(exchange.getRemoteAddress());
    if (!(exchange instanceof HttpsExchange secure)) {
      return new Decision(CallContext.UNAUTHENTICATED.from(address), null);
    }
    RouteAccess access = RouteAccess.of(path);
    if (access == RouteAccess.PUBLIC) {
      return new Decision(NOBODY, null);
    }
    String operation = exchange.getRequestMethod();
    try {
      CallContext caller =
          authenticator.require(secure.getSSLSession(), token(exchange)).from(address);
      if (access.admits(caller)) {
        return new Decision(caller, null);
      }
      String reason = "permission denied: " + caller.principal() + " is not an administrator";
      authenticator.audit().denial(caller, operation, path, reason);
      return new Decision(caller, HttpResponse.failure(403, "PERMISSION_DENIED", reason));
    } catch (AuthenticationFailed refused) {
      authenticator.audit().denial(NOBODY.from(address), operation, path, refused.reason());
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
      return new Decision(NOBODY, HttpResponse.failure(401, "UNAUTHENTICATED", refused.reason()));
    }
  }

  /**
   * Returns whether a caller without an identity must use one of the server's names. A probe tells
   * nothing, and a load balancer may send it under any name. With TLS, a browser checks the name
   * itself.
   */
  boolean checksHost(HttpExchange exchange, String path) {
    return RouteAccess.of(path) != RouteAccess.PUBLIC
        || (path.equals(Route.HOME.path()) && !(exchange instanceof HttpsExchange));
  }

  private String token(HttpExchange exchange) {
    String header = exchange.getRequestHeaders().getFirst(AdminGuard.HEADER);
    String token =
        header != null && header.startsWith(AdminGuard.SCHEME)
            ? header.substring(AdminGuard.SCHEME.length())
            : "";
    // Until TLS is required, it may be oncefs.admin-token, which AdminGuard checks.
    return authenticator.credentials().requiresTls() || token.startsWith(BearerToken.PREFIX)
        ? token
        : "";
  }

  /** Records an action that was carried out or failed. */
  void audit(CallContext caller, String target, HttpResponse response) {
    if (authenticator.credentials().isEnabled()) {
      String error = response.status() < 400 ? "" : "HTTP status " + response.status();
      authenticator.audit().mutation(caller, "POST", target, error);
    }
  }
}
