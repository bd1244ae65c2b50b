package io.oncefs.wire.server;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ReflectiveChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.wire.Network;
import java.util.function.Consumer;

/** Closes connections beyond a limit as soon as a listening socket has accepted them. */
final class LimitedAcceptor extends ChannelInboundHandlerAdapter {
  private final ConnectionLimit limit;

  private final Consumer<Channel> prepare;

  private LimitedAcceptor(ConnectionLimit limit, Consumer<Channel> prepare) {
    this.prepare = prepare;
    this.limit = limit;
  }

  /**
   * Makes listening sockets that keep to the limit, and prepare each connection that they admit.
   */
  static ChannelFactory<ServerChannel> listeners(
      Network network, ConnectionLimit limit, Consumer<Channel> prepare) {
    ChannelFactory<ServerChannel> plain =
        new ReflectiveChannelFactory<>(network.serverSocketType());
    return () -> {
      ServerChannel listener = plain.newChannel();
      listener.pipeline().addLast(new LimitedAcceptor(limit, prepare));
      return listener;
    };
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored")
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    Channel connection = (Channel) accepted;
    if (limit.tryAcquire()) {
      connection.closeFuture().addListener(closed -> limit.release());
      prepare.accept(connection);
      context.fireChannelRead(connection);
    } else {
      // The ordinary close needs an event loop, which the connection does not have yet.
      connection.unsafe().closeForcibly();
    }
  }
}
