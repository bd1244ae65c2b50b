package io.oncefs.ops.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free loopback ports below the kernel's ephemeral range, so that no outgoing connection
 * takes one before it is used. Each process starts at a different port, and each search continues
 * after the previous one, so a port is not handed out twice.
 */
public final class Ports {
  private static final int LOWEST = 15_000;
  private static final int COUNT = 15_000;

  /** Keeps the starting points of processes with neighbouring ids far apart. */
  private static final int STRIDE = 9_271;

  private static final AtomicInteger CURSOR =
      new AtomicInteger((int) (ProcessHandle.current().pid() * STRIDE % COUNT));

  /** Returns the first of {@code length} consecutive free ports. */
  public int freeRange(int length) throws IOException {
    for (int tried = 0; tried < COUNT; tried += length) {
      int first = LOWEST + Math.floorMod(CURSOR.getAndAdd(length), COUNT - length);
      if (areFree(first, length)) {
        return first;
      }
    }
    throw new IOException("no " + length + " consecutive free ports on loopback");
  }

  private static boolean areFree(int first, int length) {
    for (int port = first; port < first + length; port++) {
      if (!isFree("127.0.0.1", port)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a server could listen on the port now. */
  public static boolean isFree(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }
}
