package io.oncefs.client.session.master;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.protocol.LeaderClaim;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Master a is asked, and leads in term 7 if it says so; each has its name as its address. */
class TermProbeReadsTest {
  private static final long SECOND = 1_000_000_000L;
  private static final ClusterId CLUSTER = new ClusterId(new Id128(1, 1));
  private static final MasterRequest.Look LOOK = new MasterRequest.Stat("/f");
  private static final MasterReply READ = new MasterReply.Deleted(1);
  private static final MasterReply PROVEN = new MasterReply.Deleted(2);
  private static final MasterReply CLAIMED =
      new MasterReply.Claimed(READ, new LeaderClaim(CLUSTER, 7, List.of("b", "c")));

  private record Call(
      String address, MasterRequest request, long nanos, CallListener<MasterReply> listener) {}

  private final SimScheduler scheduler = new SimScheduler(1);
  private final Clock clock = new SimHost(scheduler, new FailOnFault()).clock();
  private final Deque<Call> sent = new ArrayDeque<>();
  private final List<Object> heard = new ArrayList<>();
  private final TermProbeReads reads =
      new TermProbeReads(
          (address, request, nanos, listener) ->
              sent.add(new Call(address, request, nanos, listener)),
          new TermProbeSelector(List.of("a", "b", "c"), 0, clock),
          clock,
          heard::add);

  private void ask(MasterRequest request) {
    reads.call("a", request, SECOND, CallListener.of(heard::add, (why, detail) -> heard.add(why)));
  }

  private CallListener<MasterReply> next(String address, MasterRequest request) {
    Call call = sent.remove();
    assertEquals(List.of(address, request), List.of(call.address(), call.request()));
    return call.listener();
  }

  private CallListener<MasterReply> leader() {
    return next("a", new MasterRequest.Witnessed(LOOK));
  }

  private CallListener<MasterReply> witness(String address) {
    return next(address, new MasterRequest.Identify());
  }

  private static MasterReply in(long term, String node, boolean leads) {
    return new MasterReply.Identity(CLUSTER, node, leads, true, "", term, -1);
  }

  private void assertPlain() {
    ask(LOOK);
    next("a", LOOK).onReply(PROVEN);
    assertTrue(sent.isEmpty());
  }

  private void pass(long nanos) {
    scheduler.after(nanos, () -> {});
    scheduler.step();
  }

  @BeforeEach
  void theFirstReadsHaveNoWitnesses() {
    for (int i = 0; i < TermProbeSelector.ALONE_MIN; i++) {
      assertPlain();
    }
    heard.clear();
  }

  @Test
  void whatWasReadCountsOnceBothAreHeardInWhateverOrder() {
    ask(LOOK);
    leader().onReply(CLAIMED);
    assertEquals(List.of(), heard);
    witness("b").onReply(in(7, "b", false));
    assertEquals(List.of(READ), heard);
    ask(LOOK);
    CallListener<MasterReply> leader = leader();
    witness("b").onReply(in(7, "b", false));
    leader.onReply(CLAIMED);
    assertEquals(List.of(READ, READ), heard);
    assertTrue(sent.isEmpty());
  }

  @Test
  void aClaimThatIsNotBorneOutIsLeftToTheLeaderToProveInTheTimeThatIsLeft() {
    ask(LOOK);
    leader().onReply(CLAIMED);
    pass(SECOND / 4);
    witness("b").onReply(in(8, "b", false));
    assertEquals(List.of(), heard);
    assertEquals(SECOND - SECOND / 4, sent.element().nanos());
    next("a", LOOK).onReply(PROVEN);
    assertEquals(List.of(PROVEN), heard);
  }

  private void askInVain(String silent) {
    ask(LOOK);
    leader().onReply(CLAIMED);
    assertEquals(TermProbeReads.PATIENCE_NANOS, sent.element().nanos());
    witness(silent).onFailure(CallFailure.TIMEOUT, "");
    next("a", LOOK).onReply(PROVEN);
  }

  @Test
  void anotherTakesThePlaceOfASilentWitnessAndWhenNoneHelpsTheyAreSeldomAsked() {
    for (int i = 0; i < 20; i++) {
      askInVain(i % 2 == 0 ? "b" : "c");
      pass(i == 0 ? 0 : 10 * SECOND);
    }
    askInVain("b");
    pass(9 * SECOND);
    assertPlain();
    pass(SECOND);
    ask(LOOK);
    leader().onReply(CLAIMED);
    witness("c").onReply(in(7, "c", false));
    askInVain("c");
    askInVain("b");
  }

  private void askAFollower(String witness, MasterReply says) {
    ask(LOOK);
    leader().onReply(PROVEN);
    assertEquals(PROVEN, heard.remove(0), "an answer without a claim waits for nobody");
    witness(witness).onReply(says);
  }

  @Test
  void aWitnessStaysThroughSomeAnswersWithoutClaimAndNotForEver() {
    for (int i = 0; i < TermProbeSelector.USELESS_MAX; i++) {
      askAFollower("b", in(7, "b", false));
    }
    askAFollower("c", in(7, "c", false));
  }

  @Test
  void aWitnessThatIsLateAgainAndAgainGivesWayToAnother() {
    for (int i = 0; i < 3 * TermProbeSelector.USELESS_MAX; i++) {
      ask(LOOK);
      leader().onReply(CLAIMED);
      String witness = i < TermProbeSelector.USELESS_MAX ? "b" : "c";
      pass(witness.equals("b") ? 10_000_000 : 100_000);
      witness(witness).onReply(in(7, witness, false));
      assertEquals(READ, heard.remove(0));
    }
  }

  @Test
  void aWitnessThatLeadsIsNamedIfWhoWasAskedFollowsIt() {
    askAFollower("b", in(6, "b", true));
    witness("a").onReply(in(7, "a", false));
    askAFollower("b", in(7, "b", true));
    ClusterId other = new ClusterId(new Id128(2, 2));
    witness("a").onReply(new MasterReply.Identity(other, "a", false, true, "", 7, -1));
    assertEquals(List.of(), heard);
    askAFollower("b", in(7, "b", true));
    witness("a").onReply(in(7, "a", false));
    assertEquals(List.of("b"), heard);
  }

  @Test
  void aWitnessThatHasSucceededTheLeaderIsAskedInItsPlace() {
    ask(LOOK);
    leader().onReply(CLAIMED);
    witness("b").onReply(in(8, "b", true));
    next("b", LOOK).onReply(PROVEN);
    assertEquals(List.of("b", PROVEN), heard);
  }

  @Test
  void asManyAreWitnessesAsMakeAMajorityWithWhoIsAsked() {
    List<String> all = List.of("a", "b", "c", "d", "e");
    for (int masters = 1; masters <= all.size(); masters++) {
      TermProbeSelector choice = new TermProbeSelector(all.subList(0, masters), 0, clock);
      for (int i = 0; i < TermProbeSelector.ALONE_MIN; i++) {
        assertEquals(List.of(), choice.began("a"));
        choice.ended();
      }
      assertEquals(all.subList(1, 1 + masters / 2), choice.began("a"));
    }
  }

  @Test
  void aFailureIsToldOnce() {
    ask(LOOK);
    leader().onFailure(CallFailure.BROKEN, "");
    witness("b").onReply(in(7, "b", false));
    assertEquals(List.of(CallFailure.BROKEN), heard);
    assertTrue(sent.isEmpty());
  }

  @Test
  void readsThatComeTogetherHaveNoWitnesses() {
    ask(LOOK);
    CallListener<MasterReply> leader = leader();
    witness("b").onReply(in(7, "b", false));
    assertPlain();
    leader.onReply(CLAIMED);
    assertPlain();
  }

  @Test
  void whatIsNoReadIsOnlyHandedOn() {
    ask(new MasterRequest.ListServers());
    next("a", new MasterRequest.ListServers()).onReply(PROVEN);
    assertTrue(sent.isEmpty());
  }
}
