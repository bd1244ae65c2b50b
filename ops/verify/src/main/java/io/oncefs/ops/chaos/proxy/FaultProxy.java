package io.oncefs.ops.chaos.proxy;

import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.SplittableRandom;

/** Accepts connections for a server and forwards their data, subject to a fault. */
public final class FaultProxy {
  private static final int BACKLOG = 64;
  private static final int UNHARMED_MAX_BYTES = 64 << 10;

  private final InetSocketAddress server;
  private final ProxyFault harm;
  private final Duration delay;
  private final Clock clock;
  private final SplittableRandom random;

  /**
   * Nothing is taken yet.
   *
   * @param server whom the connections are meant for
   * @param delay for {@link ProxyFault#DELAY}
   * @param seed chooses which direction of a connection is hit, and after how many bytes
   */
  public FaultProxy(
      InetSocketAddress server, ProxyFault harm, Duration delay, Clock clock, long seed) {
    this.server = server;
    this.harm = harm;
    this.delay = delay;
    this.clock = clock;
    this.random = new SplittableRandom(seed);
  }

  /**
   * Takes connections until the process ends.
   *
   * @param ready runs once they will be taken
   */
  public void serve(InetAddress address, int port, Runnable ready) throws IOException {
    try (ServerSocket listening = new ServerSocket(port, BACKLOG, address)) {
      ready.run();
      while (true) {
        pass(listening.accept());
      }
    }
  }

  private void pass(Socket client) throws IOException {
    Socket onward = new Socket();
    try {
      onward.connect(server);
    } catch (IOException notThere) {
      onward.close();
      ProxyLane.breakOff(client);
      return;
    }
    client.setTcpNoDelay(true);
    onward.setTcpNoDelay(true);
    boolean there = random.nextBoolean();
    long unharmed = random.nextInt(1, UNHARMED_MAX_BYTES);
    start(new ProxyLane(client, onward, clock), there, unharmed);
    start(new ProxyLane(onward, client, clock), !there, unharmed);
  }

  private void start(ProxyLane lane, boolean isHit, long unharmed) {
    boolean isDelayed = harm == ProxyFault.DELAY;
    Threads.start(
        "lane",
        () -> {
          if (isDelayed) {
            lane.delay(delay);
          } else if (isHit) {
            lane.harm(harm, unharmed);
          } else {
            lane.pass();
          }
        });
  }
}
