package io.oncefs.master.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.oncefs.master.core.Fixture;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.cluster.AdminState;
import org.junit.jupiter.api.Test;

class ServerListCacheTest {
  private final Fixture state = new Fixture();

  @Test
  void reloadsTheListOnlyAfterAServerChanges() {
    ServerListCache cache = new ServerListCache();
    state.register(1, 1);
    assertEquals(1, state.read(cache::get).servers().size());
    state.register(2, 1);
    assertEquals(2, state.read(cache::get).servers().size());
    assertSame(state.read(cache::get), state.read(cache::get), "an unchanged list is cached");
    state.register(2, 2);
    assertEquals(2, state.read(cache::get).servers().get(1).generation().value());
    state.apply(new Command.AssignDuty(Fixture.store(1), AdminState.LEAVING, 0));
    assertEquals(AdminState.LEAVING, state.read(cache::get).adminState(Fixture.store(1)).state());
    state.apply(new Command.AssignDuty(Fixture.store(1), AdminState.FORGOTTEN, 0));
    assertEquals(1, state.read(cache::get).servers().size());
  }
}
