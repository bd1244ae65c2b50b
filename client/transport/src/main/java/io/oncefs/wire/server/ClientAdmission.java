package io.oncefs.wire.server;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.oncefs.runtime.ConnectionLimit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the calls of clients whose connections exceed a limit. Other servers identify themselves
 * in a header and are exempt, so replication and heartbeats continue while clients are refused.
 *
 * <p>The status is {@code UNAVAILABLE}, on which a client closes its connection and tries again.
 */
public final class ClientAdmission extends ServerTransportFilter implements ServerInterceptor {
  private static final Metadata.Key<String> SERVER =
      Metadata.Key.of("oncefs-server", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REFUSED =
      Metadata.Key.of("oncefs-refused", Metadata.ASCII_STRING_MARSHALLER);

  /** Whether the connection is counted in the limit. */
  private static final Attributes.Key<AtomicBoolean> COUNTED = Attributes.Key.create("counted");

  private final ConnectionLimit clients;

  ClientAdmission(ConnectionLimit clients) {
    this.clients = clients;
  }

  /** Marks a call as made by a master or a chunkserver. */
  public static void markAsServer(Metadata headers) {
    headers.put(SERVER, "true");
  }

  /** Whether a call was refused here, in which case none of its messages was read. */
  public static boolean wasRefused(Metadata trailers) {
    return trailers.containsKey(REFUSED);
  }

  @Override
  public Attributes transportReady(Attributes connection) {
    return connection.toBuilder().set(COUNTED, new AtomicBoolean()).build();
  }

  @Override
  public void transportTerminated(@Nullable Attributes connection) {
    AtomicBoolean counted = connection == null ? null : connection.get(COUNTED);
    if (counted != null && counted.getAndSet(false)) {
      clients.release();
    }
  }

  /** Runs on the connection's network thread, as the two methods above do. */
  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    AtomicBoolean counted = call.getAttributes().get(COUNTED);
    if (counted != null && !counted.get() && !isServer(headers)) {
      if (!clients.tryAcquire()) {
        return refuse(call);
      }
      counted.set(true);
    }
    return next.startCall(call, headers);
  }

  /** The header counts only if the caller's identity permits it. */
  private static boolean isServer(Metadata headers) {
    return headers.containsKey(SERVER) && CallerAuthentication.CALLER.get().isServer();
  }

  private <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call) {
    Metadata trailers = new Metadata();
    trailers.put(REFUSED, "true");
    call.close(
        Status.UNAVAILABLE.withDescription(
            "the server has too many client connections (at most "
                + clients.max()
                + "); try again later, or raise its limit of open files"),
        trailers);
    return new ServerCall.Listener<>() {};
  }
}
