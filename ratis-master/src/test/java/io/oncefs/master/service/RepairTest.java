package io.oncefs.master.service;

import static io.oncefs.master.service.FakeServers.at;
import static io.oncefs.master.service.World.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterReply.DropOrder;
import io.oncefs.protocol.MasterReply.Orders;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.MasterRequest.SettledOrder.Kind;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.ServerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader does about sealed chunks whose servers come and go. */
class RepairTest {
  private static final long PATIENCE = World.UPKEEP.repairAfterMillis();

  private final World world = new World();
  private ChunkInfo sealed;
  private ChunkId chunk;

  @BeforeEach
  void aChunkIsSealedOnThreeOfFourServers() {
    for (int i = 1; i <= 4; i++) {
      world.startServer(i, 1);
    }
    ChunkInfo tail = world.tailAt("/f", 7);
    chunk = tail.description().chunk();
    World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
    world.runUntil(pending::isThere);
    sealed = world.describe(tail);
    world.pass(2_000);
  }

  private Set<Integer> valid() {
    return holders(world.describe(sealed));
  }

  private static Set<Integer> holders(ChunkInfo chunk) {
    return numbers(chunk.description().replicas().stream().map(ReplicaLocation::store).toList());
  }

  private static Set<Integer> numbers(List<StoreId> stores) {
    return IntStream.rangeClosed(1, 9)
        .boxed()
        .filter(each -> stores.contains(store(each)))
        .collect(Collectors.toSet());
  }

  private int spare() {
    return IntStream.rangeClosed(1, 4)
        .filter(each -> !valid().contains(each))
        .findFirst()
        .orElse(0);
  }

  private Orders orders(int server, long generation) {
    return world.ask(
        world.leader(),
        new MasterRequest.FetchOrders(
            World.CLUSTER, store(server), new Generation(generation), new ChunkId(1), 100),
        Orders.class);
  }

  private void settle(int server, long number, Kind kind, Position at) {
    world.ask(
        world.leader(),
        new MasterRequest.SettleOrders(
            World.CLUSTER, store(server), List.of(new SettledOrder(number, chunk, kind, at))),
        MasterReply.Noted.class);
  }

  @Test
  void aLostServersReplicaIsMadeAnewElsewhereAndItsOwnIsLetGoOf() {
    int spare = spare();
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(PATIENCE / 2);
    assertEquals(List.of(), orders(spare, 1).copies(), "it may come back");
    world.pass(PATIENCE / 2 + 3_000);
    CopyOrder order = orders(spare, 1).copies().get(0);
    assertEquals(sealed.sealedAt(), order.chunk().sealedAt());
    assertTrue(valid().contains(lost), "until there is another one");
    settle(spare, order.number(), Kind.COPIED, at(7));
    assertTrue(valid().contains(spare));
    world.pass(3_000);
    assertEquals(Set.of(1, 2, 3, 4).size() - 1, valid().size());
    assertTrue(!valid().contains(lost));
    assertEquals(0, world.nodes.get(0).status().repair().underGoal());
  }

  @Test
  void whatComesBackTooLateIsDropped() {
    int spare = spare();
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(PATIENCE + 3_000);
    settle(spare, orders(spare, 1).copies().get(0).number(), Kind.COPIED, at(7));
    world.pass(3_000);
    world.servers.revive(store(lost));
    world.startServer(lost, 2);
    assertEquals(List.of(chunk), orders(lost, 2).drops().stream().map(DropOrder::chunk).toList());
  }

  @Test
  void whatComesBackInTimeMakesACopyOneTooMany() {
    int spare = spare();
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(PATIENCE + 3_000);
    long number = orders(spare, 1).copies().get(0).number();
    world.servers.revive(store(lost));
    world.startServer(lost, 2);
    settle(spare, number, Kind.COPIED, at(7));
    world.pass(3_000);
    assertEquals(3, valid().size());
    assertEquals(0, world.nodes.get(0).status().repair().underGoal());
  }

  @Test
  void aServerThatComesWithANewDiskIsTakenForLostAtOnce() {
    int spare = spare();
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(World.LEASE_MILLIS + 1_000);
    registerAtTheAddressOf(lost);
    world.send(world.leader(), World.heartbeat(9, 1, List.of()));
    world.pass(2_000);
    assertEquals(1, orders(spare, 1).copies().size());
  }

  @Test
  void whatOnceWasAtTheAddressOfASilentServerDoesNotReplaceIt() {
    int spare = spare();
    int silent = valid().iterator().next();
    registerAtTheAddressOf(silent);
    world.servers.silence(store(silent));
    world.pass(World.LEASE_MILLIS + 5_000);
    assertEquals(List.of(), orders(spare, 1).copies(), "it may come back");
  }

  private void registerAtTheAddressOf(int server) {
    var other =
        new MasterRequest.RegisterServer(
            World.CLUSTER,
            store(9),
            new Generation(1),
            0,
            "server" + server + ":9650",
            "",
            "",
            null);
    world.ask(world.leader(), other, MasterReply.Registered.class);
  }

  @Test
  void aCopyThatFailsIsTriedAgainOnceItsRestIsGone() {
    int spare = spare();
    world.servers.silence(store(valid().iterator().next()));
    world.pass(PATIENCE + 3_000);
    long first = orders(spare, 1).copies().get(0).number();
    settle(spare, first, Kind.NOT_COPIED, Position.ZERO);
    world.pass(3_000);
    assertEquals(List.of(), orders(spare, 1).copies(), "its rest is still there");
    settle(spare, orders(spare, 1).drops().get(0).number(), Kind.DROPPED, Position.ZERO);
    world.pass(3_000);
    assertEquals(List.of(), orders(spare, 1).copies(), "it would say the same at once");
    world.pass(10_000);
    assertTrue(orders(spare, 1).copies().get(0).number() > first);
  }

  @Test
  void aServerThatCannotMakeACopyIsPassedOverForAnother() {
    int lost = valid().iterator().next();
    int spare = spare();
    world.servers.silence(store(lost));
    world.pass(PATIENCE + 3_000);
    CopyOrder refused = orders(spare, 1).copies().get(0);
    world.startServer(5, 1);
    settle(spare, refused.number(), Kind.NOT_COPIED, Position.ZERO);
    settle(spare, orders(spare, 1).drops().get(0).number(), Kind.DROPPED, Position.ZERO);
    world.pass(3_000);
    assertEquals(List.of(), orders(spare, 1).copies());
    assertEquals(1, orders(5, 1).copies().size());
  }

  @Test
  void aLeaderThatHasJustStartedWaitsForServersItHasNotHeardOfYet() {
    int spare = spare();
    List<Integer> all = List.copyOf(valid());
    world.servers.silence(store(all.get(0)));
    world.servers.silence(store(all.get(1)));
    world.restart(world.leader());
    world.pass(World.LEASE_MILLIS - 2_000);
    assertEquals(List.of(), orders(spare, 1).copies(), "they may be about to speak");
    world.pass(4_000);
    assertEquals(1, orders(spare, 1).copies().size(), "one replica is left for a lease now");
  }

  @Test
  void aLeaderThatHasJustStartedLetsCopiesOnTheirWayGoOn() {
    int spare = spare();
    world.servers.silence(store(valid().iterator().next()));
    world.pass(PATIENCE + 3_000);
    CopyOrder order = orders(spare, 1).copies().get(0);
    world.servers.silence(store(spare));
    world.restart(world.leader());
    world.pass(2_000);
    assertEquals(List.of(order), orders(spare, 1).copies());
  }

  @Test
  void whatMayNotBeDroppedYetHoldsUpNothingBehindIt() {
    ChunkInfo other = world.tailAt("/g", 5);
    List<StoreId> both =
        Stream.of(sealed, other)
            .flatMap(each -> each.description().replicas().stream())
            .map(ReplicaLocation::store)
            .toList();
    int two =
        IntStream.rangeClosed(1, 4).filter(each -> count(both, each) == 2).findFirst().orElse(0);
    World.Pending pending = world.seal(other, SealReason.REQUESTED, false);
    world.runUntil(pending::isThere);
    world.servers.damage(store(two));
    report(two);
    world.ask(
        world.leader(),
        new MasterRequest.Delete(world.freshRequest(), "/g", true),
        MasterReply.Deleted.class);
    world.pass(World.UPKEEP.trashMillis() + 3_000);
    valid().forEach(each -> world.servers.silence(store(each)));
    world.pass(World.LEASE_MILLIS + 1_000);
    Orders first = page(two, new ChunkId(1));
    assertEquals(
        List.of(other.description().chunk()),
        first.drops().stream().map(DropOrder::chunk).toList());
  }

  private static long count(List<StoreId> stores, int server) {
    return stores.stream().filter(each -> each.equals(store(server))).count();
  }

  /** With room for one order of each kind. */
  private Orders page(int server, ChunkId from) {
    return world.ask(
        world.leader(),
        new MasterRequest.FetchOrders(World.CLUSTER, store(server), new Generation(1), from, 1),
        Orders.class);
  }

  @Test
  void aNewLeaderGoesOn() {
    int spare = spare();
    world.servers.silence(store(valid().iterator().next()));
    world.pass(PATIENCE + 3_000);
    long number = orders(spare, 1).copies().get(0).number();
    world.lead(2);
    world.pass(3_000);
    assertEquals(number, orders(spare, 1).copies().get(0).number());
    settle(spare, number, Kind.COPIED, at(7));
    assertTrue(valid().contains(spare));
  }

  @Test
  void aServerThatIsDrainedLosesItsReplicasOnceTheyAreElsewhere() {
    int spare = spare();
    int drained = valid().iterator().next();
    ChunkInfo open = world.openTail(world.create("/g"), null);
    world.ask(
        world.leader(),
        new MasterRequest.AssignDuty(store(drained), AdminState.LEAVING, 0),
        MasterReply.Noted.class);
    world.pass(3_000);
    assertTrue(valid().contains(drained), "until there is another one");
    settle(spare, orders(spare, 1).copies().get(0).number(), Kind.COPIED, at(7));
    world.pass(3_000);
    assertTrue(!valid().contains(drained));
    assertEquals(
        List.of(chunk), orders(drained, 1).drops().stream().map(DropOrder::chunk).toList());
    boolean wasThere =
        open.description().replicas().stream()
            .anyMatch(each -> each.store().equals(store(drained)));
    assertEquals(wasThere, !world.describe(open).isOpen(), "what was open there is sealed");
  }

  @Test
  void nothingIsTakenAwayForAReplicaOnAServerThatHasJustFallenSilent() {
    int spare = spare();
    List<Integer> all = List.copyOf(valid());
    assign(all.get(0), AdminState.LEAVING, 0);
    world.pass(3_000);
    long number = orders(spare, 1).copies().get(0).number();
    world.servers.silence(store(all.get(1)));
    world.pass(4_000);
    settle(spare, number, Kind.COPIED, at(7));
    world.pass(3_000);
    assertEquals(Set.of(1, 2, 3, 4), valid(), "its lease runs, but nobody hears of it");
    world.servers.revive(store(all.get(1)));
    world.pass(3_000);
    assertEquals(3, valid().size());
  }

  /** Says that the open chunk's second replica does not read; returns whether it is open still. */
  private boolean isOpenThoughDamaged(ChunkInfo open) {
    StoreId holder = open.description().replicas().get(1).store();
    world.ask(
        world.leader(),
        new MasterRequest.ReportDamage(open.description().chunk(), holder),
        MasterReply.Noted.class);
    world.pass(1_000);
    return world.describe(open).isOpen();
  }

  @Test
  void anOpenChunkOfWhichAReplicaDoesNotReadIsSealedSoThatItCanBeRepaired() {
    assertFalse(isOpenThoughDamaged(world.tailAt("/finished", 5)));
  }

  /** Who read it says so once, and its server may not have noticed. */
  @Test
  void aReplicaOfAnOpenChunkThatDoesNotReadIsLookedAtOnceThatIsSealed() {
    ChunkInfo open = world.tailAt("/finished", 5);
    assertFalse(isOpenThoughDamaged(open));
    world.pass(120_000);
    StoreId holder = open.description().replicas().get(1).store();
    assertTrue(
        world.servers.asked(ChunkRequest.Verify.class).stream()
            .anyMatch(each -> each.store().equals(holder)));
  }

  @Test
  void aReaderThatIsBrokenItselfDoesNotHaveOneTailAfterTheOtherSealed() {
    ChunkInfo first = world.tailAt("/read", 5);
    assertFalse(isOpenThoughDamaged(first));
    ChunkInfo next = world.openTail(first.description().file(), first.description().chunk());
    world.servers.stand(next.description().chunk(), 5);
    assertTrue(isOpenThoughDamaged(next));
    assertFalse(isOpenThoughDamaged(world.tailAt("/other", 5)));
    world.pass(60_000);
    assertFalse(isOpenThoughDamaged(next));
  }

  private MasterReply assign(int server, AdminState adminState, long millis) {
    return world.ask(
        world.leader(), new MasterRequest.AssignDuty(store(server), adminState, millis));
  }

  private ServerInfo info(int server) {
    return world
        .ask(world.leader(), new MasterRequest.ListServers(), MasterReply.Servers.class)
        .servers()
        .stream()
        .filter(each -> each.store().equals(store(server)))
        .findFirst()
        .orElse(null);
  }

  @Test
  void aServerIsSaidToHaveLeftOnceNothingDependsOnItAndTheNextLeaderKnows() {
    int spare = spare();
    int leaving = valid().iterator().next();
    assertInstanceOf(MasterReply.Noted.class, assign(leaving, AdminState.LEAVING, 0));
    world.pass(3_000);
    assertEquals(AdminState.LEAVING, info(leaving).duty());
    assertEquals(1, info(leaving).depending());
    world.lead(2);
    world.pass(3_000);
    assertEquals(AdminState.LEAVING, info(leaving).duty());
    settle(spare, orders(spare, 1).copies().get(0).number(), Kind.COPIED, at(7));
    world.pass(80_000);
    assertEquals(AdminState.LEFT, info(leaving).duty());
    assertEquals(0, info(leaving).depending());
    ChunkInfo tail = world.openTail(world.create("/h"), null);
    assertTrue(
        tail.description().replicas().stream()
            .noneMatch(each -> each.store().equals(store(leaving))),
        "nothing new goes there");
  }

  @Test
  void aServerInMaintenanceIsWaitedForUntilItsEnd() {
    int spare = spare();
    int away = valid().iterator().next();
    long length = PATIENCE + 20_000;
    assertInstanceOf(MasterReply.Noted.class, assign(away, AdminState.MAINTENANCE, length));
    world.pass(3_000);
    assertEquals(0, info(away).depending(), "it is safe to stop");
    world.servers.silence(store(away));
    world.pass(PATIENCE + 10_000);
    assertEquals(List.of(), orders(spare, 1).copies());
    assertEquals(AdminState.MAINTENANCE, info(away).duty());
    world.pass(PATIENCE);
    assertEquals(AdminState.IN_SERVICE, info(away).duty(), "it ends by itself");
    assertEquals(1, orders(spare, 1).copies().size());
  }

  @Test
  void oneServerOfThreeIsSafeToStopInItsMaintenance() {
    int away = valid().iterator().next();
    world.servers.silence(store(spare()));
    world.pass(World.LEASE_MILLIS + 3_000);
    ChunkInfo open = world.tailAt("/g", 7);
    assertEquals(valid(), holders(open));
    assertInstanceOf(MasterReply.Noted.class, assign(away, AdminState.MAINTENANCE, 60_000));
    world.pass(4_000);
    assertFalse(world.describe(open).isOpen(), "its file goes on elsewhere");
    assertEquals(0, info(away).depending(), "it is safe to stop");

    ChunkInfo next = next(open);
    world.servers.stand(next.description().chunk(), 7);
    assertEquals(2, holders(next).size());
    world.pass(40_000);
    assertTrue(world.describe(next).isOpen(), "it is as wide as it can be");
    world.pass(20_000);
    assertFalse(world.describe(next).isOpen(), "the maintenance is over");
    assertEquals(3, holders(next(next)).size());
  }

  @Test
  void aTailThatCouldHaveMoreReplicasIsCountedUntilItHas() {
    int away = valid().iterator().next();
    world.servers.silence(store(spare()));
    world.servers.silence(store(away));
    world.pass(World.LEASE_MILLIS + 3_000);
    ChunkInfo open = world.tailAt("/g", 7);
    assertEquals(2, holders(open).size());
    world.pass(3_000);
    assertEquals(0, shortTails(), "there is no third server");
    world.servers.revive(store(away));
    world.startServer(away, 2);
    boolean counted = false;
    for (int i = 0; i < 30 && !counted; i++) {
      world.pass(100);
      counted = shortTails() == 1;
    }
    assertTrue(counted);
    world.pass(3_000);
    assertEquals(0, shortTails());
    assertEquals(3, holders(next(open)).size());
  }

  @Test
  void aNewLeaderSaysWhetherItHasCounted() {
    assertTrue(world.nodes.get(0).status().counted());
    world.lead(2);
    world.pass(2_000);
    assertTrue(world.nodes.get(1).status().counted());
    assertFalse(world.nodes.get(0).status().counted(), "it does not lead any more");
  }

  @Test
  void aServerInMaintenanceTakesATailThatHadTooFewReplicasWithoutIt() {
    List<Integer> holders = List.copyOf(valid());
    int away = holders.get(0);
    world.servers.silence(store(spare()));
    assign(away, AdminState.MAINTENANCE, 100 * PATIENCE);
    world.pass(World.LEASE_MILLIS + 3_000);
    ChunkInfo before = world.openTail(world.create("/before"), null);
    assertFalse(holders(before).contains(away), "there are enough without it");
    world.servers.silence(store(holders.get(1)));
    world.pass(World.LEASE_MILLIS + 3_000);
    ChunkInfo tail = world.openTail(world.create("/h"), null);
    assertEquals(Set.of(away, holders.get(2)), holders(tail));
  }

  private long shortTails() {
    return world.nodes.get(world.leader() - 1).status().shortTails();
  }

  private ChunkInfo next(ChunkInfo sealed) {
    return world.openTail(sealed.description().file(), sealed.description().chunk());
  }

  /** Lets the spare server be switched off for maintenance while it has a copy to make. */
  private CopyOrder copyOfAServerThatRests(int spare) {
    world.servers.silence(store(valid().iterator().next()));
    world.pass(PATIENCE + 3_000);
    CopyOrder order = orders(spare, 1).copies().get(0);
    assertInstanceOf(
        MasterReply.Noted.class, assign(spare, AdminState.MAINTENANCE, 100 * PATIENCE));
    world.servers.silence(store(spare));
    return order;
  }

  @Test
  void aCopyThatAServerInMaintenanceWasToMakeIsMadeByAnother() {
    int spare = spare();
    copyOfAServerThatRests(spare);
    world.startServer(5, 1);
    world.pass(World.LEASE_MILLIS / 2);
    assertEquals(List.of(), orders(5, 1).copies(), "its lease runs");
    world.pass(World.LEASE_MILLIS / 2 + 4_000);
    assertEquals(1, orders(5, 1).copies().size());
  }

  @Test
  void aLeaderThatHasJustStartedLetsCopiesInMaintenanceGoOn() {
    int spare = spare();
    CopyOrder order = copyOfAServerThatRests(spare);
    world.restart(world.leader());
    world.pass(2_000);
    assertEquals(List.of(order), orders(spare, 1).copies(), "it may be about to speak");
  }

  @Test
  void forgettingAServerAgainSucceedsAlsoAtANewLeader() {
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(World.LEASE_MILLIS + 3_000);
    assertInstanceOf(MasterReply.Noted.class, assign(lost, AdminState.FORGOTTEN, 0));
    assertInstanceOf(MasterReply.Noted.class, assign(lost, AdminState.FORGOTTEN, 0));
    world.restart(world.leader());
    world.pass(2_000);
    assertInstanceOf(MasterReply.Noted.class, assign(lost, AdminState.FORGOTTEN, 0));
    assertInstanceOf(MasterReply.Failed.class, assign(lost, AdminState.IN_SERVICE, 0));
  }

  @Test
  void whatIsForgottenIsReplacedAtOnceAndDoesNotComeBack() {
    int spare = spare();
    int lost = valid().iterator().next();
    MasterReply.Failed alive =
        assertInstanceOf(MasterReply.Failed.class, assign(lost, AdminState.FORGOTTEN, 0));
    assertEquals(MasterReply.Failed.Code.INVALID, alive.code());
    world.servers.silence(store(lost));
    world.pass(World.LEASE_MILLIS + 3_000);
    assertEquals(List.of(), orders(spare, 1).copies(), "it may come back");
    assertInstanceOf(MasterReply.Noted.class, assign(lost, AdminState.FORGOTTEN, 0));
    world.pass(3_000);
    assertEquals(1, orders(spare, 1).copies().size());
    assertNull(info(lost));
    MasterReply.Failed back =
        assertInstanceOf(
            MasterReply.Failed.class, world.ask(world.leader(), World.registration(lost, 2)));
    assertTrue(back.message().contains("forgotten"), back.message());
  }

  @Test
  void whatAForgottenServerWasToDropIsNotKeptInMind() {
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(World.LEASE_MILLIS + 3_000);
    assertInstanceOf(MasterReply.Noted.class, assign(lost, AdminState.FORGOTTEN, 0));
    world.ask(
        world.leader(),
        new MasterRequest.Delete(world.freshRequest(), "/f", false),
        MasterReply.Deleted.class);
    world.pass(World.UPKEEP.trashMillis() + 5_000);
    assertFalse(toldToDrop().contains(lost));
    assertFalse(toldToDrop().isEmpty(), "the others come for theirs");
  }

  private Set<Integer> toldToDrop() {
    return new TableViews(world.members.get(0).tables())
        .read(
            rows ->
                IntStream.rangeClosed(1, 4)
                    .filter(each -> new ChunkIndex(rows).hasOrders(store(each)))
                    .boxed()
                    .collect(Collectors.toSet()));
  }

  @Test
  void theOnlyServerThatHasAChunkIsNotForgotten() {
    List<Integer> all = List.copyOf(valid());
    all.forEach(each -> world.servers.silence(store(each)));
    world.pass(World.LEASE_MILLIS + 4_000);
    MasterReply.Failed refused =
        assertInstanceOf(MasterReply.Failed.class, assign(all.get(0), AdminState.FORGOTTEN, 0));
    assertTrue(refused.message().contains(chunk.toString()), refused.message());
  }

  @Test
  void aServerIsNotForgottenWhileTheOthersMayJustHaveDied() {
    List<Integer> all = List.copyOf(valid());
    int lost = all.get(0);
    world.servers.silence(store(lost));
    world.pass(World.LEASE_MILLIS + 4_000);
    all.forEach(each -> world.servers.silence(store(each)));
    world.pass(4_000);
    MasterReply.Failed early =
        assertInstanceOf(MasterReply.Failed.class, assign(lost, AdminState.FORGOTTEN, 0));
    assertEquals(MasterReply.Failed.Code.UNAVAILABLE, early.code(), early.message());
    world.pass(World.LEASE_MILLIS);
    MasterReply.Failed refused =
        assertInstanceOf(MasterReply.Failed.class, assign(lost, AdminState.FORGOTTEN, 0));
    assertEquals(MasterReply.Failed.Code.INVALID, refused.code(), refused.message());
    all.stream().skip(1).forEach(each -> world.servers.revive(store(each)));
    world.pass(4_000);
    assertInstanceOf(MasterReply.Noted.class, assign(lost, AdminState.FORGOTTEN, 0));
  }

  @Test
  void aServerIsNotForgottenWhileTheOtherReplicasAreBad() {
    List<Integer> all = List.copyOf(valid());
    world.servers.silence(store(all.get(0)));
    world.pass(World.LEASE_MILLIS + 4_000);
    all.stream().skip(1).forEach(each -> world.servers.damage(store(each)));
    report(all.get(1));
    MasterReply.Failed refused =
        assertInstanceOf(MasterReply.Failed.class, assign(all.get(0), AdminState.FORGOTTEN, 0));
    assertTrue(refused.message().contains(chunk.toString()), refused.message());
  }

  @Test
  void aServerIsNotForgottenWhileAllOtherReplicasAreSaidToBeBad() {
    List<Integer> all = List.copyOf(valid());
    world.servers.silence(store(all.get(0)));
    world.pass(World.LEASE_MILLIS + 4_000);
    all.stream().skip(1).forEach(each -> world.servers.busy(store(each)));
    all.stream().skip(1).forEach(this::report);
    assertInstanceOf(MasterReply.Failed.class, assign(all.get(0), AdminState.FORGOTTEN, 0));
    world.servers.free(store(all.get(1)));
    world.pass(65_000);
    assertInstanceOf(MasterReply.Noted.class, assign(all.get(0), AdminState.FORGOTTEN, 0));
  }

  private void report(int server) {
    world.ask(
        world.leader(),
        new MasterRequest.ReportDamage(chunk, store(server)),
        MasterReply.Noted.class);
    world.pass(2_000);
  }

  @Test
  void aDamagedReplicaGoesOnceAnotherWasSeenToBeWhole() {
    int bad = valid().iterator().next();
    world.servers.damage(store(bad));
    report(bad);
    assertTrue(!valid().contains(bad));
    assertEquals(List.of(chunk), orders(bad, 1).drops().stream().map(DropOrder::chunk).toList());
    assertEquals(1, orders(spare(bad), 1).copies().size(), "it is replaced");
  }

  private int spare(int bad) {
    return IntStream.rangeClosed(1, 4)
        .filter(each -> each != bad && !valid().contains(each))
        .findFirst()
        .orElse(0);
  }

  /**
   * Two servers have it, though one would do; the first one's replica is bad, and said to be.
   *
   * @param reading does something to the first server before it is to read that
   */
  private List<Integer> oneOfTwoIsSaidToBeBad(Consumer<StoreId> reading) {
    FileOptions single = new FileOptions(1, 1, 0);
    MasterReply.Status file =
        world.ask(
            world.leader(),
            new MasterRequest.CreateFile(world.freshRequest(), "/single", single, true, true),
            MasterReply.Status.class);
    ChunkInfo tail = world.tailAt(file.status().file(), 7);
    chunk = tail.description().chunk();
    world.runUntil(world.seal(tail, SealReason.REQUESTED, false)::isThere);
    sealed = world.describe(tail);
    int first = valid().iterator().next();
    assign(first, AdminState.LEAVING, 0);
    world.pass(3_000);
    int second =
        IntStream.rangeClosed(1, 4)
            .filter(each -> orders(each, 1).copies().stream().anyMatch(this::isOfChunk))
            .findFirst()
            .orElseThrow();
    assign(first, AdminState.IN_SERVICE, 0);
    world.servers.damage(store(first));
    reading.accept(store(first));
    report(first);
    CopyOrder order =
        orders(second, 1).copies().stream().filter(this::isOfChunk).findFirst().orElseThrow();
    settle(second, order.number(), Kind.COPIED, at(7));
    return List.of(first, second);
  }

  private boolean isOfChunk(CopyOrder order) {
    return order.chunk().description().chunk().equals(chunk);
  }

  @Test
  void aReplicaIsNotOneTooManyWhileAnotherMayBeBad() {
    List<Integer> both = oneOfTwoIsSaidToBeBad(first -> world.servers.readFor(5_000));
    world.pass(2_000);
    assertTrue(valid().contains(both.get(1)), "the other one is being read");
    world.pass(15_000);
    assertEquals(Set.of(both.get(1)), valid(), "only the second one was seen to be whole");
  }

  @Test
  void aReplicaIsNotOneTooManyBecauseAnotherThatMayBeBadCannotBeReadNow() {
    List<Integer> both = oneOfTwoIsSaidToBeBad(world.servers::busy);
    world.pass(10_000);
    assertTrue(valid().contains(both.get(1)), "nobody knows yet how the other one reads");
    world.servers.free(store(both.get(0)));
    world.pass(65_000);
    assertEquals(Set.of(both.get(1)), valid(), "only the second one was seen to be whole");
  }

  @Test
  void aNewLeaderTakesNoReplicaForOneTooManyBeforeItCanKnowWhichAreBad() {
    List<Integer> both = oneOfTwoIsSaidToBeBad(first -> world.servers.readFor(5_000));
    world.lead(2);
    world.pass(50_000);
    assertTrue(valid().contains(both.get(1)), "the first one's server told only the last leader");
    report(both.get(0));
    world.pass(15_000);
    assertEquals(Set.of(both.get(1)), valid(), "only the second one was seen to be whole");
  }

  @Test
  void aDamagedReplicaIsReadAgainWhenNoOtherCouldBeReadNow() {
    List<Integer> all = List.copyOf(valid());
    int bad = all.get(0);
    world.servers.damage(store(bad));
    all.stream().skip(1).forEach(each -> world.servers.busy(store(each)));
    report(bad);
    assertEquals(Set.copyOf(all), valid());
    all.stream().skip(1).forEach(each -> world.servers.free(store(each)));
    world.pass(65_000);
    assertFalse(valid().contains(bad));
  }

  @Test
  void aReplicaOfALostServerGoesThoughItWasSaidToBeBad() {
    int spare = spare();
    int lost = valid().iterator().next();
    world.servers.busy(store(lost));
    report(lost);
    world.servers.silence(store(lost));
    world.pass(PATIENCE + 3_000);
    settle(spare, orders(spare, 1).copies().get(0).number(), Kind.COPIED, at(7));
    world.pass(3_000);
    assertFalse(valid().contains(lost));
  }

  @Test
  void aFalseAlarmChangesNothing() {
    Set<Integer> before = valid();
    report(before.iterator().next());
    assertEquals(before, valid());
  }

  @Test
  void aDamagedReplicaStaysWhileNoOtherIsSeenToBeWhole() {
    Set<Integer> before = valid();
    before.forEach(each -> world.servers.damage(store(each)));
    before.forEach(this::report);
    assertEquals(before, valid());
    assertEquals(1, world.nodes.get(0).status().repair().damaged());
  }

  @Test
  void damagedChunksThatNobodyCanCopyKeepNoOtherFromItsCopy() {
    int spare = spare();
    List<Integer> holders = List.copyOf(valid());
    int lost = holders.get(0);
    int damaged = holders.get(1);
    int other = holders.get(2);
    for (int each : List.of(spare, other)) {
      assign(each, AdminState.MAINTENANCE, 100 * PATIENCE);
    }
    for (int i = 0; i < 40; i++) {
      ChunkInfo tail = world.tailAt("/damaged" + i, 7);
      world.runUntil(world.seal(tail, SealReason.REQUESTED, false)::isThere);
      assertEquals(Set.of(lost, damaged), holders(world.describe(tail)));
    }
    world.servers.damage(store(damaged));
    world.servers.silence(store(lost));
    world.pass(PATIENCE + 3_000);
    assign(other, AdminState.IN_SERVICE, 0);
    world.pass(3_000);
    assign(spare, AdminState.IN_SERVICE, 0);
    boolean ordered = false;
    for (int second = 0; second < 60 && !ordered; second++) {
      world.pass(1_000);
      ordered = orders(spare, 1).copies().stream().anyMatch(this::isOfChunk);
      failToCopy(spare, damaged);
      failToCopy(other, damaged);
    }
    assertTrue(ordered, "it has lost one of three replicas");
  }

  /** A server cannot make any of its copies: all it reads is damaged, as their source finds out. */
  private void failToCopy(int server, int source) {
    List<SettledOrder> settled = new ArrayList<>();
    Orders orders = orders(server, 1);
    for (CopyOrder each : orders.copies()) {
      ChunkId copied = each.chunk().description().chunk();
      world.ask(
          world.leader(),
          new MasterRequest.ReportDamage(copied, store(source)),
          MasterReply.Noted.class);
      settled.add(new SettledOrder(each.number(), copied, Kind.NOT_COPIED, Position.ZERO));
    }
    for (DropOrder each : orders.drops()) {
      settled.add(new SettledOrder(each.number(), each.chunk(), Kind.DROPPED, Position.ZERO));
    }
    world.ask(
        world.leader(),
        new MasterRequest.SettleOrders(World.CLUSTER, store(server), settled),
        MasterReply.Noted.class);
  }

  @Test
  void aDamagedChunkIsNotCountedAnyMoreOnceItsFileIsGone() {
    Set<Integer> before = valid();
    before.forEach(each -> world.servers.damage(store(each)));
    report(before.iterator().next());
    world.pass(2_000);
    assertEquals(1, world.nodes.get(0).status().repair().damaged());
    world.ask(
        world.leader(),
        new MasterRequest.Delete(world.freshRequest(), "/f", false),
        MasterReply.Deleted.class);
    world.pass(World.UPKEEP.trashMillis() + 5_000);
    assertEquals(0, world.nodes.get(0).status().repair().damaged());
  }

  @Test
  void aCensusFindsWhatIsNobodys() {
    valid().forEach(each -> world.servers.hold(store(each), chunk, 7));
    world.servers.hold(store(spare()), chunk, 7);
    world.pass(3_000);
    assertEquals(
        List.of(chunk), orders(spare(), 1).drops().stream().map(DropOrder::chunk).toList());
  }

  @Test
  void aCensusFindsWhatIsMissingAndWhatIsDifferent() {
    List<Integer> holders = List.copyOf(valid());
    holders.forEach(each -> world.servers.damage(store(each)));
    world.servers.hold(store(holders.get(0)), chunk, 7);
    world.servers.hold(store(holders.get(1)), chunk, 6);
    world.servers.hold(store(holders.get(2)), new ChunkId(99), 6);
    world.servers.hold(store(spare()), chunk, 7);
    world.pass(3_000);
    List<StoreId> verified =
        world.servers.asked(ChunkRequest.Verify.class).stream()
            .map(FakeServers.Asked::store)
            .distinct()
            .toList();
    assertTrue(verified.contains(store(holders.get(1))), "it is different");
    assertTrue(verified.contains(store(holders.get(2))), "it is missing");
    assertEquals(List.of(), orders(spare(), 1).drops(), "it is nobody's, but the only whole one");
    assertEquals(List.of(), orders(holders.get(2), 1).drops(), "it may be given yet");
  }

  @Test
  void aCensusGoesOverMoreThanOnePageHoldsAndMoreThanThereAre() {
    List<Integer> holders = List.copyOf(valid());
    List<ChunkId> sealedHere = new ArrayList<>();
    for (int i = 0; i < 700; i++) {
      ChunkInfo tail = world.tailAt("/more" + i, 7);
      World.Pending pending = world.seal(tail, SealReason.REQUESTED, false);
      world.runUntil(pending::isThere);
      if (world.describe(tail).description().replicas().stream()
          .anyMatch(each -> each.store().equals(store(holders.get(0))))) {
        sealedHere.add(tail.description().chunk());
      }
    }
    sealedHere.add(chunk);
    ChunkId missing = sealedHere.get(sealedHere.size() - 2);
    sealedHere.forEach(each -> world.servers.hold(store(holders.get(0)), each, 7));
    world.servers.empty(store(spare()));
    world.servers.hold(store(holders.get(0)), missing, 6);
    world.pass(62_000);
    assertTrue(sealedHere.size() > 501, "one page is not enough for " + sealedHere.size());
    assertEquals(
        List.of(missing), doubted(holders.get(0)), "all but one are there, and that is doubted");
    assertTrue(doubted(spare()).size() > 501, "all of those that are not there are doubted");
  }

  private List<ChunkId> doubted(int server) {
    return world.servers.asked(ChunkRequest.Verify.class).stream()
        .filter(each -> each.store().equals(store(server)))
        .map(each -> ((io.oncefs.protocol.ChunkRequest.Verify) each.request()).chunk())
        .distinct()
        .toList();
  }

  @Test
  void aReplicaIsNotDroppedWhileNoValidOneIsOnALiveServer() {
    int spare = spare();
    int lost = valid().iterator().next();
    world.servers.silence(store(lost));
    world.pass(PATIENCE + 3_000);
    settle(spare, orders(spare, 1).copies().get(0).number(), Kind.COPIED, at(7));
    world.pass(3_000);
    valid().forEach(each -> world.servers.silence(store(each)));
    world.pass(World.LEASE_MILLIS + 1_000);
    world.servers.revive(store(lost));
    world.startServer(lost, 2);
    assertEquals(List.of(), orders(lost, 2).drops(), "it may be the last one");
  }
}
