package io.oncefs.wire.server;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.oncefs.common.HostPort;
import io.oncefs.protocol.rpc.ChunkService;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.wire.BulkFrameHandler;
import io.oncefs.wire.Network;
import io.oncefs.wire.TcpKeepalive;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Serves large reads, one port above a chunkserver's {@link GrpcServer}. Clients that cannot
 * connect here read over gRPC.
 */
public final class BulkServer implements AutoCloseable {
  /** The offset of this port from the chunkserver's gRPC port. */
  public static final int PORT_OFFSET = BulkFrameHandler.PORT_OFFSET;

  /** The unsent replies of all clients may take one part in this many of the network's memory. */
  private static final int UNSENT_SHARE = 4;

  private static final long CLOSE_MILLIS_MAX = 1_000;

  private final ChannelGroup channels;

  private BulkServer(ChannelGroup channels) {
    this.channels = channels;
  }

  /**
   * Starts to listen.
   *
   * @param grpcAddress the chunkserver's own address
   * @param limit further connections are closed, and their clients read over gRPC
   * @param filesMax how many reads may hold a file open; the bytes of further ones are copied
   * @throws CannotListen if the port is not available
   */
  public static BulkServer start(
      Network network,
      BindAddress grpcAddress,
      ChunkService service,
      ConnectionLimit limit,
      int filesMax)
      throws CannotListen {
    BindAddress bind =
        new BindAddress(
            grpcAddress.host(), grpcAddress.port() + PORT_OFFSET, grpcAddress.configKey());
    if (bind.port() > HostPort.PORT_MAX) {
      throw new CannotListen(bind, new IOException("there is no such port"));
    }
    HandlerRunner handlers = new HandlerRunner(network.host().faults());
    ChannelGroup channels = new DefaultChannelGroup(network.threads().next(), true);
    Set<BulkServerHandler> connections = ConcurrentHashMap.newKeySet();
    MemoryLimiter memory =
        new MemoryLimiter(PlatformDependent.maxDirectMemory() / UNSENT_SHARE, connections);
    Semaphore files = new Semaphore(filesMax);
    PeerConnection.Port port =
        new PeerConnection.Port("bulk", network, network.authenticator(), true);
    ChannelFuture listening =
        new ServerBootstrap()
            .group(network.threads())
            .channelFactory(LimitedAcceptor.listeners(network, limit, channel -> {}))
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  @SuppressWarnings("FutureReturnValueIgnored")
                  protected void initChannel(Channel channel) {
                    TcpKeepalive.enable(channel);
                    channels.add(channel);
                    BulkServerHandler connection =
                        new BulkServerHandler(channel, service, handlers, memory, files);
                    connections.add(connection);
                    channel.closeFuture().addListener(closed -> connections.remove(connection));
                    if (network.credentials().isEnabled()) {
                      PeerConnection peer = new PeerConnection(port, channel);
                      connection.secureWith(peer);
                      channel.pipeline().addLast(peer);
                    }
                    channel.pipeline().addLast(connection);
                  }
                })
            .bind(bind.host(), bind.port())
            .awaitUninterruptibly();
    if (!listening.isSuccess()) {
      throw new CannotListen(bind, new IOException(listening.cause()));
    }
    channels.add(listening.channel());
    return new BulkServer(channels);
  }

  /**
   * Closes all connections at once, so that their readers try another replica. A handler must not
   * call it.
   */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }
}
