package io.oncefs.peers.worker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Finds free ports on loopback. They lie below the ephemeral range, so a restarted server finds its
 * ports free again.
 */
public final class Ports {
  private static final int LAST = 32_000;
  private static int next = 20_000;

  private Ports() {}

  /** Returns the first of several consecutive free ports. */
  public static synchronized int take(int count) throws IOException {
    for (int free = 0; next < LAST; ) {
      free = isFree(next++) ? free + 1 : 0;
      if (free == count) {
        return next - count;
      }
    }
    throw new IOException("there are no " + count + " consecutive free ports below " + LAST);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
