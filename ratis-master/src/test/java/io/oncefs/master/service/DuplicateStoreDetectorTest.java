package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Generation;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest.RegisterServer;
import org.junit.jupiter.api.Test;

/** A chunkserver that comes from another address: it has moved, or runs on a copy. */
class DuplicateStoreDetectorTest {
  private static final int SERVER = 4;

  private final World world = new World();

  @Test
  void aCopyIsRefusedWhileTheRealOneRuns() {
    world.startServer(SERVER, 3);
    world.pass(1_500);
    Failed refused = assertInstanceOf(Failed.class, asksElsewhere(4));
    assertEquals(Code.INVALID, refused.code());
    assertTrue(refused.message().contains("server4:9650"), refused.message());
    world.servers.silence(World.store(SERVER));
    assertInstanceOf(MasterReply.Registered.class, asksElsewhere(5), "it is stopped by now");
  }

  @Test
  void aServerThatHasMovedIsRegisteredOnceItsLeaseIsOver() {
    world.startServer(SERVER, 3);
    world.pass(1_500);
    world.servers.silence(World.store(SERVER));
    long before = world.scheduler.nowNanos();
    assertInstanceOf(MasterReply.Registered.class, asksElsewhere(4));
    long millis = (world.scheduler.nowNanos() - before) / 1_000_000;
    assertTrue(millis <= World.LEASE_MILLIS + 200, millis + " ms");
  }

  @Test
  void aServerThatStartsAgainWhereItWasDoesNotWait() {
    world.startServer(SERVER, 3);
    world.pass(1_500);
    assertInstanceOf(MasterReply.Registered.class, world.ask(1, World.registration(SERVER, 4)));
  }

  /** Until the answer is one that asking again does not change. */
  private MasterReply asksElsewhere(long generation) {
    RegisterServer there = World.registration(SERVER, generation);
    RegisterServer here =
        new RegisterServer(
            there.cluster(),
            there.store(),
            new Generation(generation),
            there.highestChunk(),
            "elsewhere:9650",
            there.httpAddress(),
            there.rack(),
            there.startId());
    MasterReply reply = world.ask(1, here);
    while (reply instanceof Failed failed && failed.code() == Code.UNAVAILABLE) {
      world.pass(150);
      reply = world.ask(1, here);
    }
    return reply;
  }
}
