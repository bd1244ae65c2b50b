package io.oncefs.master.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.log.LeadershipListener;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipEventsTest {
  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final LeadershipEvents events = new LeadershipEvents(host.newLoop("leadership"));
  private final List<String> received = new ArrayList<>();
  private boolean leads = true;

  private void listen() {
    events.listen(
        new LeadershipListener() {
          @Override
          public void becameReadyLeader(long term) {
            received.add("leads " + term);
          }

          @Override
          public void lostLeadership(long term) {
            received.add("lost " + term);
          }
        });
  }

  private void settle() {
    while (scheduler.step()) {}
  }

  @Test
  void aNewListenerGetsTheCurrentStateAndLaterChanges() {
    events.ready(3, () -> leads);
    listen();
    events.lost();
    settle();
    assertEquals(List.of("leads 3", "lost 3"), received);
  }

  /** Ratis reports the two events on different threads. */
  @Test
  void aLossReportedBeforeReadinessIsNotForgotten() {
    listen();
    leads = false;
    events.lost();
    events.ready(3, () -> leads);
    settle();
    assertEquals(List.of(), received);
  }
}
