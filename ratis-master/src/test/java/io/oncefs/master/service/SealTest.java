package io.oncefs.master.service;

import static io.oncefs.master.service.FakeServers.at;
import static io.oncefs.master.service.MasterCluster.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterReply.SealDecided;
import io.oncefs.protocol.MasterReply.SealOrder;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.cluster.AdminState;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a master opens and seals tails, on request and on its own, while servers fail. */
class SealTest {
  private final MasterCluster cluster = new MasterCluster();

  @BeforeEach
  void threeServers() {
    for (int number = 1; number <= 3; number++) {
      cluster.startServer(number, 1);
    }
  }

  @Test
  void notifiesThePrimaryOfANewTail() {
    ChunkInfo tail = cluster.tailAt("/f", 0);
    cluster.advance(10);
    assertEquals(
        List.of(
            new FakeServers.Received(
                tail.description().primary().store(),
                new ChunkRequest.OpenChunk(tail.description()))),
        cluster.servers.received(ChunkRequest.OpenChunk.class));
  }

  @Test
  void aSealFencesAndThenNotifiesAllReplicas() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    SealDecided decided = decided(cluster.seal(tail, SealReason.REPLICA_BROKEN, false));
    assertEquals(at(7), decided.at());
    assertNull(decided.nextTail());
    cluster.advance(10);
    assertEquals(3, cluster.servers.received(ChunkRequest.Fence.class).size());
    assertEquals(3, cluster.servers.received(ChunkRequest.Sealed.class).size());
    assertEquals(at(7), cluster.describe(tail).sealedAt());
    assertEquals(3, cluster.describe(tail).description().replicas().size());
  }

  @Test
  void slowReplicasGetToAnswerTheirFences() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.servers.fenceNanos = 2_500_000_000L;
    cluster.seal(tail, SealReason.REPLICA_SILENT, false);
    cluster.advance(8_000);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
  }

  @Test
  void aWaitingWriterGetsTheNextTailWithAnotherPrimary() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    SealDecided decided = decided(cluster.seal(tail, SealReason.PRIMARY_UNREACHABLE, true));
    ChunkInfo next = decided.nextTail();
    assertNotNull(next);
    assertEquals(700, next.description().start());
    assertNotEquals(tail.description().primary().store(), next.description().primary().store());
    cluster.advance(10);
    assertEquals(2, cluster.servers.received(ChunkRequest.OpenChunk.class).size());
  }

  @Test
  void sealsADeletedTailOnceAllItsServersAreForgotten() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    for (int number = 1; number <= 3; number++) {
      cluster.servers.silence(store(number));
    }
    cluster.ask(
        cluster.leader(),
        new MasterRequest.Delete(cluster.freshRequest(), "/f", true),
        MasterReply.Deleted.class);
    cluster.advance(MasterCluster.MAINTENANCE.trashMillis() + MasterCluster.LEASE_MILLIS + 3_000);
    forget(1);
    forget(2);
    cluster.advance(10_000);
    assertNull(cluster.describe(tail).sealedAt(), "one may come back and report its position");
    forget(3);
    cluster.advance(10_000);
    Failed gone =
        cluster.ask(
            cluster.leader(),
            new MasterRequest.DescribeChunk(tail.description().chunk()),
            Failed.class);
    assertEquals(Code.NOT_FOUND, gone.code());
  }

  private void forget(int number) {
    MasterReply reply =
        cluster.ask(
            cluster.leader(), new MasterRequest.AssignDuty(store(number), AdminState.FORGOTTEN, 0));
    assertInstanceOf(MasterReply.Noted.class, reply, reply::toString);
  }

  @Test
  void concurrentRequestsShareOneSeal() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    MasterCluster.Pending first = cluster.seal(tail, SealReason.REPLICA_SILENT, false);
    MasterCluster.Pending second = cluster.seal(tail, SealReason.PRIMARY_UNREACHABLE, true);
    MasterCluster.Pending third = cluster.seal(tail, SealReason.REQUESTED, true);
    SealDecided one = decided(first);
    SealDecided two = decided(second);
    assertEquals(one.at(), two.at());
    assertNull(one.nextTail());
    assertEquals(two.nextTail(), decided(third).nextTail());
    assertEquals(3, cluster.servers.received(ChunkRequest.Fence.class).size());
  }

  @Test
  void aLateRequestGetsTheDecisionAndATail() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    decided(cluster.seal(tail, SealReason.REQUESTED, false));
    SealDecided late = decided(cluster.seal(tail, SealReason.REQUESTED, true));
    assertEquals(at(7), late.at());
    assertNotNull(late.nextTail());
    assertEquals(3, cluster.servers.received(ChunkRequest.Fence.class).size());
  }

  @Test
  void sealingAFullChunkFencesOnlyThePrimary() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    SealDecided decided = decided(full(tail, 7));
    assertEquals(at(7), decided.at());
    assertNotNull(decided.nextTail());
    assertEquals(
        List.of(tail.description().primary().store()),
        cluster.servers.received(ChunkRequest.Fence.class).stream()
            .map(FakeServers.Received::store)
            .toList());
    assertEquals(3, cluster.describe(tail).description().replicas().size());
  }

  @Test
  void ignoresACleanSealThatThePrimaryDoesNotConfirm() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    assertEquals(at(7), decided(full(tail, 5)).at());
  }

  @Test
  void aFullChunkIsSealedThoughItsPrimaryHasDiedSince() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.servers.kill(tail.description().primary().store());
    assertEquals(at(7), decided(full(tail, 7)).at());
  }

  @Test
  void aFullChunkWhoseSealGetsLostIsProposedAgain() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.quorum.loseAnswers(1);
    assertEquals(at(7), decided(full(tail, 7)).at());
  }

  @Test
  void aDeadReplicaDelaysNoSealAndIsNotInTheNextTail() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    StoreId dead = tail.description().replicas().get(2).store();
    cluster.servers.kill(dead);
    long start = cluster.scheduler.nowNanos();
    SealDecided decided = decided(cluster.seal(tail, SealReason.REPLICA_BROKEN, true));
    assertTrue(cluster.scheduler.nowNanos() - start < 30_000_000, "some hops, no grace");
    assertNotNull(decided.nextTail());
    assertFalse(stores(decided.nextTail()).contains(dead));
    assertFalse(stores(cluster.describe(tail)).contains(dead));
  }

  @Test
  void aSilentReplicaIsNotInTheNextTail() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    StoreId stopped = tail.description().primary().store();
    cluster.servers.silence(stopped);
    SealDecided decided = decided(cluster.seal(tail, SealReason.PRIMARY_UNREACHABLE, true));
    assertEquals(2, decided.nextTail().description().replicas().size());
    assertFalse(stores(decided.nextTail()).contains(stopped));
  }

  @Test
  void aLongVoteTimeoutMakesASealWaitForTheLastReplica() {
    MasterCluster patient =
        new MasterCluster(MasterCluster.MAINTENANCE, new VoteTimeouts(12_000_000_000L));
    for (int number = 1; number <= 3; number++) {
      patient.startServer(number, 1);
    }
    ChunkInfo tail = patient.tailAt("/f", 7);
    patient.servers.silence(tail.description().replicas().get(2).store());
    MasterCluster.Pending pending = patient.seal(tail, SealReason.REQUESTED, false);
    patient.advance(2_000);
    assertFalse(pending.isDone());
    patient.advance(1_500);
    assertFalse(patient.describe(tail).isOpen());
  }

  @Test
  void oneReplicaOfThreeDecidesOnlyOnceTheLeasesOfTheOthersAreOver() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.servers.kill(store(1));
    cluster.servers.kill(store(2));
    MasterCluster.Pending pending = cluster.seal(tail, SealReason.REPLICA_BROKEN, false);
    cluster.advance(8_000);
    assertFalse(pending.isDone());
    cluster.advance(4_000);
    assertEquals(at(7), decided(pending).at());
    assertEquals(List.of(store(3)), stores(cluster.describe(tail)));
  }

  @Test
  void withoutRepliesTheChunkStaysOpenAndTheStatusListsItsReplicas() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    for (int number = 1; number <= 3; number++) {
      cluster.servers.silence(store(number));
    }
    MasterCluster.Pending pending = cluster.seal(tail, SealReason.PRIMARY_UNREACHABLE, false);
    cluster.advance(60_000);
    assertFalse(pending.isDone());
    cluster.advance(1_200);
    NodeStatus status = cluster.nodes.get(0).status();
    assertEquals(3, status.seals().get(0).awaited().size());
  }

  @Test
  void answersAWaitingRequestBeforeItsCallerTimesOut() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    for (int number = 1; number <= 3; number++) {
      cluster.servers.silence(store(number));
    }
    var request =
        new MasterRequest.SealChunk(
            tail.description().chunk(), SealReason.PRIMARY_UNREACHABLE, null, true);
    MasterCluster.Pending early = cluster.send(1, request);
    cluster.advance(1_000);
    MasterCluster.Pending late = cluster.send(1, request);
    cluster.advance(1_300);
    assertFalse(early.isDone(), "the seal may come any moment");
    cluster.advance(600);
    Failed inFlight = assertInstanceOf(Failed.class, early.get());
    assertEquals(Code.UNAVAILABLE, inFlight.code(), "which means: ask again");
    assertTrue(inFlight.message().contains(store(1).toString()), inFlight.message());
    assertFalse(late.isDone());
    cluster.advance(1_000);
    assertInstanceOf(Failed.class, late.get());
  }

  @Test
  void opensTheRequestedTailAfterTheRequestHasTimedOut() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    for (int number = 1; number <= 3; number++) {
      cluster.servers.silence(store(number));
    }
    MasterCluster.Pending firstAttempt =
        cluster.send(
            1,
            new MasterRequest.SealChunk(
                tail.description().chunk(), SealReason.PRIMARY_UNREACHABLE, null, true));
    cluster.advance(3_000);
    assertInstanceOf(Failed.class, firstAttempt.get());
    for (int number = 1; number <= 3; number++) {
      cluster.servers.revive(store(number));
    }
    cluster.advance(3_500);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
    assertEquals(2, cluster.servers.received(ChunkRequest.OpenChunk.class).size());
  }

  @Test
  void anExpiredLeaseSealsTheServersOpenChunks() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.servers.kill(store(2));
    cluster.advance(9_000);
    assertTrue(cluster.describe(tail).isOpen());
    cluster.advance(3_500);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
  }

  @Test
  void sealsTheOpenChunksOfARestartedServerImmediately() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.startServer(1, 2);
    cluster.advance(100);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
  }

  @Test
  void aTailWithTooFewReplicasEndsOnceTheServersAreBack() {
    cluster.servers.kill(store(3));
    cluster.advance(5_000);
    ChunkInfo tail = cluster.tailAt("/f", 2);
    assertEquals(2, tail.description().replicas().size());
    cluster.advance(20_000);
    assertTrue(cluster.describe(tail).isOpen());
    cluster.startServer(3, 2);
    cluster.advance(3_000);
    assertEquals(at(2), cluster.describe(tail).sealedAt());
  }

  @Test
  void withTooFewServersNoTailIsOpenedAndNothingIsLogged() {
    FileId file = cluster.create("/f");
    cluster.servers.kill(store(2));
    cluster.servers.kill(store(3));
    cluster.advance(12_000);
    long before = cluster.quorum.entries();
    Failed refused =
        assertInstanceOf(
            Failed.class, cluster.ask(1, new MasterRequest.OpenTail(file, null, null, "")));
    assertEquals(Code.UNAVAILABLE, refused.code());
    assertTrue(refused.message().contains("at least 2"), refused.message());
    assertEquals(before, cluster.quorum.entries());
  }

  @Test
  void whenServersLackSpaceTheRefusalSaysSo() {
    FileId file = cluster.create("/f");
    cluster.send(1, MasterCluster.fullDiskHeartbeat(store(2), 1));
    cluster.send(1, MasterCluster.fullDiskHeartbeat(store(3), 1));
    Failed refused =
        assertInstanceOf(
            Failed.class, cluster.ask(1, new MasterRequest.OpenTail(file, null, null, "")));
    assertTrue(
        refused.message().contains("1 can take a replica now, 2 lack space"), refused.message());
  }

  @Test
  void concurrentOpensGetTheSameTail() {
    FileId file = cluster.create("/f");
    var first = cluster.send(1, new MasterRequest.OpenTail(file, null, null, ""));
    var second = cluster.send(1, new MasterRequest.OpenTail(file, null, null, ""));
    cluster.runUntil(() -> first.isDone() && second.isDone());
    assertEquals(first.get(), second.get());
    assertInstanceOf(MasterReply.Chunk.class, first.get());
  }

  @Test
  void aDecisionIsRepeatedByEveryLeaderUntilTheServerConfirmsIt() {
    cluster.servers.refuseSeals(store(2));
    ChunkInfo tail = cluster.tailAt("/f", 7);
    ChunkId chunk = tail.description().chunk();
    decided(cluster.seal(tail, SealReason.REQUESTED, false));
    cluster.advance(1_000);
    assertEquals(List.of(new SealOrder(chunk, at(7))), orders(1, 2, List.of()));
    assertEquals(List.of(), orders(1, 1, List.of()), "confirmed when it was told");
    cluster.lead(3);
    assertEquals(List.of(new SealOrder(chunk, at(7))), orders(3, 2, List.of()));
    assertEquals(List.of(), orders(3, 2, List.of(chunk)));
    cluster.advance(1_000);
    cluster.lead(1);
    assertEquals(List.of(), orders(1, 2, List.of()));
  }

  @Test
  void aCopyThatDivergedIsGarbageOnceItsServerSaysSo() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    StoreId stray = tail.description().replicas().get(2).store();
    cluster.servers.silence(stray);
    decided(cluster.seal(tail, SealReason.REPLICA_SILENT, false));
    cluster.servers.diverge(stray);
    cluster.advance(3_000);
    NodeStatus status = cluster.nodes.get(0).status();
    assertEquals(1, status.counts().garbageCopies());
    assertEquals(0, status.counts().unconfirmedSeals());
    assertFalse(stores(cluster.describe(tail)).contains(stray));
  }

  @Test
  void aReplicaWithUnreadableStateBecomesGarbage() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    StoreId ruined = tail.description().replicas().get(2).store();
    cluster.servers.corruptState(ruined);
    decided(cluster.seal(tail, SealReason.REPLICA_BROKEN, false));
    cluster.advance(3_000);
    NodeStatus status = cluster.nodes.get(0).status();
    assertEquals(1, status.counts().garbageCopies());
    assertEquals(0, status.counts().unconfirmedSeals());
  }

  @Test
  void removesAValidReplicaThatRefusesTheSealOnceAnotherIsVerified() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    StoreId behind = tail.description().replicas().get(2).store();
    cluster.servers.diverge(behind);
    decided(full(tail, 7));
    assertTrue(stores(cluster.describe(tail)).contains(behind), "only the primary was asked");
    cluster.advance(10_000);
    long alarms = cluster.metrics.get(0).counter("master.alarms").getCount();
    assertTrue(alarms >= 1 && alarms <= 2, alarms + " alarms: not one with every heartbeat");
    cluster.advance(60_000);
    assertFalse(stores(cluster.describe(tail)).contains(behind));
    assertEquals(2, cluster.describe(tail).description().replicas().size());
  }

  @Test
  void aSilentReplicaBecomesValidOnceItAppliesTheSeal() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    StoreId late = tail.description().replicas().get(2).store();
    cluster.servers.silence(late);
    decided(cluster.seal(tail, SealReason.REPLICA_SILENT, false));
    cluster.servers.revive(late);
    cluster.advance(3_000);
    assertEquals(3, cluster.describe(tail).description().replicas().size());
  }

  @Test
  void aServerWithoutSpaceIsNoReasonToSealATailForMoreReplicas() {
    cluster.servers.kill(store(3));
    cluster.advance(5_000);
    ChunkInfo tail = cluster.tailAt("/f", 2);
    cluster.servers.revive(store(3));
    for (int second = 0; second < 30; second++) {
      cluster.send(1, MasterCluster.fullDiskHeartbeat(store(3), 1));
      cluster.advance(1_000);
    }
    assertTrue(cluster.describe(tail).isOpen());
  }

  @Test
  void aLeaderThatIsDeposedDuringASealSaysSoAndTheNextOneSeals() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.servers.silence(store(1));
    cluster.servers.silence(store(2));
    MasterCluster.Pending pending = cluster.seal(tail, SealReason.REPLICA_BROKEN, false);
    cluster.advance(500);
    cluster.lead(2);
    cluster.runUntil(pending::isDone);
    assertInstanceOf(MasterReply.NotLeader.class, pending.get());
    cluster.advance(15_000);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
  }

  @Test
  void backsOffAfterTailsThatFailToStart() {
    FileId file = cluster.create("/f");
    ChunkInfo first = cluster.openTail(file, null);
    ChunkInfo second = decided(cluster.seal(first, SealReason.TAIL_NOT_STARTED, true)).nextTail();
    assertNotNull(second, "the second one at once");
    assertNull(decided(cluster.seal(second, SealReason.TAIL_NOT_STARTED, true)).nextTail());
    var open = new MasterRequest.OpenTail(file, null, null, "");
    Failed refused = assertInstanceOf(Failed.class, cluster.ask(1, open));
    assertTrue(refused.message().contains("failed to open"), refused.message());
    cluster.advance(300);
    ChunkInfo third = cluster.openTail(file, null);
    assertNull(third.description().predecessor());
    cluster.servers.setPrepared(third.description().chunk(), 3);
    assertNotNull(decided(cluster.seal(third, SealReason.REQUESTED, true)).nextTail());
  }

  @Test
  void reclaimsADeletedTreeAndSealsItsTails() {
    ChunkInfo tail = cluster.tailAt("/d/e/f", 7);
    for (int i = 0; i < 20; i++) {
      cluster.create("/d/" + i);
    }
    cluster.ask(
        1, new MasterRequest.Delete(cluster.freshRequest(), "/d", true), MasterReply.Deleted.class);
    cluster.advance(MasterCluster.MAINTENANCE.trashMillis() + 5_000);
    Failed gone =
        assertInstanceOf(
            Failed.class,
            cluster.ask(1, new MasterRequest.DescribeChunk(tail.description().chunk())));
    assertEquals(Code.NOT_FOUND, gone.code());
    cluster.advance(1_200);
    NodeStatus status = cluster.nodes.get(0).status();
    assertEquals(0, status.counts().deletedTrees());
    assertEquals(0, status.counts().openChunks());
    assertEquals(3, status.counts().garbageCopies());
  }

  @Test
  void aDeletedFileIsSealedAndCanBeUndeleted() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    cluster.ask(
        1, new MasterRequest.Delete(cluster.freshRequest(), "/f", true), MasterReply.Deleted.class);
    cluster.advance(1_500);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
    var page = cluster.ask(1, new MasterRequest.ListTrash(null, 10, ""), MasterReply.Trash.class);
    assertEquals(List.of("/f"), page.entries().stream().map(each -> each.mark().path()).toList());
    cluster.ask(
        1,
        new MasterRequest.Undelete(cluster.freshRequest(), "/f", "/g"),
        MasterReply.Status.class);
    cluster.advance(MasterCluster.MAINTENANCE.trashMillis() + 2_000);
    assertEquals(at(7), cluster.describe(tail).sealedAt());
    assertEquals(
        List.of(),
        cluster
            .ask(1, new MasterRequest.ListTrash(null, 10, ""), MasterReply.Trash.class)
            .entries());
  }

  @Test
  void heartbeatsAnnounceOrdersUntilTheyAreSettled() {
    ChunkInfo tail = cluster.tailAt("/f", 7);
    ChunkId chunk = tail.description().chunk();
    cluster.ask(
        1, new MasterRequest.Delete(cluster.freshRequest(), "/f", true), MasterReply.Deleted.class);
    cluster.advance(MasterCluster.MAINTENANCE.trashMillis() + 3_000);
    assertTrue(ordersWait(1, 1), "the leader says so");
    assertFalse(ordersWait(2, 1), "nobody else does");
    StoreId store = MasterCluster.store(1);
    var fetch =
        new MasterRequest.FetchOrders(
            MasterCluster.CLUSTER, store, new Generation(1), new ChunkId(1), 10);
    var drops = cluster.ask(1, fetch, MasterReply.Orders.class).drops();
    assertEquals(List.of(chunk), drops.stream().map(each -> each.chunk()).toList());
    settle(drops.get(0).number() + 1, chunk);
    assertTrue(ordersWait(1, 1), "another order was settled");
    settle(drops.get(0).number(), chunk);
    assertFalse(ordersWait(1, 1), "it was settled");
    var stranger =
        new MasterRequest.FetchOrders(
            MasterCluster.CLUSTER, store, new Generation(2), new ChunkId(1), 10);
    assertInstanceOf(Failed.class, cluster.ask(1, stranger), "a start that is not registered");
  }

  private boolean ordersWait(int node, int server) {
    return cluster
        .ask(node, MasterCluster.heartbeat(server, 1, List.of()), MasterReply.HeartbeatAnswer.class)
        .ordersWait();
  }

  private void settle(long number, ChunkId chunk) {
    var settled =
        new MasterRequest.SettledOrder(
            number, chunk, MasterRequest.SettledOrder.Kind.DROPPED, Position.ZERO);
    cluster.ask(
        1,
        new MasterRequest.SettleOrders(
            MasterCluster.CLUSTER, MasterCluster.store(1), List.of(settled)),
        MasterReply.Noted.class);
  }

  private List<SealOrder> orders(int node, int server, List<ChunkId> sealed) {
    return cluster
        .ask(node, MasterCluster.heartbeat(server, 1, sealed), MasterReply.HeartbeatAnswer.class)
        .seals();
  }

  private MasterCluster.Pending full(ChunkInfo tail, long lsn) {
    return cluster.send(
        1,
        new MasterRequest.SealChunk(
            tail.description().chunk(), SealReason.CHUNK_FULL, new CleanSeal(at(lsn), 0, 0), true));
  }

  private SealDecided decided(MasterCluster.Pending pending) {
    cluster.runUntil(pending::isDone);
    return assertInstanceOf(SealDecided.class, pending.get());
  }

  private static List<StoreId> stores(ChunkInfo chunk) {
    return chunk.description().replicas().stream().map(ReplicaLocation::store).toList();
  }
}
