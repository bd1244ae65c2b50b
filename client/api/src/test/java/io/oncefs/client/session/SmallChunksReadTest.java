package io.oncefs.client.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.Slice;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads a file of many small chunks, some of them empty, whose last chunk is open. */
class SmallChunksReadTest {
  private final World world = new World(7);
  private final SplittableRandom random = new SplittableRandom(7);
  private byte[] content;

  @BeforeEach
  void writeChunks() {
    AppendSession appender = world.random();
    for (int i = 0; i < 300; i++) {
      for (int rolls = random.nextInt(10) == 0 ? 2 : 1; i > 0 && rolls > 0; rolls--) {
        FakeChunk sealed = world.cluster.tail();
        world.cluster.rollOver();
        sealed.primaryKnowsSeal = true;
      }
      byte[] bytes = new byte[1 + random.nextInt(300)];
      random.nextBytes(bytes);
      world.await(appender.append(Slice.of(bytes)));
    }
    content = world.cluster.content();
  }

  @Test
  void keepsABoundedNumberOfRequestsInFlight() {
    CompletableFuture<List<Slice>> read = newReader().read(0, content.length, content.length);
    int most = 0;
    while (!read.isDone() && world.scheduler.step()) {
      most = Math.max(most, world.network.readsInFlight);
    }
    assertArrayEquals(content, join(world.await(read)));
    assertTrue(8 <= most && most <= 16, "at most " + most + " were in flight");
  }

  @Test
  void returnsAnyRangeInOrderWhileAServerIsDamaged() {
    world.cluster.corrupting.add(FakeCluster.server(1));
    FileReadSession cached = newReader();
    for (int i = 0; i < 40; i++) {
      int from = random.nextInt(content.length);
      int to = 1 + random.nextInt(from, content.length);
      FileReadSession file = random.nextBoolean() ? cached : newReader();
      assertArrayEquals(
          Arrays.copyOfRange(content, from, to),
          join(world.await(file.read(from, to - from, content.length))));
    }
  }

  @Test
  void failsIfOneChunkHasNoIntactReplica() {
    for (int server = 1; server <= 3; server++) {
      world.cluster.corrupting.add(FakeCluster.server(server + 1));
    }
    world.awaitFailure(Failure.Kind.CORRUPT, newReader().read(0, content.length, content.length));
  }

  private FileReadSession newReader() {
    FileReadSession file = world.await(world.newClient().reader(FakeCluster.FILE));
    world.await(file.length());
    return file;
  }

  private static byte[] join(List<Slice> slices) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    slices.forEach(each -> all.writeBytes(each.toBytes()));
    return all.toByteArray();
  }
}
