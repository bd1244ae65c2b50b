package io.oncefs.client.session;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Failure;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a timeout names a silent primary, although the last request went to the masters. */
class PrimaryTimeoutTest {
  private final World world = new World(1);

  @BeforeEach
  void silenceTheChunkservers() {
    world.appendElsewhere("a");
    world.cluster.sealsFail = true;
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.silent.add(FakeCluster.server(i));
    }
  }

  private void assertNamesThePrimary(CompletableFuture<?> call) {
    String message = world.awaitFailure(Failure.Kind.UNAVAILABLE, call).message();
    assertTrue(
        message.startsWith("no answer within the request timeout of 30 s; the primary failed: "),
        message);
    assertTrue(message.contains("the next request to the masters failed too: "), message);
  }

  @Test
  void whenAWriterIsOpened() {
    assertNamesThePrimary(world.client.appender(FakeCluster.FILE, "me", World.SETTINGS));
  }

  @Test
  void whenTheLengthIsRead() {
    assertNamesThePrimary(world.client.length(FakeCluster.FILE));
  }
}
