package io.oncefs.chunk.core.primary;

import static io.oncefs.common.Checks.invariant;

import java.util.Map;
import java.util.Set;

/**
 * The states of a chunk's primary, and every transition between them. {@link Primary} makes the
 * transitions; one that is not listed here stops the server.
 *
 * <pre>
 * Phase        Requests   Event                                      Next phase
 * LEARNING     deferred   the writer table arrives                   STARTING
 * STARTING     admitted   batch 0 is committed                       SERVING
 *                         the chunk has no room at all               CLOSING
 * SERVING      admitted   it is full or old, and there is a leader   CLOSING
 *                         it has no room, or its table must go       CLOSING
 * CLOSING      held       everything is committed                    SEALING
 * all above               a replica, direct write or round fails     SEALING
 *                         somebody else fences the local replica     FENCED
 * FENCED       held       a vote fails, or the seal takes too long   SEALING
 * SEALING      held       the seal is refused, or takes too long     REDIRECTING
 * REDIRECTING  refused
 * all above               the chunk is sealed or dropped             ENDED
 * ENDED        refused
 *
 * Grant        Event                                                 Next grant
 * NONE         a lone writer is given the next LSN, while SERVING    OUT
 * OUT          its batch arrives                                     STORING
 * STORING      that batch is durable here                            OUT
 * OUT, STORING the writer returns the LSN                            NONE
 * </pre>
 *
 * <p>A held request waits for the seal, so that its client finds the next tail. Votes that were
 * already cast can still commit a batch in any phase. A grant outlives the phase in which it was
 * made, because the writer may have sent a batch that this server has not seen.
 */
final class PrimaryState {

  /** The stages of a chunk's life on its primary, in order. */
  enum Phase {
    LEARNING,
    STARTING,
    SERVING,
    CLOSING,
    FENCED,
    SEALING,
    REDIRECTING,
    ENDED
  }

  /** Whether a writer owns the next LSN for a direct write. */
  enum Grant {
    NONE,
    OUT,
    STORING
  }

  private static final Map<Phase, Set<Phase>> ENTERED_FROM =
      Map.of(
          Phase.STARTING, Set.of(Phase.LEARNING),
          Phase.SERVING, Set.of(Phase.STARTING),
          Phase.CLOSING, Set.of(Phase.STARTING, Phase.SERVING),
          Phase.FENCED, Set.of(Phase.LEARNING, Phase.STARTING, Phase.SERVING, Phase.CLOSING),
          Phase.SEALING,
              Set.of(Phase.LEARNING, Phase.STARTING, Phase.SERVING, Phase.CLOSING, Phase.FENCED),
          Phase.REDIRECTING, Set.of(Phase.SEALING),
          Phase.ENDED, Set.of(Phase.values()));

  private Phase phase = Phase.LEARNING;
  private Grant grant = Grant.NONE;

  void enter(Phase next) {
    invariant(
        ENTERED_FROM.getOrDefault(next, Set.of()).contains(phase), "%s after %s", next, phase);
    phase = next;
  }

  void enter(Grant next) {
    invariant(
        grant != Grant.NONE || (next == Grant.OUT && phase == Phase.SERVING),
        "grant %s in %s",
        next,
        phase);
    grant = next;
  }

  boolean is(Phase other) {
    return phase == other;
  }

  boolean is(Grant other) {
    return grant == other;
  }

  /** Whether the chunk has not yet reached that phase or a later one. */
  boolean isBefore(Phase other) {
    return phase.compareTo(other) < 0;
  }
}
