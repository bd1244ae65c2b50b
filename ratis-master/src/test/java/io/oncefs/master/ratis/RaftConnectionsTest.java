package io.oncefs.master.ratis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.runtime.real.FreePorts;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.sim.FailOnFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections to and from the Raft port, over real sockets. */
@Timeout(60)
class RaftConnectionsTest {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();
  private static final int PATIENCE_MILLIS = 15_000;
  private static final RaftTiming QUICK =
      new RaftTiming(Duration.ofMillis(200), Duration.ofMillis(400), Duration.ofMillis(500));

  @TempDir private Path directory;

  @Test
  void aCandidateConnectsAgainToAPeerThatNeverAnswersAndUsesNoProxy() throws IOException {
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(HERE, FreePorts.one())));
    try (TestQuorum quorum =
            TestQuorum.formatted(2, directory, config -> config.withTiming(QUICK));
        ServerSocket silent = new ServerSocket(quorum.nodes().get(1).member.port(), 9, HERE)) {
      silent.setSoTimeout(PATIENCE_MILLIS);
      quorum.nodes().get(0).start();
      try (Socket first = silent.accept();
          Socket second = silent.accept()) {
        assertNotEquals(first.getPort(), second.getPort());
        assertEquals("PRI ", new String(first.getInputStream().readNBytes(4), US_ASCII));
      }
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void connectionsBeyondTheLimitAreClosedAndCounted() throws IOException {
    AtomicInteger refused = new AtomicInteger();
    ConnectionLimit limit =
        new ConnectionLimit(
            "connections", 1, new RealHost(new FailOnFault()).clock(), refused::incrementAndGet);
    try (TestQuorum quorum = TestQuorum.formatted(1, directory, config -> config)) {
      TestNode node = quorum.nodes().get(0);
      node.connections = limit;
      node.start();
      try (Socket first = new Socket(HERE, node.member.port())) {
        assertNotEquals(-1, first.getInputStream().read());
        try (Socket second = new Socket(HERE, node.member.port())) {
          assertEquals(-1, second.getInputStream().read());
        }
      }
      assertEquals(1, refused.get());
      TestQuorum.until(() -> limit.open() == 0);
    }
  }
}
