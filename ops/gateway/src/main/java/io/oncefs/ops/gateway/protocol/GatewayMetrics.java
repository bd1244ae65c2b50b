package io.oncefs.ops.gateway.protocol;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.runtime.metrics.BucketedTimer;
import jakarta.servlet.http.HttpServletResponse;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.ee10.servlet.ServletApiResponse;

/** Counts and times the requests of the gateway. */
final class GatewayMetrics {
  private final MetricRegistry metrics;

  GatewayMetrics(MetricRegistry metrics) {
    this.metrics = metrics;
  }

  void record(String operation, HttpServletResponse response, RequestBody body, long nanos) {
    metrics
        .counter(
            "gateway.requests{operation=" + operation + ",status=" + response.getStatus() + "}")
        .inc();
    metrics
        .timer("gateway.request{operation=" + operation + "}", BucketedTimer::new)
        .update(nanos, TimeUnit.NANOSECONDS);
    metrics.counter("gateway.received-bytes").inc(body.count());
    if (response instanceof ServletApiResponse jetty) {
      metrics
          .counter("gateway.sent-bytes")
          .inc(jetty.getServletChannel().getHttpOutput().getWritten());
    }
  }
}
