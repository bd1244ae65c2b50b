package io.oncefs.master.leader.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.StoreId;
import io.oncefs.master.service.World;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What comes of a doubt that reading two replicas does not settle. */
class SuspectReplicasTest {
  private final World world = new World();
  private ChunkInfo sealed;
  private StoreId bad;
  private List<StoreId> others;

  @BeforeEach
  void theFirstOfThreeReplicasIsBad() {
    for (int i = 1; i <= 3; i++) {
      world.startServer(i, 1);
    }
    sealed = world.tailAt("/f", 7);
    world.runUntil(world.seal(sealed, SealReason.REQUESTED, false)::isThere);
    world.pass(2_000);
    bad = valid().get(0);
    others = valid().subList(1, 3);
    world.servers.damage(bad);
  }

  private List<StoreId> valid() {
    return world.describe(sealed).description().replicas().stream()
        .map(ReplicaLocation::store)
        .toList();
  }

  private void report() {
    world.ask(
        world.leader(),
        new MasterRequest.ReportDamage(sealed.description().chunk(), bad),
        MasterReply.Noted.class);
    world.pass(2_000);
  }

  private long damagedChunks() {
    return world.nodes.get(world.leader() - 1).status().repair().damaged();
  }

  @Test
  void theOthersAreReadAgainThoughTheServerOfTheBadOneHasDied() {
    others.forEach(world.servers::busy);
    report();
    world.servers.silence(bad);
    world.pass(65_000);
    assertEquals(1, damagedChunks(), "none was seen to be whole");
    others.forEach(world.servers::free);
    world.pass(65_000);
    assertEquals(0, damagedChunks());
  }

  @Test
  void whatWasAskedByALeaderThatIsNoneAnyMoreCountsForNothing() {
    others.forEach(world.servers::busy);
    world.servers.readFor(5_000);
    report();
    world.lead(2);
    world.pass(20_000);
    others.forEach(world.servers::free);
    report();
    world.pass(20_000);
    assertEquals(others, valid());
    world.lead(1);
    world.pass(2_000);
    assertEquals(0, damagedChunks());
  }

  @Test
  void whenOneOfAHopelessChunkIsWholeAfterAllTheOthersAreNotTakenForGood() {
    others.forEach(world.servers::damage);
    report();
    world.servers.heal(others.get(0));
    report();
    assertEquals(List.of(others.get(0)), valid());
  }

  @Test
  void whatIsSaidAgainOfHopelessChunksDoesNotFillTheAgenda() {
    others.forEach(world.servers::damage);
    List<MasterRequest> reports = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      ChunkInfo more = world.tailAt("/f" + i, 7);
      world.runUntil(world.seal(more, SealReason.REQUESTED, false)::isThere);
      reports.add(new MasterRequest.ReportDamage(more.description().chunk(), bad));
    }
    world.pass(5_000);
    reports.forEach(each -> world.ask(1, each));
    world.pass(5_000);
    assertEquals(150, damagedChunks());
    world.servers.readFor(1_000);
    reports.forEach(each -> world.ask(1, each));
    world.pass(150_000);
    assertEquals(150 + 100, world.metrics.get(0).counter("master.bad-replicas").getCount());
    assertEquals(150, damagedChunks());
  }

  @Test
  void anotherBadOneThatIsMetOnTheWayGoesToo() {
    world.servers.damage(others.get(0));
    report();
    assertEquals(List.of(others.get(1)), valid());
  }
}
