package io.oncefs.ops.http.view;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.common.UserLoad;
import io.oncefs.wire.security.Authenticator;
import java.util.List;

/** The state that every server exposes to its admin pages. No method blocks. */
public interface NodeView {
  /** Returns {@code master}, {@code chunkserver} or {@code gateway}. */
  String kind();

  /** Returns a master's node id, a chunkserver's store id, or a gateway's address. */
  String id();

  String clusterId();

  /** Returns the address of its main service, as host:port. */
  String address();

  /** Returns its admin HTTP address, as host:port. */
  String httpAddress();

  long uptimeMillis();

  /** Returns the readiness checks. The server is ready when all of them hold. */
  List<ReadinessCheck> readiness();

  MetricRegistry metrics();

  /** Returns the effective configuration, without secrets. */
  String configuration();

  /** Identifies the server's callers, and holds its certificates. */
  default Authenticator authenticator() {
    return Authenticator.NONE;
  }

  /** Returns what each user asks of this server, the busiest first. */
  default List<UserLoad> loads() {
    return List.of();
  }
}
