package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.protocol.mirror.SwitchStage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The states of a command that changes a mirror's direction, and every transition between them. A
 * transition that is not listed here is a broken invariant.
 *
 * <pre>
 * State         Event                                              Next state
 *
 * {@link Switchover}
 * INSPECTING    the source is writable                             CATCHING_UP
 *               an earlier command has frozen the source           FREEZING
 *               an earlier command has handed over                 PROMOTING
 *               an earlier command has completed the switchover    DONE
 * CATCHING_UP   the mirror follows with a small lag                FREEZING
 * FREEZING      the source is read-only, and its tails are sealed  DRAINING
 * DRAINING      the target has everything                          ADOPTING
 *               the wait fails, and no promotion was seen          THAWING
 * ADOPTING      each file is paired with its copy                  HANDING_OVER
 * HANDING_OVER  the source has recorded the handover               PROMOTING
 * PROMOTING     the target is writable                             COMPLETING
 * COMPLETING    the old source is a mirror                         DONE
 *
 * {@link SwitchCancellation}
 * INSPECTING    the source is writable                             DONE
 *               the source is frozen, and has not handed over      THAWING
 * THAWING       the source is writable again                       DONE
 *
 * {@link SiteReversal}
 * INSPECTING    the reversal has not begun                         VERIFYING
 *               an earlier command has begun it                    COMPLETING
 * VERIFYING     the site is the promoted mirror's former source    MOVING_ASIDE
 * MOVING_ASIDE  the old tree is in the directory of diverged data  DONE
 * COMPLETING    the old source is a mirror                         DONE
 * </pre>
 *
 * <p>Any other failure ends the command in its present state. These states are not stored. The next
 * command inspects the {@link SwitchStage} that each site has recorded.
 */
final class SwitchState {
  enum State {
    INSPECTING,
    CATCHING_UP,
    FREEZING,
    DRAINING,
    THAWING,
    ADOPTING,
    HANDING_OVER,
    PROMOTING,
    VERIFYING,
    MOVING_ASIDE,
    COMPLETING,
    DONE
  }

  private State state = State.INSPECTING;

  void enter(State next) {
    invariant(successors().contains(next), "a switch enters %s after %s", next, state);
    state = next;
  }

  boolean is(State other) {
    return state == other;
  }

  /** Enters the last state, and returns the command's result. */
  CompletableFuture<Void> finish() {
    enter(State.DONE);
    return Link.done();
  }

  private Set<State> successors() {
    return switch (state) {
      case INSPECTING ->
          Set.of(
              State.CATCHING_UP,
              State.FREEZING,
              State.PROMOTING,
              State.THAWING,
              State.VERIFYING,
              State.COMPLETING,
              State.DONE);
      case CATCHING_UP -> Set.of(State.FREEZING);
      case FREEZING -> Set.of(State.DRAINING);
      case DRAINING -> Set.of(State.ADOPTING, State.THAWING);
      case ADOPTING -> Set.of(State.HANDING_OVER);
      case HANDING_OVER -> Set.of(State.PROMOTING);
      case PROMOTING -> Set.of(State.COMPLETING);
      case VERIFYING -> Set.of(State.MOVING_ASIDE);
      case THAWING, MOVING_ASIDE, COMPLETING -> Set.of(State.DONE);
      case DONE -> Set.of();
    };
  }
}
