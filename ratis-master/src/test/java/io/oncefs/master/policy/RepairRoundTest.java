package io.oncefs.master.policy;

import static io.oncefs.master.core.Fixture.candidate;
import static io.oncefs.master.core.Fixture.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.core.Fixture;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.protocol.AdminState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two servers and mostly no chunks: then a round is through at once. */
class RepairRoundTest {
  private final Fixture state = new Fixture();
  private final RepairRound round = new RepairRound(2);

  /** A round while the second server serves but does not count, and has this duty. */
  private List<Command> round(AdminState adminState) {
    List<Command> commands =
        state.look(rows -> round.step(view(rows, adminState), looked -> looked == 10));
    assertTrue(round.isComplete());
    return commands;
  }

  private static RepairRound.View view(RowSource rows, AdminState adminState) {
    return new RepairRound.View(
        rows,
        new ServerList(new Registry(rows))
            .servers().stream().collect(Collectors.toMap(ServerRow::store, each -> each)),
        Map.of(store(1), ServerState.HEALTHY, store(2), ServerState.DECOMMISSIONING),
        Map.of(),
        new PendingCopies(),
        Map.of(store(1), AdminState.IN_SERVICE, store(2), adminState),
        null,
        (store, chunk) -> false,
        (store, chunk) -> false,
        (row, leaving) -> true);
  }

  @Test
  void onlyAServerThatIsBeingEmptiedIsSaidToBeEmpty() {
    assertEquals(
        List.of(new Command.AssignDuty(store(2), AdminState.LEFT, 0)), round(AdminState.LEAVING));
    assertFalse(round.isClean());
    assertEquals(List.of(), round(AdminState.LEFT));
    assertEquals(List.of(), round(AdminState.IN_SERVICE));
  }

  private void aRoundIsUnderWayWhileTheSecondLeaves() {
    IntStream.rangeClosed(1, 3).forEach(each -> state.register(each, 1));
    state.openTail(state.create("/f"), null, candidate(1, 1), candidate(3, 1));
    assign(AdminState.LEAVING);
    state.look(rows -> round.step(view(rows, AdminState.LEAVING), looked -> true));
    assertFalse(round.isComplete());
  }

  @Test
  void startsOfServersKeepNoneFromBeingSaidToBeEmpty() {
    aRoundIsUnderWayWhileTheSecondLeaves();
    state.register(3, 2);
    state.register(4, 1);
    assertEquals(
        List.of(new Command.AssignDuty(store(2), AdminState.LEFT, 0)), round(AdminState.LEAVING));
  }

  @Test
  void startsOfServersHideNoChangeOfADuty() {
    aRoundIsUnderWayWhileTheSecondLeaves();
    state.register(1, 2);
    assign(AdminState.IN_SERVICE);
    state.register(3, 2);
    assign(AdminState.LEAVING);
    assertEquals(List.of(), round(AdminState.LEAVING));
  }

  /** It may have got a replica of what was looked at before. */
  @Test
  void whoWasInServiceDuringTheRoundIsNotSaidToBeEmptyAtItsEnd() {
    aRoundIsUnderWayWhileTheSecondLeaves();
    assign(AdminState.IN_SERVICE);
    assign(AdminState.LEAVING);
    assertEquals(List.of(), round(AdminState.LEAVING));
    assertFalse(round.isClean(), "another round follows");
    assertEquals(
        List.of(new Command.AssignDuty(store(2), AdminState.LEFT, 0)), round(AdminState.LEAVING));
  }

  private void assign(AdminState adminState) {
    state.apply(new Command.AssignDuty(store(2), adminState, 0));
  }

  @Test
  void aServerThatHasLeftAndRunsOnKeepsNoRoundGoing() {
    assertEquals(List.of(), round(AdminState.LEFT));
    assertTrue(round.isClean(), "nothing can be there");
    assertEquals(List.of(), round(AdminState.FORGOTTEN));
    assertFalse(round.isClean(), "nobody has seen that it was emptied");
  }

  @Test
  void whoIsToBeEmptiedFollowsFromTheDuties() {
    assertEquals(Set.of(store(2)), state.look(rows -> view(rows, AdminState.LEAVING).leaving()));
    assertEquals(Set.of(), state.look(rows -> view(rows, AdminState.LEFT).leaving()));
  }
}
