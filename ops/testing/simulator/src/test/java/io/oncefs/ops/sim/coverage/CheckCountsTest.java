package io.oncefs.ops.sim.coverage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CheckCountsTest {
  private final CheckCounts campaign = new CheckCounts();

  private void addRuns(int runs, boolean excused, Excuse excuse) {
    CheckCounts run = new CheckCounts();
    run.completeUnless(excused, excuse);
    for (int i = 0; i < runs; i++) {
      campaign.addRun(run);
    }
  }

  @Test
  void anExcuseMayReachItsBoundButNotExceedIt() {
    addRuns(75, false, Excuse.INPUT_SET_ASIDE);
    addRuns(25, true, Excuse.INPUT_SET_ASIDE);
    assertEquals(List.of(), campaign.exceededBounds());

    addRuns(1, true, Excuse.INPUT_SET_ASIDE);
    assertEquals(
        List.of("input-set-aside, in 26 of 101 cases; the bound is 25%"),
        campaign.exceededBounds());
  }

  @Test
  void aCheckThatIsNearlyAlwaysExcusedFailsAlthoughEachExcuseIsWithinItsBound() {
    addRuns(1, false, Excuse.PART_LEFT_TREE);
    addRuns(75, true, Excuse.PART_EDITED);
    addRuns(24, true, Excuse.PART_LEFT_TREE);

    assertEquals(
        List.of("mirrored-part, in 99 of 100 cases; the bound is 80%"), campaign.exceededBounds());
  }

  @Test
  void aCheckThatFewRunsHaveReachedIsNotJudged() {
    addRuns(100, false, Excuse.READ_FAILED);
    addRuns(CheckCounts.RUNS_MIN - 1, true, Excuse.INPUT_SET_ASIDE);

    assertEquals(List.of(), campaign.exceededBounds());
  }
}
