package io.oncefs.wire.server;

import com.google.protobuf.MessageLite;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.rpc.ChunkService;
import io.oncefs.protocol.rpc.MasterService;
import io.oncefs.wire.BufferAllocator;
import io.oncefs.wire.Endpoint;
import io.oncefs.wire.GrpcMethods;
import io.oncefs.wire.MessageBatcher;
import io.oncefs.wire.Network;
import io.oncefs.wire.VersionHeader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serves a service over gRPC. Requests are dispatched on network threads, so the service must not
 * block. Its exceptions are not sent to the client. Every stream limits its unanswered calls and
 * their bytes. A handler must call neither {@link #close} nor {@link #kill}, because both wait for
 * the network threads.
 */
public final class GrpcServer implements AutoCloseable {
  /** A client opens one stream for each store that it has known at this address. */
  private static final int STREAMS_PER_CONNECTION_MAX = 64;

  /**
   * The unsent replies and partial messages of all callers may take one part in this many of the
   * network's memory.
   */
  private static final int HELD_SHARE = 2;

  private static final int METADATA_BYTES_MAX = 8 << 10;
  private static final long KEEPALIVE_SECONDS = 5;
  private static final long KEEPALIVE_TIMEOUT_SECONDS = 5;

  /** Clients that send keepalive pings more often are disconnected. */
  private static final long CLIENT_KEEPALIVE_SECONDS_MIN = 2;

  private static final long FINISH_MILLIS_MAX = 2_000;
  private static final long KILL_MILLIS_MAX = 1_000;

  private final Server server;
  private final int port;
  private final Set<ServiceStream<?, ?, ?>> streams;

  private GrpcServer(Server server, Set<ServiceStream<?, ?, ?>> streams) {
    this.server = server;
    this.port = server.getPort();
    this.streams = streams;
  }

  /**
   * Starts a chunkserver's service, without a connection limit.
   *
   * @throws CannotListen if the address is not available
   */
  public static GrpcServer forChunks(Network network, BindAddress bind, ChunkService service)
      throws CannotListen {
    return forChunks(network, bind, service, GrpcLimits.none(network.host().clock()));
  }

  /**
   * Starts a chunkserver's service.
   *
   * @throws CannotListen if the address is not available
   */
  public static GrpcServer forChunks(
      Network network, BindAddress bind, ChunkService service, GrpcLimits limits)
      throws CannotListen {
    return start(
        network,
        bind,
        limits,
        GrpcMethods.CHUNK_SERVER,
        new PeerConnection.Port("grpc", network, network.authenticator(), true),
        (caller, headers) -> new ChunkServerCodec(service, caller),
        Limits.MESSAGE_BYTES_MAX);
  }

  /**
   * Starts a master's service, without a connection limit.
   *
   * @throws CannotListen if the address is not available
   */
  public static GrpcServer forMaster(Network network, BindAddress bind, MasterService service)
      throws CannotListen {
    return forMaster(network, bind, service, null, GrpcLimits.none(network.host().clock()));
  }

  /**
   * Starts a master's service.
   *
   * @throws CannotListen if the address is not available
   */
  public static GrpcServer forMaster(
      Network network,
      BindAddress bind,
      MasterService service,
      @Nullable ClusterId cluster,
      GrpcLimits limits)
      throws CannotListen {
    return start(
        network,
        bind,
        limits,
        GrpcMethods.MASTER_SERVER,
        new PeerConnection.Port("grpc", network, network.authenticator(), false),
        (caller, headers) ->
            new MasterServerCodec(service, caller, VersionHeader.levelIn(headers), cluster),
        Limits.MASTER_REQUEST_BYTES_MAX);
  }

  private static <C, A extends MessageLite, R> GrpcServer start(
      Network network,
      BindAddress bind,
      GrpcLimits limits,
      MethodDescriptor<byte[], A> method,
      PeerConnection.Port port,
      BiFunction<CallContext, Metadata, ServerCodec<C, A, R>> codecFor,
      int requestBytesMax)
      throws CannotListen {
    HandlerRunner handlers = new HandlerRunner(network.host().faults());
    Set<ServiceStream<?, ?, ?>> streams = ConcurrentHashMap.newKeySet();
    MemoryLimiter memory =
        new MemoryLimiter(PlatformDependent.maxDirectMemory() / HELD_SHARE, streams);
    ServerCallHandler<byte[], A> accept =
        (call, headers) -> {
          ServiceStream<C, A, R> stream =
              new ServiceStream<>(
                  call,
                  codecFor.apply(CallerAuthentication.CALLER.get(), headers),
                  handlers,
                  memory,
                  streams::remove,
                  network.thread(),
                  MessageBatcher.forPeer(headers));
          streams.add(stream);
          PartialFrameTracker.subscribe(stream::onPartialMessage);
          stream.start();
          return stream;
        };
    ClientAdmission admission = new ClientAdmission(limits.clients());
    CallerAuthentication callers = new CallerAuthentication(port);
    Server server =
        builder(network, bind)
            .channelFactory(LimitedAcceptor.listeners(network, limits.all(), callers::accepted))
            .addTransportFilter(admission)
            .intercept(admission)
            // The interceptor that is added last runs first.
            .addTransportFilter(callers)
            .intercept(callers)
            .maxInboundMessageSize(requestBytesMax)
            .addService(
                ServerServiceDefinition.builder(method.getServiceName())
                    .addMethod(method, accept)
                    .build())
            .build();
    return new GrpcServer(started(server, bind), streams);
  }

  private static NettyServerBuilder builder(Network network, BindAddress bind) {
    return NettyServerBuilder.forAddress(new InetSocketAddress(bind.host(), bind.port()))
        .bossEventLoopGroup(network.threads())
        .workerEventLoopGroup(network.threads())
        .directExecutor()
        .withOption(ChannelOption.SO_REUSEADDR, true)
        .withChildOption(ChannelOption.TCP_NODELAY, true)
        .withChildOption(ChannelOption.ALLOCATOR, BufferAllocator.POOL)
        .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, BufferAllocator.forRequests())
        // Accepts no compression, because a small message could expand to a huge one.
        .decompressorRegistry(DecompressorRegistry.emptyInstance())
        .addStreamTracerFactory(PartialFrameTracker.FACTORY)
        .flowControlWindow(Endpoint.FLOW_WINDOW_BYTES)
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .maxConcurrentCallsPerConnection(STREAMS_PER_CONNECTION_MAX)
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(CLIENT_KEEPALIVE_SECONDS_MIN, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true);
  }

  private static Server started(Server server, BindAddress bind) throws CannotListen {
    try {
      return server.start();
    } catch (IOException failure) {
      throw new CannotListen(bind, failure);
    }
  }

  /** Returns the actual port, even if port 0 was requested. */
  public int port() {
    return port;
  }

  /**
   * Stops accepting calls, waits up to two seconds for the pending replies, and then closes all
   * connections.
   */
  @Override
  public void close() {
    server.shutdown();
    streams.forEach(ServiceStream::finish);
    if (!awaitTermination(FINISH_MILLIS_MAX)) {
      kill();
    }
  }

  /** Closes all connections at once, and sends no further reply, as if the process had died. */
  public void kill() {
    streams.forEach(ServiceStream::abandon);
    server.shutdownNow();
    awaitTermination(KILL_MILLIS_MAX);
  }

  private boolean awaitTermination(long millisMax) {
    try {
      return server.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
