package io.oncefs.master.service;

import static io.oncefs.master.service.FakeServers.at;
import static io.oncefs.master.service.World.store;
import static java.util.function.Predicate.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.log.codec.EntryCodec;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.LogEntry;
import io.oncefs.master.model.Stamp;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterReply.Orders;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.MasterRequest.SettledOrder.Kind;
import io.oncefs.protocol.ReplicaLocation;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a lost majority the tables say less, and other things, than what the servers have. */
class RestoredTest {
  /** By then a new leader was told once more of what is damaged. */
  private static final long REPEATED_MILLIS = 80_000;

  private final World world = new World();
  private ChunkInfo sealed;
  private ChunkId chunk;
  private int spare;

  @BeforeEach
  void aChunkIsSealedOnThreeOfFourServersAndTheMastersAreRestored() {
    for (int i = 1; i <= 4; i++) {
      world.startServer(i, 1);
    }
    sealAnother("/f");
  }

  private void sealAnother(String path) {
    ChunkInfo tail = world.tailAt(path, 7);
    chunk = tail.description().chunk();
    World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
    world.runUntil(pending::isThere);
    sealed = tail;
    world.pass(2_000);
    spare =
        IntStream.rangeClosed(1, 4)
            .filter(each -> !valid().contains(store(each)))
            .findFirst()
            .orElseThrow();
    restore();
  }

  private void restore() {
    world.members.forEach(FakeQuorum.Member::restore);
    world.restart(world.leader());
  }

  /** Open by the tables, on servers that have nothing of it. */
  private ChunkInfo anOpenChunkThatWasMoved() {
    world.pass(3_000);
    ChunkInfo tail = world.tailAt("/moved", 0);
    chunk = tail.description().chunk();
    sealed = tail;
    spare =
        IntStream.rangeClosed(1, 4)
            .filter(each -> !valid().contains(store(each)))
            .findFirst()
            .orElseThrow();
    valid().forEach(world.servers::empty);
    restore();
    return tail;
  }

  @Test
  void anOpenChunkIsSealedWhereItsOnlyReplicaIsThoughNobodyKnewOfThat() {
    ChunkInfo tail = anOpenChunkThatWasMoved();
    world.servers.hold(store(spare), chunk, 7);
    World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
    world.runUntil(pending::isThere);
    assertEquals(at(7), world.describe(tail).sealedAt());
    assertEquals(List.of(store(spare)), valid());
  }

  @Test
  void anOpenChunkIsNotTakenForEmptyBeforeEveryServerHasSaidWhatItHolds() {
    ChunkInfo tail = anOpenChunkThatWasMoved();
    World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
    world.pass(60_000);
    assertTrue(world.describe(tail).isOpen(), "one server is still starting");
    assertEquals(
        List.of(store(spare)), world.nodes.get(0).status().seals().get(0).awaited(), "it is named");
    world.servers.empty(store(spare));
    world.runUntil(pending::isThere);
    assertEquals(at(0), world.describe(tail).sealedAt());
  }

  @Test
  void norWhileAServerIsHeardOfThatHasYetToRegisterAgain() {
    ChunkInfo tail = anOpenChunkThatWasMoved();
    world.servers.empty(store(spare));
    World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
    for (int second = 0; second < 20; second++) {
      world.send(world.leader(), World.heartbeat(5, 1, List.of()));
      world.pass(1_000);
    }
    assertEquals(
        List.of(store(5)), world.nodes.get(world.leader() - 1).status().seals().get(0).awaited());
    world.servers.hold(store(5), chunk, 7);
    world.startServer(5, 1);
    world.runUntil(pending::isThere);
    assertEquals(at(7), world.describe(tail).sealedAt());
  }

  @Test
  void aTailThatOnlyTheLostMastersKnewIsFencedAndKept() {
    ChunkId lost = new ChunkId(chunk.value() + 1);
    ChunkId later = new ChunkId(1_000_000);
    world.servers.holdOpen(store(spare), lost, 3);
    world.servers.holdOpen(store(spare), later, 3);
    world.pass(3_000);
    assertEquals(1, fences(world, lost));
    assertEquals(0, fences(world, later), "these masters may be opening it");
    assertEquals(List.of(), orders(store(spare)).drops());
  }

  /** Nothing else ends the chunk before it, which is open by the tables. */
  @Test
  void soIsOneThatWasPlannedThen() {
    world.pass(3_000);
    ChunkId full = world.tailAt("/full", 7).description().chunk();
    // As a master of release 09ea0a7b logs it.
    var plan = new LogEntry(new Stamp(0, 0), new Command.PlanChunk(full));
    world.runUntil(world.members.get(world.leader() - 1).submit(EntryCodec.encode(plan))::isDone);
    world.pass(100);
    ChunkId planned = look(rows -> new ChunkIndex(rows).plannedSuccessor(full));
    restore();
    world.servers.holdOpen(store(spare), planned, 3);
    world.servers.holdOpen(store(spare), full, 7);
    world.pass(3_000);
    assertEquals(1, fences(world, planned));
    assertEquals(0, fences(world, full), "it is the tail of its file");
  }

  @Test
  void aFenceThatWasRefusedDoesNotWaitForTheNextHour() {
    World hourly = new World(new MaintenanceSettings(20_000, 30_000, 4, 3_600_000, 0.1));
    hourly.startServer(1, 1);
    hourly.members.forEach(FakeQuorum.Member::restore);
    hourly.restart(hourly.leader());
    hourly.servers.holdOpen(store(1), chunk, 3);
    hourly.servers.copy(store(1));
    hourly.pass(REPEATED_MILLIS);
    assertEquals(2, fences(hourly, chunk));
  }

  private static long fences(World in, ChunkId of) {
    return in.servers.asked(ChunkRequest.Fence.class).stream()
        .filter(each -> each.request().chunk().equals(of))
        .count();
  }

  /** It was open in the backup, and is sealed at 7 without the server that is returned. */
  private StoreId aServerIsLateForASeal() {
    world.pass(3_000);
    sealed = world.tailAt("/late", 7);
    chunk = sealed.description().chunk();
    StoreId late = valid().get(2);
    world.servers.silence(late);
    restore();
    world.runUntil(world.seal(sealed, SealReason.REQUESTED, false)::isThere);
    return late;
  }

  @ParameterizedTest
  @CsvSource({"9, false", "5, true"})
  void aReplicaThatCannotFollowASealGoesOnlyIfItIsShorter(long lsn, boolean goes) {
    StoreId late = aServerIsLateForASeal();
    world.servers.hold(late, chunk, lsn);
    world.servers.diverge(late);
    world.pass(3_000);
    assertFalse(isAwaited(late));
    assertEquals(goes, isGarbage(late));
  }

  @Test
  void oneThatNobodyHasLookedAtStaysThoughItsServerIsTakenForLost() {
    StoreId late = aServerIsLateForASeal();
    List<StoreId> others =
        IntStream.rangeClosed(1, 4).mapToObj(World::store).filter(not(late::equals)).toList();
    others.forEach(each -> world.servers.hold(each, chunk, 7));
    world.pass(REPEATED_MILLIS);
    for (StoreId each : others) {
      orders(each).copies().forEach(order -> copied(each, order));
    }
    world.pass(REPEATED_MILLIS);
    assertEquals(3, valid().size());
    assertFalse(isAwaited(late));
    assertFalse(isGarbage(late), "it may have been sealed further on");
  }

  private boolean isAwaited(StoreId store) {
    return look(rows -> new ChunkIndex(rows).isUnconfirmed(store, chunk));
  }

  private boolean isGarbage(StoreId store) {
    return look(
        rows -> rows.rows(ChunkTables.GARBAGE).get(new ReplicaKey(store, chunk.value())) != null);
  }

  private <T> T look(Function<RowSource, T> at) {
    return new TableViews(world.members.get(world.leader() - 1).tables()).read(at);
  }

  /** It may have been taken back since the backup. */
  @Test
  void whatIsInTheTrashHasAllItsTimeAgain() {
    long kept = World.UPKEEP.trashMillis();
    world.ask(world.leader(), new MasterRequest.Delete(world.freshRequest(), "/f", false));
    world.pass(kept - 2_000);
    world.create("/last-before-the-backup");
    restore();
    assertEquals(kept, trash().get(0).leftMillis());
    world.pass(kept - 2_000);
    assertEquals(1, trash().size());
    world.pass(4_000);
    assertEquals(List.of(), trash());
  }

  private List<MasterReply.TrashEntry> trash() {
    return world
        .ask(world.leader(), new MasterRequest.ListTrash(null, 10), MasterReply.Trash.class)
        .entries();
  }

  /** Nobody finishes it: the order for it was lost with the masters. */
  @Test
  void halfACopyMakesRoomForAWholeOne() {
    world.pass(3_000);
    ChunkInfo tail = world.tailAt("/half", 7);
    StoreId half = tail.description().replicas().get(2).store();
    world.servers.copy(half);
    World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
    world.runUntil(pending::isThere);
    world.pass(REPEATED_MILLIS);
    ChunkId id = tail.description().chunk();
    assertTrue(orders(half).drops().stream().anyMatch(each -> each.chunk().equals(id)));
  }

  private List<StoreId> valid() {
    return world.describe(sealed).description().replicas().stream()
        .map(ReplicaLocation::store)
        .toList();
  }

  private Orders orders(StoreId store) {
    return world.ask(
        world.leader(),
        new MasterRequest.FetchOrders(World.CLUSTER, store, new Generation(1), new ChunkId(1), 100),
        Orders.class);
  }

  private void adopted(StoreId store) {
    CopyOrder order = orders(store).copies().get(0);
    assertEquals(chunk, order.chunk().description().chunk());
    copied(store, order);
  }

  private void copied(StoreId store, CopyOrder order) {
    ChunkId copied = order.chunk().description().chunk();
    world.ask(
        world.leader(),
        new MasterRequest.SettleOrders(
            World.CLUSTER,
            store,
            List.of(new SettledOrder(order.number(), copied, Kind.COPIED, at(7)))),
        MasterReply.Noted.class);
  }

  @Test
  void aWholeCopyThatNobodyKnowsOfAnyMoreIsAdopted() {
    world.servers.hold(store(spare), chunk, 7);
    world.pass(3_000);
    adopted(store(spare));
    assertTrue(valid().contains(store(spare)));
  }

  @Test
  void anotherOneStaysAsItIs() {
    world.servers.hold(store(spare), chunk, 8);
    world.pass(3_000);
    Orders orders = orders(store(spare));
    assertEquals(List.of(), orders.copies());
    assertEquals(List.of(), orders.drops(), "it may hold what the others lack");
  }

  @Test
  void noneOfTooManyIsLetGoOfBeforeTheOthersWereSeen() {
    world.servers.hold(store(spare), chunk, 7);
    world.pass(3_000);
    adopted(store(spare));
    world.pass(REPEATED_MILLIS);
    assertEquals(4, valid().size(), "the others may have been moved away since the backup");
    valid().forEach(each -> world.servers.hold(each, chunk, 7));
    world.pass(World.UPKEEP.censusMillis() + 5_000);
    assertEquals(3, valid().size());
  }

  @Test
  void theOneThatIsThereIsKeptWhateverTheTablesSayOfTheOthers() {
    List<StoreId> others = valid();
    others.forEach(world.servers::damage);
    others.forEach(world.servers::empty);
    world.servers.hold(store(spare), chunk, 7);
    world.pass(3_000);
    adopted(store(spare));
    world.pass(World.UPKEEP.censusMillis() + 10_000);
    assertEquals(List.of(store(spare)), valid(), "they are let go of, and it stays");
  }

  @Test
  void aReplicaThatIsMissingAndCouldNotBeAskedForIsNoReasonToLetGoOfAnother() {
    List<StoreId> others = valid();
    others.forEach(world.servers::busy);
    others.forEach(world.servers::empty);
    world.servers.hold(store(spare), chunk, 7);
    world.pass(3_000);
    adopted(store(spare));
    world.pass(REPEATED_MILLIS);
    assertEquals(4, valid().size(), "the spare one may be the only one there is");
  }

  @Test
  void aReplicaWhoseSealIsNotConfirmedIsNoReasonToLetGoOfAnother() {
    for (int i = 1; i <= 4; i++) {
      world.servers.deafen(store(i));
    }
    world.pass(3_000);
    sealAnother("/unconfirmed");
    valid().forEach(world.servers::empty);
    world.servers.hold(store(spare), chunk, 7);
    world.pass(3_000);
    adopted(store(spare));
    world.pass(REPEATED_MILLIS);
    assertEquals(4, valid().size(), "the spare one may be the only one there is");
  }
}
