package io.oncefs.ops.gateway.protocol;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.runtime.metrics.BucketedTimer;
import jakarta.servlet.http.HttpServletResponse;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.ee10.servlet.ServletApiResponse;

/** Counts and times the requests of the gateway. */
public final class GatewayMetrics {
  private final MetricRegistry metrics;

  public GatewayMetrics(MetricRegistry metrics) {
    this.metrics = metrics;
  }

  void record(String operation, HttpServletResponse response, RequestBody body, long nanos) {
    long sent =
        response instanceof ServletApiResponse jetty
            ? jetty.getServletChannel().getHttpOutput().getWritten()
            : 0;
    record(operation, response.getStatus(), body.count(), sent, nanos);
  }

  /** Records a finished request, with the sizes of its bodies. */
  public void record(String operation, int status, long receivedBytes, long sentBytes, long nanos) {
    metrics.counter("gateway.requests{operation=" + operation + ",status=" + status + "}").inc();
    metrics
        .timer("gateway.request{operation=" + operation + "}", BucketedTimer::new)
        .update(nanos, TimeUnit.NANOSECONDS);
    metrics.counter("gateway.received-bytes").inc(receivedBytes);
    metrics.counter("gateway.sent-bytes").inc(sentBytes);
  }
}
