package io.oncefs.runtime;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays the requests of heavy users while they make lighter users wait. Thread-safe.
 *
 * <p>Requests normally start at once, on the caller's thread. When a light user's requests have
 * missed the target time for a while, {@link ShareController} limits the cost that each user may
 * have in service. A heavy user's backlog then waits here, where it is in nobody else's way.
 *
 * <p>The caller may rely on the following:
 *
 * <ul>
 *   <li>Each request starts exactly once, unless the loop is closed. None is refused, so the caller
 *       must bound their number, for example with {@link FairShares}.
 *   <li>The requests of one user start in the order of their submission.
 *   <li>A request starts after at most {@link #DELAY_NANOS_MAX}, even if no other one ends.
 *   <li>A user who is alone is not delayed, and {@link FairShares#NO_USER} never is.
 * </ul>
 */
public final class FairQueue {
  /** Stays well below the two seconds after which a client takes a silent server for a dead one. */
  public static final long DELAY_NANOS_MAX = 1_000_000_000L;

  /** A request that is in service for longer counts as slow. */
  private static final long TARGET_NANOS = 5_000_000L;

  private static final long INTERVAL_NANOS = 100_000_000L;

  /** A timer that fires a little early must not be set again for the same instant. */
  private static final long TIMER_NANOS_MIN = 100;

  /** A user who has had no request for this long is forgotten. */
  private static final long IDLE_NANOS = 2_000_000_000L;

  /** The cost of a request in addition to its bytes. */
  private static final long REQUEST_COST = 4 << 10;

  /** Bounds one drain, so that the loop's other tasks are not delayed. */
  private static final int DRAIN_REQUESTS_MAX = 256;

  /** A request in service. */
  public interface Ticket {
    /** The ticket of a request that is not counted. */
    Ticket NONE = served -> {};

    /**
     * Ends the request. It must be called exactly once.
     *
     * @param served false if it was refused, so that it says nothing about the server's speed
     */
    void finish(boolean served);
  }

  private record Waiting(Account account, long cost, long dueNanos, Consumer<Ticket> start) {}

  private static final class Account {
    /** A request stays here until its start has returned, so that no later one can overtake it. */
    final Queue<Waiting> waiting = new ArrayDeque<>();

    /** The cost of the submitted requests that have started and not finished. */
    long inService;

    /** The cost of all unfinished requests: those in service, waiting or only observed. */
    long unfinished;

    /** The maximum of {@link #unfinished} in this interval. */
    long peak;

    long previousPeak;

    /** Whether a request has missed the target in this interval. */
    boolean slow;

    long finishedNanos;

    long load() {
      return Math.max(peak, previousPeak);
    }
  }

  private final Clock clock;
  private final EventLoop loop;
  private final Runnable onDelay;
  private final ShareController controller = new ShareController();
  private final Map<String, Account> accounts = new HashMap<>();

  /** Exactly the accounts that have waiting requests, in the order of their turns. */
  private final Set<Account> backlogged = new LinkedHashSet<>();

  private boolean drainScheduled;
  private boolean timerSet;
  private long intervalStartNanos;
  private long servedCost;
  private long refusedCost;

  /** When a request last arrived or finished. */
  private long activeNanos;

  /** Whether a request has waited in this interval. */
  private boolean delayed;

  /**
   * @param loop starts the delayed requests
   * @param onDelay counts a delayed request; it must not block
   */
  public FairQueue(Clock clock, EventLoop loop, Runnable onDelay) {
    this.clock = clock;
    this.loop = loop;
    this.onDelay = onDelay;
    this.intervalStartNanos = clock.nanos();
    this.activeNanos = intervalStartNanos;
  }

  /** Starts a request now, or later on the loop. No lock is held while {@code start} runs. */
  public void submit(String user, long bytes, Consumer<Ticket> start) {
    Ticket ticket =
        user.equals(FairShares.NO_USER)
            ? Ticket.NONE
            : startOrEnqueue(user, REQUEST_COST + bytes, start);
    if (ticket != null) {
      start.accept(ticket);
    }
  }

  /** Measures a request that must not be delayed. It uses none of its user's share. */
  public Ticket observe(String user, long bytes) {
    if (user.equals(FairShares.NO_USER)) {
      return Ticket.NONE;
    }
    long cost = REQUEST_COST + bytes;
    synchronized (this) {
      return issueTicket(charge(user, cost), cost, 0);
    }
  }

  private synchronized @Nullable Ticket startOrEnqueue(
      String user, long cost, Consumer<Ticket> start) {
    Account account = charge(user, cost);
    if (account.waiting.isEmpty() && fitsShare(account, cost)) {
      return issueTicket(account, cost, cost);
    }
    account.waiting.add(new Waiting(account, cost, clock.nanos() + DELAY_NANOS_MAX, start));
    backlogged.add(account);
    delayed = true;
    onDelay.run();
    setTimer();
    return null;
  }

  private Account charge(String user, long cost) {
    long now = clock.nanos();
    if (now - activeNanos > IDLE_NANOS) {
      // Nothing has happened for so long that the share is out of date.
      controller.open();
      beginInterval(now);
    }
    activeNanos = now;
    Account account = accounts.computeIfAbsent(user, name -> new Account());
    account.unfinished += cost;
    account.peak = Math.max(account.peak, account.unfinished);
    return account;
  }

  private boolean fitsShare(Account account, long cost) {
    return account.inService == 0 || account.inService + cost <= controller.share();
  }

  private Ticket issueTicket(Account account, long cost, long shareUsed) {
    long startNanos = clock.nanos();
    account.inService += shareUsed;
    return served -> finish(account, cost, shareUsed, startNanos, served);
  }

  private synchronized void finish(
      Account account, long cost, long shareUsed, long startNanos, boolean served) {
    long now = clock.nanos();
    account.inService -= shareUsed;
    account.unfinished -= cost;
    account.finishedNanos = now;
    activeNanos = now;
    // An interval lasts for at least one whole request, so that it shows the effect of its share.
    if (now - intervalStartNanos >= INTERVAL_NANOS && startNanos - intervalStartNanos >= 0) {
      controller.onInterval(summarizeInterval(now));
      beginInterval(now);
    }
    if (served) {
      servedCost += cost;
      account.slow |= now - startNanos > TARGET_NANOS;
    } else {
      refusedCost += cost;
    }
    if (!drainScheduled && mayStartNext(account, now)) {
      drainScheduled = true;
      loop.execute(this::drain);
    }
  }

  private ShareController.Interval summarizeInterval(long now) {
    LongSummaryStatistics slow =
        accounts.values().stream()
            .filter(each -> each.slow)
            .mapToLong(Account::load)
            .summaryStatistics();
    return new ShareController.Interval(
        now - intervalStartNanos,
        servedCost,
        slow.getCount() == 0 ? 0 : slow.getMin(),
        slow.getCount() == 0 ? 0 : slow.getMax(),
        accounts.values().stream().mapToLong(Account::load).max().orElse(0),
        delayed && refusedCost <= servedCost);
  }

  private void beginInterval(long now) {
    intervalStartNanos = now;
    servedCost = 0;
    refusedCost = 0;
    delayed = !backlogged.isEmpty();
    accounts
        .values()
        .removeIf(each -> each.unfinished == 0 && now - each.finishedNanos > IDLE_NANOS);
    for (Account each : accounts.values()) {
      each.previousPeak = each.peak;
      each.peak = each.unfinished;
      each.slow = false;
    }
    if (accounts.size() < 2) {
      controller.open();
    }
  }

  private boolean mayStartNext(Account account, long now) {
    Waiting next = account.waiting.peek();
    return next != null && (fitsShare(account, next.cost()) || now - next.dueNanos() >= 0);
  }

  /** Starts the requests that may start, one of each user in turn. It runs only on the loop. */
  private void drain() {
    for (int i = 0; i < DRAIN_REQUESTS_MAX; i++) {
      Waiting next;
      Ticket ticket;
      synchronized (this) {
        next = nextToStart();
        if (next == null) {
          drainScheduled = false;
          setTimer();
          return;
        }
        ticket = issueTicket(next.account(), next.cost(), next.cost());
      }
      next.start().accept(ticket);
      endTurn(next.account());
    }
    loop.execute(this::drain);
  }

  private @Nullable Waiting nextToStart() {
    long now = clock.nanos();
    for (Account each : backlogged) {
      if (mayStartNext(each, now)) {
        return each.waiting.element();
      }
    }
    return null;
  }

  private synchronized void endTurn(Account account) {
    account.waiting.remove();
    backlogged.remove(account);
    if (!account.waiting.isEmpty()) {
      backlogged.add(account);
    }
  }

  /** A timer that is already set is early enough, because later requests are due later. */
  private void setTimer() {
    if (!timerSet && !backlogged.isEmpty()) {
      timerSet = true;
      long now = clock.nanos();
      long delayNanos =
          backlogged.stream()
              .mapToLong(each -> each.waiting.element().dueNanos() - now)
              .min()
              .orElseThrow();
      loop.after(Math.max(TIMER_NANOS_MIN, delayNanos), this::onTimer);
    }
  }

  private void onTimer() {
    synchronized (this) {
      timerSet = false;
    }
    drain();
  }
}
