package io.oncefs.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that callers share lookups, but keep their own deadlines. */
class SharedLookupsTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long REQUEST_NANOS = SessionSettings.DEFAULT.requestNanos();

  private final World world = new World(1);

  /** Leaves an append looking for a tail, in attempts that are shorter than a request timeout. */
  private void stallAnAppend() {
    AppendSession first = world.named("first");
    world.await(first.append(World.bytes("x")));
    world.cluster.tail().seal();
    world.cluster.tooFewServers = true;
    world.cluster.sealsFail = true;
    var unused = first.append(World.bytes("y"));
    world.run(3 * SECOND);
  }

  private CompletableFuture<AppendSession> open() {
    return world.client.appender(FakeCluster.FILE, "second", World.SETTINGS);
  }

  @Test
  void anOpenOutlastsTheLookupOfAnAppend() {
    stallAnAppend();
    CompletableFuture<AppendSession> opening = open();
    world.run(REQUEST_NANOS - 2 * SECOND);
    world.cluster.tooFewServers = false;
    assertEquals(1, world.await(world.await(opening).append(World.bytes("z"))).sequence());
  }

  @Test
  void anOpenFailsAtItsOwnDeadlineAndSaysWhy() {
    stallAnAppend();
    long began = world.scheduler.nowNanos();
    Failure failure = world.awaitFailure(Failure.Kind.UNAVAILABLE, open());
    assertEquals(
        REQUEST_NANOS / SECOND, (world.scheduler.nowNanos() - began + SECOND / 2) / SECOND);
    assertTrue(failure.message().contains("needs 2 chunkservers"), failure.message());
  }

  @Test
  void aRepeatOutlastsTheTruncationCheckOfAnEarlierOne() {
    world.await(world.named("w").append(World.bytes("x")));
    assertLaterRepeatSucceeds(world.named("w"));
  }

  @Test
  void aRepeatOutlastsTheSearchOfAnEarlierOne() {
    AppendSession writer = world.named("w");
    world.await(writer.append(World.bytes("x")));
    assertLaterRepeatSucceeds(writer);
  }

  private void assertLaterRepeatSucceeds(AppendSession writer) {
    world.network.down.addAll(FakeNetwork.MASTERS);
    CompletableFuture<Appended> earlier =
        writer.append(1, World.bytes("x"), AppendRecord.ANY_LENGTH);
    world.run(REQUEST_NANOS / 2);
    CompletableFuture<Appended> later = writer.append(1, World.bytes("x"), AppendRecord.ANY_LENGTH);
    world.awaitFailure(Failure.Kind.OUTCOME_UNKNOWN, earlier);
    world.network.down.clear();
    assertEquals(new Appended(1, 0, 1, true), world.await(later));
  }
}
