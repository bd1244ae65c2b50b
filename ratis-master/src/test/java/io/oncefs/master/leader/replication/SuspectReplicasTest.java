package io.oncefs.master.leader.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.StoreId;
import io.oncefs.master.service.MasterCluster;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests suspect replicas whose first check is inconclusive. */
class SuspectReplicasTest {
  private final MasterCluster cluster = new MasterCluster();
  private ChunkInfo sealed;
  private StoreId bad;
  private List<StoreId> others;

  @BeforeEach
  void theFirstOfThreeReplicasIsBad() {
    for (int i = 1; i <= 3; i++) {
      cluster.startServer(i, 1);
    }
    sealed = cluster.tailAt("/f", 7);
    cluster.runUntil(cluster.seal(sealed, SealReason.REQUESTED, false)::isDone);
    cluster.advance(2_000);
    bad = valid().get(0);
    others = valid().subList(1, 3);
    cluster.servers.damage(bad);
  }

  private List<StoreId> valid() {
    return cluster.describe(sealed).description().replicas().stream()
        .map(ReplicaLocation::store)
        .toList();
  }

  private void report() {
    cluster.ask(
        cluster.leader(),
        new MasterRequest.ReportDamage(sealed.description().chunk(), bad),
        MasterReply.Noted.class);
    cluster.advance(2_000);
  }

  private long damagedChunks() {
    return cluster.nodes.get(cluster.leader() - 1).status().repair().damaged();
  }

  @Test
  void rechecksTheOthersAfterTheBadReplicasServerDies() {
    others.forEach(cluster.servers::busy);
    report();
    cluster.servers.silence(bad);
    cluster.advance(65_000);
    assertEquals(1, damagedChunks(), "no replica was verified as intact");
    others.forEach(cluster.servers::free);
    cluster.advance(65_000);
    assertEquals(0, damagedChunks());
  }

  @Test
  void ignoresVerdictsFromAnEarlierLeadership() {
    others.forEach(cluster.servers::busy);
    cluster.servers.setVerifyMillis(5_000);
    report();
    cluster.lead(2);
    cluster.advance(20_000);
    others.forEach(cluster.servers::free);
    report();
    cluster.advance(20_000);
    assertEquals(others, valid());
    cluster.lead(1);
    cluster.advance(2_000);
    assertEquals(0, damagedChunks());
  }

  @Test
  void rechecksTheOthersOnceAnUnrepairableChunkHasAnIntactReplica() {
    others.forEach(cluster.servers::damage);
    report();
    cluster.servers.heal(others.get(0));
    report();
    assertEquals(List.of(others.get(0)), valid());
  }

  @Test
  void repeatedReportsOfUnrepairableChunksDoNotFillTheQueue() {
    others.forEach(cluster.servers::damage);
    List<MasterRequest> reports = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      ChunkInfo more = cluster.tailAt("/f" + i, 7);
      cluster.runUntil(cluster.seal(more, SealReason.REQUESTED, false)::isDone);
      reports.add(new MasterRequest.ReportDamage(more.description().chunk(), bad));
    }
    cluster.advance(5_000);
    reports.forEach(each -> cluster.ask(1, each));
    cluster.advance(5_000);
    assertEquals(150, damagedChunks());
    cluster.servers.setVerifyMillis(1_000);
    reports.forEach(each -> cluster.ask(1, each));
    cluster.advance(150_000);
    assertEquals(150 + 100, cluster.metrics.get(0).counter("master.bad-replicas").getCount());
    assertEquals(150, damagedChunks());
  }

  @Test
  void alsoRemovesABadReplicaFoundDuringTheCheck() {
    cluster.servers.damage(others.get(0));
    report();
    assertEquals(List.of(others.get(1)), valid());
  }
}
