package io.oncefs.ops.http.view;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.wire.security.Authenticator;
import java.util.List;

/** What any server shows of itself. Every method answers at once from what the server knows. */
public interface NodeView {
  /** {@code master} or {@code chunkserver}. */
  String kind();

  /** The master's node id, or the chunkserver's store id. */
  String id();

  String clusterId();

  /** host:port of its gRPC service. */
  String address();

  /** host:port of its admin HTTP. */
  String httpAddress();

  long uptimeMillis();

  /** Ready when all hold. */
  List<ReadinessCheck> readiness();

  MetricRegistry metrics();

  /** The effective configuration, secrets left out. */
  String configuration();

  /** Identifies the server's callers, and holds its certificates. */
  default Authenticator authenticator() {
    return Authenticator.NONE;
  }
}
