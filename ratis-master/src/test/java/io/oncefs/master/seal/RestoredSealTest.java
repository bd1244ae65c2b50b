package io.oncefs.master.seal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.model.Replica;
import io.oncefs.protocol.ChunkReply.Fenced;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Seals a restored chunk that is open on stores 1 to 3. Store 4 may have a replica too. */
class RestoredSealTest {
  private static final SearchResult NOTHING =
      new SearchResult(List.of(), List.of(), List.of(), false, null, null, false, List.of());

  private final SealCoordinator coordinator =
      new SealCoordinator(
          new ChunkId(9),
          List.of(replica(1), replica(2), replica(3)),
          true,
          VoteTimeouts.DEFAULT.sealGraceNanos());
  private final List<SealEffect> effects = new ArrayList<>();

  @Test
  void needsNoSearchIfNoReplicaIsEmpty() {
    answer(1, 7, false);
    answer(2, 7, false);
    answer(3, 7, false);
    assertProposed(7, 1, 2, 3);
  }

  @Test
  void searchesBeforeSealingEmptyReplicasAtZero() {
    allReplyEmpty();
    assertEquals(List.of(new SealEffect.Search()), effects);
    searched(
        new SearchResult(
            List.of(), List.of(store(4)), List.of(), false, null, null, false, List.of()));
    assertEquals(List.of(new SealEffect.Search()), effects, "one was not asked");
    searched(NOTHING);
    assertProposed(0);
  }

  @Test
  void fencesAFoundReplicaAndUsesItsPosition() {
    allReplyEmpty();
    searched(
        new SearchResult(
            List.of(replica(4)), List.of(), List.of(), false, null, null, false, List.of()));
    assertEquals(new SealEffect.Fence(store(4), 0), effects.get(effects.size() - 1));
    answer(4, 7, true);
    assertProposed(7, 4);
  }

  @Test
  void waitsForAStoreWithACopyInProgress() {
    answer(1, 0, false);
    answer(2, 0, false);
    effects.addAll(coordinator.unreachable(store(3), 0));
    searched(
        new SearchResult(
            List.of(replica(3)), List.of(), List.of(), false, null, null, false, List.of()));
    assertProposals(List.of());
    assertEquals(List.of(store(3)), coordinator.awaited());
  }

  @Test
  void emptyReplicasDoNotOutvoteOneWithData() {
    answer(1, 7, false);
    answer(2, 0, false);
    answer(3, 0, false);
    assertProposals(List.of());
    searched(NOTHING);
    assertProposed(7, 1);
  }

  @Test
  void ignoresSilentServersIfNoReplicaIsEmpty() {
    SearchResult silent =
        new SearchResult(
            List.of(), List.of(), List.of(store(2), store(3)), false, null, null, false, List.of());
    answer(1, 7, false);
    effects.addAll(coordinator.wake(Set.of(store(2), store(3)), 0));
    searched(silent);
    assertProposed(7, 1);
  }

  @Test
  void waitsForASilentServerIfAReplicaIsEmpty() {
    allReplyEmpty();
    searched(
        new SearchResult(
            List.of(), List.of(), List.of(store(4)), false, null, null, false, List.of()));
    assertProposals(List.of());
  }

  @Test
  void waitsForExpiredStoresThatMayReachTheLostSeal() {
    onlyAShortReplicaReplies();
    searched(NOTHING.withSalvage(at(8), false, List.of(store(3))));
    assertProposals(List.of());
    answer(2, 8, true);
    assertProposed(8, 2);
  }

  @Test
  void sealsBeforeTheLostSealOnceTheOtherStoresAreForgotten() {
    onlyAShortReplicaReplies();
    searched(NOTHING.withSalvage(at(8), false, List.of(store(2), store(3))));
    assertProposed(7, 1);
  }

  private void onlyAShortReplicaReplies() {
    coordinator.expectSuccessor();
    answer(1, 7, false);
    effects.addAll(coordinator.wake(Set.of(store(2), store(3)), 0));
  }

  private void allReplyEmpty() {
    answer(1, 0, false);
    answer(2, 0, false);
    effects.clear();
    answer(3, 0, false);
  }

  private void searched(SearchResult result) {
    effects.addAll(coordinator.searched(result, 0));
  }

  private void answer(int number, long lsn, boolean sealed) {
    Fenced fenced = new Fenced(store(number), new Generation(5), sealed, at(lsn), 0);
    effects.addAll(coordinator.fenced(store(number), fenced, 0));
  }

  private void assertProposed(long lsn, Integer... valid) {
    List<StoreId> stores = Stream.of(valid).map(RestoredSealTest::store).toList();
    assertProposals(List.of(new SealEffect.Propose(at(lsn), stores)));
  }

  private void assertProposals(List<SealEffect> expected) {
    assertEquals(expected, effects.stream().filter(SealEffect.Propose.class::isInstance).toList());
  }

  private static Position at(long lsn) {
    return lsn == 0 ? Position.ZERO : new Position(lsn, lsn * 10, new Digest(lsn));
  }

  private static Replica replica(int number) {
    return new Replica(store(number), new Generation(5));
  }

  private static StoreId store(int number) {
    return new StoreId(new Id128(0, number));
  }
}
