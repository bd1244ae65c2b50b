package io.oncefs.wire;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;

/**
 * Has the kernel close an idle connection whose peer has vanished: after 25 s on Linux, elsewhere
 * after the system's default time. For connections whose protocol has no ping.
 */
public final class TcpKeepalive {
  private static final int IDLE_SECONDS = 10;
  private static final int INTERVAL_SECONDS = 5;
  private static final int PROBES = 3;

  private TcpKeepalive() {}

  public static void enable(Channel connection) {
    connection.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    if (connection instanceof EpollSocketChannel linux) {
      linux
          .config()
          .setTcpKeepIdle(IDLE_SECONDS)
          .setTcpKeepIntvl(INTERVAL_SECONDS)
          .setTcpKeepCnt(PROBES);
    }
  }
}
