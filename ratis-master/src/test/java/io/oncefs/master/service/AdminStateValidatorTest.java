package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.StoreId;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server is lost with a chunk that is open, and the operator wants it forgotten. */
class AdminStateValidatorTest {
  private final World world = new World();
  private final StoreId lost = World.store(1);
  private ChunkInfo chunk;

  @BeforeEach
  void theChunkIsSealedWithoutIt() {
    for (int i = 1; i <= 3; i++) {
      world.startServer(i, 1);
    }
    chunk = world.tailAt("/f", 7);
    world.servers.silence(lost);
    world.runUntil(world.seal(chunk, SealReason.REQUESTED, false)::isThere);
    world.pass(World.LEASE_MILLIS + 4_000);
  }

  private MasterReply forget() {
    return world.ask(world.leader(), new MasterRequest.AssignDuty(lost, AdminState.FORGOTTEN, 0));
  }

  @Test
  void itIsNotForgottenWhileTheReplicasOfTheSealAreBad() {
    world.servers.damage(World.store(2));
    world.servers.damage(World.store(3));
    world.ask(1, new MasterRequest.ReportDamage(chunk.description().chunk(), World.store(2)));
    world.pass(2_000);
    String refusal = assertInstanceOf(Failed.class, forget()).message();
    assertTrue(refusal.contains("damaged"), refusal);
  }

  @Test
  void aNewLeaderWaitsForWhatServersHaveToSayOfDamage() {
    world.lead(2);
    world.pass(World.LEASE_MILLIS + 10_000);
    assertEquals(Failed.Code.UNAVAILABLE, assertInstanceOf(Failed.class, forget()).code());
    world.pass(65_000);
    assertInstanceOf(MasterReply.Noted.class, forget());
  }
}
