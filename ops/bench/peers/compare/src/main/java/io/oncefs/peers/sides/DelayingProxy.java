package io.oncefs.peers.sides;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/**
 * Relays connections to a loopback port, and can delay what the clients send. A download's request
 * is one packet, so each download is delayed once. It runs until the process ends.
 */
final class DelayingProxy {
  private static final int BUFFER_BYTES = 256 << 10;

  private final ServerSocketChannel listener;
  private final InetSocketAddress target;
  private volatile Duration delay = Duration.ZERO;

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private DelayingProxy(int targetPort) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    this.listener = ServerSocketChannel.open().bind(new InetSocketAddress(loopback, 0));
    this.target = new InetSocketAddress(loopback, targetPort);
  }

  static DelayingProxy start(int targetPort) throws IOException {
    DelayingProxy proxy = new DelayingProxy(targetPort);
    inBackground(proxy::accept);
    return proxy;
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  void setDelay(Duration delay) {
    this.delay = delay;
  }

  private void accept() throws IOException {
    while (true) {
      SocketChannel client = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
      SocketChannel server =
          SocketChannel.open(target).setOption(StandardSocketOptions.TCP_NODELAY, true);
      inBackground(() -> relay(client, server, /* delayed= */ true));
      inBackground(() -> relay(server, client, /* delayed= */ false));
    }
  }

  private void relay(SocketChannel from, SocketChannel to, boolean delayed)
      throws IOException, InterruptedException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    try (from;
        to) {
      while (from.read(buffer.clear()) >= 0) {
        if (delayed) {
          Thread.sleep(delay.toMillis());
        }
        for (buffer.flip(); buffer.hasRemaining(); ) {
          to.write(buffer);
        }
      }
    }
  }

  private static void inBackground(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException closed) {
                // Either end has closed the connection.
              }
            },
            "proxy");
    thread.setDaemon(true);
    thread.start();
  }
}
