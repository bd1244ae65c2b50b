package io.oncefs.wire;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.oncefs.common.HostPort;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.rpc.CallFailure;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The way to one server: at most one channel at a time, which is thrown away as soon as it breaks.
 * A new channel knows nothing of earlier failures, so a call learns at once what is the case now;
 * gRPC's own reconnection would keep answering with the last failure while it backs off.
 */
public final class Endpoint {
  private static final int CONNECT_MILLIS_MAX = 5_000;

  /** Servers of every release permit a ping each 2 s, with or without calls. */
  private static final long KEEPALIVE_SECONDS = 10;

  private static final long KEEPALIVE_TIMEOUT_SECONDS = 5;
  private static final int METADATA_BYTES_MAX = 8 << 10;
  public static final int FLOW_WINDOW_BYTES = 4 << 20;

  private static final long BACKOFF_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long BACKOFF_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

  /** For so long Java remembers that a name is unknown; gRPC logs a stack trace at each look. */
  private static final long UNKNOWN_NAME_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Network network;
  private final String address;
  private final CallContext.Role role;
  private final int answerBytesMax;

  private @Nullable ManagedChannel channel;
  private long backoffNanos;
  private long failedAtNanos;
  private String lastFailure = "";
  private CallFailure lastFailureKind = CallFailure.UNREACHABLE;
  private boolean closed;

  /**
   * @param role what the server's certificate must say
   */
  public Endpoint(Network network, String address, CallContext.Role role, int answerBytesMax) {
    this.role = role;
    this.network = network;
    this.address = address;
    this.answerBytesMax = answerBytesMax;
  }

  /**
   * The channel to use now; connects on first use.
   *
   * @throws Unreachable if the last attempt to connect failed too short a while ago
   */
  public synchronized ManagedChannel channel() throws Unreachable {
    if (closed) {
      throw new Unreachable("this client is closed");
    }
    ManagedChannel current = channel;
    if (current == null) {
      long waited = network.host().clock().nanos() - failedAtNanos;
      if (backoffNanos > waited) {
        throw new Unreachable(lastFailure, lastFailureKind);
      }
      current = connect();
      channel = current;
    }
    return current;
  }

  /**
   * A call that lives on its own. gRPC would end it with the request that is being answered on this
   * thread, if there is one.
   */
  public static <Q, A> ClientCall<Q, A> newCall(
      ManagedChannel channel, MethodDescriptor<Q, A> method, CallOptions options) {
    Context asked = Context.ROOT.attach();
    try {
      return channel.newCall(method, options);
    } finally {
      Context.ROOT.detach(asked);
    }
  }

  /**
   * Reports that a call on this channel failed because its connection did.
   *
   * @param connected whether there had been a connection at all
   */
  public synchronized void broke(
      ManagedChannel broken, boolean connected, @Nullable Throwable cause, String detail) {
    if (channel == broken) {
      channel = null;
      failedAtNanos = network.host().clock().nanos();
      backoffNanos = connected ? 0 : nextBackoffNanos(cause);
      lastFailure = detail;
      lastFailureKind = CallFailure.UNREACHABLE;
      // What is still under way on it may finish.
      broken.shutdown();
    }
  }

  /** Reports that one end of this channel did not accept the other's identity. */
  public synchronized void rejected(ManagedChannel broken, String detail) {
    if (channel == broken) {
      broke(broken, false, null, detail);
      lastFailureKind = CallFailure.UNAUTHENTICATED;
    }
  }

  private long nextBackoffNanos(@Nullable Throwable cause) {
    return cause instanceof UnknownHostException
        ? UNKNOWN_NAME_NANOS
        : Math.min(BACKOFF_NANOS_MAX, Math.max(BACKOFF_NANOS_MIN, 2 * backoffNanos));
  }

  /** Breaks the connection; there will be no other one. */
  public synchronized void close() {
    closed = true;
    ManagedChannel current = channel;
    if (current != null) {
      current.shutdownNow();
    }
  }

  /** Whether nothing would be lost if this were forgotten. */
  public synchronized boolean isIdle() {
    long waited = network.host().clock().nanos() - failedAtNanos;
    return channel == null && waited > Math.max(BACKOFF_NANOS_MAX, backoffNanos);
  }

  private ManagedChannel connect() throws Unreachable {
    try {
      HostPort server = HostPort.parse(address);
      NettyChannelBuilder builder = NettyChannelBuilder.forAddress(server.host(), server.port());
      if (network.credentials().connectsWithTls()) {
        builder.sslContext(network.tls().client(role));
      } else {
        builder.usePlaintext();
      }
      return builder
          .eventLoopGroup(network.threads())
          .channelType(network.socketType())
          .directExecutor()
          .offloadExecutor(network.lookups())
          // The application's https.proxyHost is for its own traffic, not for the cluster's.
          .proxyDetector(target -> null)
          .disableRetry()
          .disableServiceConfigLookUp()
          .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
          .withOption(ChannelOption.TCP_NODELAY, true)
          .withOption(ChannelOption.ALLOCATOR, BufferAllocator.POOL)
          .flowControlWindow(FLOW_WINDOW_BYTES)
          .maxInboundMessageSize(answerBytesMax)
          .maxInboundMetadataSize(METADATA_BYTES_MAX)
          .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
          .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          // Also ends a handshake that is never answered, during which gRPC counts no call.
          .keepAliveWithoutCalls(true)
          .build();
    } catch (IllegalArgumentException noName) {
      throw new Unreachable(String.valueOf(noName.getMessage()));
    }
  }
}
