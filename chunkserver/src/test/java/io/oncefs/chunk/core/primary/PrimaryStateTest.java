package io.oncefs.chunk.core.primary;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.primary.PrimaryState.Grant;
import io.oncefs.chunk.core.primary.PrimaryState.Phase;
import io.oncefs.common.InvariantBroken;
import org.junit.jupiter.api.Test;

class PrimaryStateTest {
  private final PrimaryState state = new PrimaryState();

  @Test
  void aFencedPrimaryNeverServesAgain() {
    state.enter(Phase.STARTING);
    state.enter(Phase.FENCED);
    assertThrows(InvariantBroken.class, () -> state.enter(Phase.SERVING));
  }

  @Test
  void aGrantIsMadeOnlyWhileServingAndOutlivesThatPhase() {
    state.enter(Phase.STARTING);
    assertThrows(InvariantBroken.class, () -> state.enter(Grant.OUT));
    state.enter(Phase.SERVING);
    state.enter(Grant.OUT);
    state.enter(Phase.SEALING);
    assertTrue(state.is(Grant.OUT));
  }
}
