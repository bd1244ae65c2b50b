package io.oncefs.ops.gateway.protocol;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.protocol.CallContext;
import io.oncefs.runtime.Clock;
import io.oncefs.wire.security.Audit;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;

/**
 * Takes each request through authentication and dispatch, and answers a failure with an S3 error.
 */
public final class S3Servlet extends HttpServlet {
  private final Callers callers;
  private final Authenticator authenticator;
  private final Clock clock;
  private final GatewayMetrics metrics;
  private final Audit audit;
  private final ProxyDispatcher dispatcher;

  /**
   * Creates the servlet.
   *
   * @param root the directory of the buckets
   */
  public S3Servlet(
      String root,
      Callers callers,
      Appends appends,
      Clock clock,
      MetricRegistry metrics,
      Audit audit) {
    this.callers = callers;
    this.authenticator = new Authenticator(callers, clock);
    this.clock = clock;
    this.metrics = new GatewayMetrics(metrics);
    this.audit = audit;
    this.dispatcher = new ProxyDispatcher(root, appends);
  }

  @Override
  protected void service(HttpServletRequest http, HttpServletResponse response) throws IOException {
    long start = clock.nanos();
    RequestBody body = new RequestBody(http);
    Operation operation = null;
    Caller caller = null;
    try {
      S3Request request = new S3Request(http);
      Signature signature = null;
      AccessKey key = null;
      if (callers.areAnonymous()) {
        Authenticator.refuseWebPages(http);
      } else {
        signature = Signature.of(request);
        key = authenticator.authenticate(signature);
      }
      caller = callers.acquire(key);
      operation =
          Operation.of(http.getMethod(), request.target(), request.parameters(), request.headers());
      Payload payload =
          Payload.of(
              request,
              body,
              signature,
              key == null ? "" : key.secret(),
              operation != Operation.CompleteMultipartUpload);
      try (Exchange exchange = new Exchange(request, operation, response, caller, payload)) {
        dispatcher.dispatch(exchange);
      }
    } catch (IOException | RuntimeException failure) {
      ErrorResponse error = ErrorResponse.of(failure);
      if (caller != null) {
        body.drain();
      } else if (error.status() == HttpServletResponse.SC_FORBIDDEN) {
        CallContext anonymous = new CallContext("anonymous", Set.of()).from(http.getRemoteAddr());
        audit.denial(anonymous, http.getMethod(), http.getRequestURI(), error.code());
      }
      error.send(http, response);
    } finally {
      if (caller != null) {
        callers.release(caller);
      }
      metrics.record(
          operation == null ? "Other" : operation.name(), response, body, clock.nanos() - start);
    }
  }
}
