package io.oncefs.wire;

import static io.oncefs.wire.Loopback.await;
import static io.oncefs.wire.Loopback.eventually;
import static io.oncefs.wire.Loopback.fence;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.wire.Loopback.Outcome;
import io.oncefs.wire.client.GrpcChunkCalls;
import io.oncefs.wire.server.BindAddress;
import io.oncefs.wire.server.GrpcLimits;
import io.oncefs.wire.server.GrpcServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks which connections to a gRPC port are accepted, refused and closed. */
@Timeout(60)
@Tag("long")
class ConnectionsTest {
  private static final ChunkReply REPLY = new Refused(Refused.Code.INVALID, 0, "answered");
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  private final Loopback loopback = new Loopback();
  private final Clock clock = loopback.network.host().clock();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger handled = new AtomicInteger();
  private final GrpcLimits limits =
      new GrpcLimits(
          new ConnectionLimit("clients", 1, clock, refused::incrementAndGet),
          new ConnectionLimit("connections", 2, clock, refused::incrementAndGet));
  private GrpcServer server;

  @BeforeEach
  void listen() throws IOException {
    server =
        GrpcServer.forChunks(
            loopback.network,
            new BindAddress("127.0.0.1", 0, Loopback.KEY),
            (caller, target, request, answer) -> {
              handled.incrementAndGet();
              answer.accept(REPLY);
            },
            limits);
  }

  @AfterEach
  void close() {
    server.kill();
    loopback.close();
    assertEquals(List.of(), List.copyOf(loopback.faults));
  }

  private Outcome<ChunkReply> ask(GrpcChunkCalls calls) throws Exception {
    CompletableFuture<Outcome<ChunkReply>> outcome = new CompletableFuture<>();
    calls.call(
        Loopback.at(server.port()), fence(1), Loopback.LONG_NANOS, Loopback.completing(outcome));
    return await(outcome);
  }

  @Test
  void refusesAClientBeyondTheLimitUntilAnotherLeaves() throws Exception {
    assertEquals(REPLY, ask(loopback.chunkCalls).reply());
    try (GrpcChunkCalls second = new GrpcChunkCalls(loopback.network)) {
      Outcome<ChunkReply> outcome = ask(second);
      assertEquals(CallFailure.UNREACHABLE, outcome.failure());
      assertTrue(outcome.detail().contains("too many client connections"), outcome.detail());
      assertEquals(1, refused.get());
      assertEquals(1, handled.get());
      eventually().until(() -> limits.all().open() == 1);

      loopback.chunkCalls.close();
      eventually().until(() -> REPLY.equals(ask(second).reply()));
    }
  }

  @Test
  void anotherServerIsServedWhileClientsAreRefused() throws Exception {
    assertEquals(REPLY, ask(loopback.chunkCalls).reply());
    try (Network network = Network.openForServer(loopback.network.host());
        GrpcChunkCalls peer = new GrpcChunkCalls(network)) {
      assertEquals(REPLY, ask(peer).reply());
      assertEquals(1, limits.clients().open());
    }
  }

  @Test
  void connectionsThatSendNothingAreLimitedToo() throws Exception {
    try (Socket first = new Socket(HERE, server.port());
        Socket second = new Socket(HERE, server.port())) {
      assertNotEquals(-1, first.getInputStream().read());
      assertNotEquals(-1, second.getInputStream().read());
      try (Socket third = new Socket(HERE, server.port())) {
        assertEquals(-1, third.getInputStream().read());
      }
      assertEquals(1, refused.get());
    }
    eventually().until(() -> limits.all().open() == 0);
  }

  @Test
  void theApplicationsProxyIsNotUsed() throws Exception {
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(HERE, Loopback.freePort())));
    try {
      assertEquals(REPLY, ask(loopback.chunkCalls).reply());
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  /** Takes 15 s: gRPC pings after 10 s at the earliest, and has no clock that a test could set. */
  @Test
  void aHandshakeThatIsNeverAnsweredIsGivenUp() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, HERE)) {
      Outcome<ChunkReply> outcome = await(loopback.ask(silent.getLocalPort(), fence(1)));
      assertEquals(CallFailure.UNREACHABLE, outcome.failure(), outcome.detail());
    }
  }
}
