package io.oncefs.ops.s3;

import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.view.NodeView;
import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;

/** A running S3 gateway. */
public interface Gateway extends NodeView, AutoCloseable {
  /** Starts gateways. It is in a jar of its own, so that only gateways load their libraries. */
  interface Provider {
    /**
     * Starts a gateway.
     *
     * @param configuration as it is shown on {@code /config}
     * @throws IllegalArgumentException if the certificates are unusable, or if it would listen
     *     beyond loopback while the cluster has no access key
     */
    Gateway start(GatewaySettings settings, String configuration, AdminGuard guard)
        throws IOException;
  }

  /** Returns the provider, if it is on the class path. */
  static Optional<Provider> provider() {
    return ServiceLoader.load(Provider.class).findFirst();
  }

  /** Returns the URL that S3 clients use. */
  String endpoint();

  /** Returns the URL under which the files are served as streams. */
  String streamsEndpoint();

  /** Stops the gateway. Requests in progress get a few seconds to finish. */
  @Override
  void close();
}
