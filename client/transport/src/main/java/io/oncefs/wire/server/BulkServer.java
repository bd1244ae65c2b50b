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
 * Listens for large reads beside a chunkserver's {@link GrpcServer}, one port above it. Clients
 * that find nobody here ask there.
 */
public final class BulkServer implements AutoCloseable {
  /** How far above the chunkserver's own port it listens. */
  public static final int PORT_ABOVE = BulkFrameHandler.PORT_ABOVE;

  /** Of the network's memory, what clients together may leave of their answers: a quarter. */
  private static final int UNTAKEN_SHARE = 4;

  private static final long CLOSE_MILLIS_MAX = 1_000;

  private final ChannelGroup channels;

  private BulkServer(ChannelGroup channels) {
    this.channels = channels;
  }

  /**
   * Starts to listen.
   *
   * @param beside where the chunkserver itself listens
   * @param limit beyond it connections are closed, and their clients read over gRPC
   * @param filesMax how many reads may hold a file open; the bytes of further ones are copied
   * @throws CannotListen if the port above cannot be had
   */
  public static BulkServer start(
      Network network,
      BindAddress beside,
      ChunkService service,
      ConnectionLimit limit,
      int filesMax)
      throws CannotListen {
    BindAddress bind =
        new BindAddress(beside.host(), beside.port() + PORT_ABOVE, beside.configKey());
    if (bind.port() > HostPort.PORT_MAX) {
      throw new CannotListen(bind, new IOException("there is no such port"));
    }
    HandlerRunner handlers = new HandlerRunner(network.host().faults());
    ChannelGroup channels = new DefaultChannelGroup(network.threads().next(), true);
    Set<BulkServerHandler> connections = ConcurrentHashMap.newKeySet();
    MemoryLimiter untaken =
        new MemoryLimiter(PlatformDependent.maxDirectMemory() / UNTAKEN_SHARE, connections);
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
                        new BulkServerHandler(channel, service, handlers, untaken, files);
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
   * Breaks all connections at once: who reads goes to another replica. Not to be called by a
   * handler.
   */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }
}
