package io.oncefs.wire.server;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.oncefs.protocol.CallContext;
import io.oncefs.wire.security.AuthenticationFailed;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the streams of a gRPC port. TLS ends in a {@link PeerConnection} beneath gRPC, so
 * that one port can serve TLS and plaintext while a cluster moves from one to the other.
 */
public final class CallerAuthentication extends ServerTransportFilter implements ServerInterceptor {
  /** The caller of the stream that is being started. */
  static final Context.Key<CallContext> CALLER =
      Context.keyWithDefault("caller", CallContext.UNAUTHENTICATED);

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String SCHEME = "Bearer ";
  private static final Attributes.Key<PeerConnection> PEER = Attributes.Key.create("peer");

  private record Ends(@Nullable SocketAddress remote, @Nullable SocketAddress local) {}

  private final PeerConnection.Port port;
  private final Map<Ends, PeerConnection> connections = new ConcurrentHashMap<>();

  CallerAuthentication(PeerConnection.Port port) {
    this.port = port;
  }

  /** Adds a bearer token to the headers of a stream, unless it is empty. */
  public static void present(String token, Metadata headers) {
    if (!token.isEmpty()) {
      headers.put(AUTHORIZATION, SCHEME + token);
    }
  }

  private boolean isEnabled() {
    return port.authenticator().credentials().isEnabled();
  }

  /** Takes a connection before gRPC sees it. */
  @SuppressWarnings("FutureReturnValueIgnored")
  void accepted(Channel channel) {
    if (isEnabled()) {
      Ends ends = new Ends(channel.remoteAddress(), channel.localAddress());
      PeerConnection peer = new PeerConnection(port, channel);
      connections.put(ends, peer);
      channel.closeFuture().addListener(closed -> connections.remove(ends, peer));
      channel.pipeline().addLast(peer);
    }
  }

  @Override
  public Attributes transportReady(Attributes transport) {
    PeerConnection peer =
        connections.get(
            new Ends(
                transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)));
    return peer == null ? transport : transport.toBuilder().set(PEER, peer).build();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!isEnabled()) {
      return next.startCall(call, headers);
    }
    PeerConnection peer = call.getAttributes().get(PEER);
    String header = headers.get(AUTHORIZATION);
    String token =
        header != null && header.startsWith(SCHEME) ? header.substring(SCHEME.length()) : "";
    Status refusal = Status.UNAVAILABLE.withDescription("the connection is closing");
    if (peer != null) {
      try {
        Context known = Context.current().withValue(CALLER, peer.authenticate(token));
        Context before = known.attach();
        try {
          return next.startCall(call, headers);
        } finally {
          known.detach(before);
        }
      } catch (AuthenticationFailed refused) {
        refusal = Status.UNAUTHENTICATED.withDescription(refused.reason());
      }
    }
    call.close(refusal, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
