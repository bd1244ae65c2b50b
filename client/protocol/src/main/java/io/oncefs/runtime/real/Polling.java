package io.oncefs.runtime.real;

import io.oncefs.runtime.Clock;

/**
 * Waits without sleeping, as long as that pays: to be woken from another processor can take longer
 * than what was waited for (competitive spinning; Karlin, Li, Manasse and Owicki, SOSP 1991).
 * Between two looks the processor is offered to other threads.
 *
 * <p>Every poll is charged the time it took, and one that sees its end is credited {@link
 * #WORTH_NANOS}. Where waits are longer than that, or the processor does not come back soon, the
 * credit runs out: polls then take one part in {@link #PARTS} of the time, to find out whether it
 * is still so. For one thread at a time.
 */
public final class Polling {
  /** What going to sleep and being woken cost a wait, in a virtual machine. */
  static final long WORTH_NANOS = 150_000L;

  /** Of one poll; longer than a wait that pays, as the first ones find the others asleep. */
  static final long LIMIT_NANOS = 500_000L;

  static final int PARTS = 100;

  /** Waits that begin further apart are no series: whoever waits now and then sleeps at once. */
  static final long SERIES_NANOS = 1_000_000L;

  /** Of credit, and of debt: a process that was stopped for a while is not to pay for all of it. */
  private static final long BALANCE_NANOS_MAX = 10_000_000L;

  /** The credit with which it is tried again: enough for several polls in a row. */
  private static final long TRIAL_NANOS = 4 * LIMIT_NANOS;

  /** What is waited for; looked at without waiting. */
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  private final Clock clock;
  private long creditNanos;
  private long lastNanos;
  private boolean pays;

  public Polling(Clock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanos();
  }

  /** Whether that came true while it was looked at; if not, the caller goes to sleep. */
  public <E extends Exception> boolean until(Condition<E> ended) throws E {
    long began = clock.nanos();
    long sinceLast = began - lastNanos;
    lastNanos = began;
    book(sinceLast / PARTS);
    if (!pays || sinceLast > SERIES_NANOS) {
      return false;
    }
    boolean seen;
    long took;
    do {
      giveWay();
      seen = ended.holds();
      took = clock.nanos() - began;
    } while (!seen && took < LIMIT_NANOS);
    book((seen ? WORTH_NANOS : 0) - took);
    return seen;
  }

  private void book(long nanos) {
    creditNanos = Math.max(-BALANCE_NANOS_MAX, Math.min(BALANCE_NANOS_MAX, creditNanos + nanos));
    pays = creditNanos > (pays ? 0 : TRIAL_NANOS);
  }

  /** Nothing but speed depends on it: what is waited for may need this very processor. */
  @SuppressWarnings("ThreadPriorityCheck")
  private static void giveWay() {
    Thread.yield();
  }
}
