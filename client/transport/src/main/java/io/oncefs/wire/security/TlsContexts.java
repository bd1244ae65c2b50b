package io.oncefs.wire.security;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.oncefs.protocol.CallContext.Role;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Builds Netty's TLS contexts on first use, with BoringSSL where it is available. Thread-safe. */
public final class TlsContexts {
  private final Credentials credentials;
  private final Map<Role, SslContext> clients = new EnumMap<>(Role.class);
  private @Nullable SslContext server;

  public TlsContexts(Credentials credentials) {
    this.credentials = credentials;
  }

  /** For connections to servers with this role. */
  public synchronized SslContext client(Role serverRole) {
    return clients.computeIfAbsent(
        serverRole,
        role -> {
          SslContextBuilder builder =
              SslContextBuilder.forClient()
                  .endpointIdentificationAlgorithm("HTTPS")
                  .trustManager(credentials.trustManager(Set.of(role)));
          KeyManager keys = credentials.keyManager();
          return build(keys == null ? builder : builder.keyManager(keys));
        });
  }

  /** For accepted connections, whose certificates an {@link Authenticator} must verify. */
  public synchronized SslContext server() {
    if (server == null) {
      server =
          build(
              SslContextBuilder.forServer(Objects.requireNonNull(credentials.keyManager()))
                  .trustManager(credentials.trustManager(Set.of()))
                  .clientAuth(ClientAuth.OPTIONAL));
    }
    return server;
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      // A resumed session would keep a certificate that has been replaced since.
      return GrpcSslContexts.configure(builder)
          .protocols(Credentials.PROTOCOL)
          .sessionTimeout(1)
          .build();
    } catch (SSLException unusable) {
      throw new IllegalStateException("cannot set up TLS", unusable);
    }
  }
}
