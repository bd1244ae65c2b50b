package io.oncefs.master.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.master.service.World;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What ages does so in a quiet cluster, too. */
class ClusterTimeTest {
  private static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(1);

  private final World world =
      new World(new MaintenanceSettings(KEPT_MILLIS, 30_000, 4, 60_000, 0.1));

  private long trashed() {
    return new TableViews(world.members.get(0).tables()).read(Counts::of).trashed();
  }

  @Test
  void trashIsEmptiedAlthoughNoLeaderStaysForAsLongAsItIsKept() {
    world.create("/f");
    var deletion = new MasterRequest.Delete(world.freshRequest(), "/f", false);
    world.ask(1, deletion, MasterReply.Deleted.class);
    world.pass(KEPT_MILLIS - 60_000);
    assertEquals(1, trashed());
    for (int leader = 2; leader <= 3; leader++) {
      world.lead(leader);
      world.pass(KEPT_MILLIS - 60_000);
    }
    assertEquals(0, trashed());
  }
}
