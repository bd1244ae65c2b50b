package io.oncefs.master.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.oncefs.master.core.Fixture;
import io.oncefs.master.model.Command;
import io.oncefs.protocol.AdminState;
import org.junit.jupiter.api.Test;

class ServerListCacheTest {
  private final Fixture state = new Fixture();

  @Test
  void aRosterIsReadAgainOnceItIsNotTrueAnyMore() {
    ServerListCache rosters = new ServerListCache();
    state.register(1, 1);
    assertEquals(1, state.look(rosters::get).servers().size());
    state.register(2, 1);
    assertEquals(2, state.look(rosters::get).servers().size());
    assertSame(state.look(rosters::get), state.look(rosters::get), "and not without need");
    state.register(2, 2);
    assertEquals(2, state.look(rosters::get).servers().get(1).generation().value());
    state.apply(new Command.AssignDuty(Fixture.store(1), AdminState.LEAVING, 0));
    assertEquals(AdminState.LEAVING, state.look(rosters::get).adminState(Fixture.store(1)).state());
    state.apply(new Command.AssignDuty(Fixture.store(1), AdminState.FORGOTTEN, 0));
    assertEquals(1, state.look(rosters::get).servers().size());
  }
}
