package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;

/**
 * The states of the copy of one file, and every transition between them. {@link FileCopy} makes the
 * transitions; one that is not listed here is a broken invariant.
 *
 * <pre>
 * State      Event                                                     Next state
 * IDLE       a caller starts to copy, read or settle                   READY
 * READY      the source's extents are needed                           LISTING
 *            the old tree of a reversal has the next bytes             REUSING
 *            bytes or writers are needed from a chunk                  FETCHING
 *            the copy has all bytes and writers of a sealed source     SETTLING
 * LISTING    the extents arrive                                        EDITING
 * EDITING    the target has followed the truncations and trims         READY
 * REUSING    the target has taken the old tree's bytes                 READY
 * FETCHING   the bytes or writers arrive                               REPLAYING
 *            the replica does not have them yet                        WAITING
 * WAITING    the pause ends                                            READY
 * REPLAYING  the target has stored them                                READY
 * any        the caller's operation ends or fails                      IDLE
 * </pre>
 */
final class FileCopyState {
  enum State {
    IDLE,
    READY,
    LISTING,
    EDITING,
    REUSING,
    FETCHING,
    WAITING,
    REPLAYING,
    SETTLING
  }

  private State state = State.IDLE;

  void enter(State next) {
    invariant(mayEnter(next), "a copy enters %s after %s", next, state);
    state = next;
  }

  void require(State expected) {
    invariant(state == expected, "a copy is %s instead of %s", state, expected);
  }

  private boolean mayEnter(State next) {
    return switch (next) {
      case IDLE -> state != State.IDLE;
      case READY ->
          state == State.IDLE
              || state == State.EDITING
              || state == State.REUSING
              || state == State.WAITING
              || state == State.REPLAYING;
      case LISTING, REUSING, FETCHING, SETTLING -> state == State.READY;
      case EDITING -> state == State.LISTING;
      case WAITING, REPLAYING -> state == State.FETCHING;
    };
  }
}
