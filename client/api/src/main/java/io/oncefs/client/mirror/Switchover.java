package io.oncefs.client.mirror;

import static io.oncefs.client.mirror.SwitchEffect.Site.SOURCE;
import static io.oncefs.client.mirror.SwitchEffect.Site.TARGET;
import static io.oncefs.client.mirror.SwitchState.done;
import static io.oncefs.client.mirror.SwitchState.failed;
import static io.oncefs.common.Checks.invariant;
import static java.util.Objects.requireNonNull;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.SwitchState.Then;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The states that move the writable side of a mirror from the source to the target.
 *
 * <pre>
 * State         Event                                              Next state
 * Inspecting    the source is writable                             CatchingUp
 *               an earlier command has frozen the source           Freezing
 *               an earlier command has handed over                 Promoting
 *               an earlier command has completed the switchover    done
 * CatchingUp    the mirror follows with a small lag                Freezing
 * Freezing      the source is read-only, and its tails are sealed  Frozen
 * Frozen        the source has recorded that                       Draining
 * Draining      the target has everything, and the locks           Adopting
 *               the wait fails, and no promotion was seen          Thawing
 * Thawing       any                                                failed
 * Adopting      each file is paired with its copy                  HandingOver
 * HandingOver   the source has recorded the handover               Promoting
 * Promoting     the target is writable                             Completing
 * Completing    the old source is a mirror                         done
 * </pre>
 *
 * <p>They keep these invariants, so that no record is lost and the sites are never both writable:
 *
 * <ul>
 *   <li>The source hands over only after it was frozen, and the target was then seen to have
 *       everything.
 *   <li>The target is promoted only after the source has recorded the handover.
 *   <li>The source is thawed only before the handover was requested.
 *   <li>Every step concerns the mirror that was inspected at the start.
 * </ul>
 */
final class Switchover {
  private static final long SECOND = 1_000_000_000L;
  private static final long POLL_NANOS = SECOND / 20;

  /** A switchover freezes the source only once the lag is this small, to keep the outage short. */
  private static final long LAG_MILLIS_MAX = 10_000;

  /** The time between two reports of what the switchover is waiting for. */
  private static final long REPORT_NANOS = 5 * SECOND;

  private static final String STILL_FROZEN =
      "the source may still be read-only, so repeat or cancel the switchover";

  private Switchover() {}

  /** Returns the first state, which continues from what the two sites have recorded. */
  static SwitchState start(MirrorSettings settings, long timeoutNanos) {
    return new SwitchChecks.Inspecting((target, source) ->
        new SwitchChecks.Identifying(
            SOURCE, from -> new Inspecting(settings, timeoutNanos, target, source, from)));
  }

  /**
   * What the inspection has found.
   *
   * @param peer identifies the target to the source
   * @param source the source's status when it was last read; null if it has never been frozen or a
   *     mirror
   */
  private record Plan(
      MirrorSettings settings,
      long timeoutNanos,
      SwitchStep.Peer peer,
      @Nullable MirrorStatus source) {
    /** Returns whether the source has recorded a switchover to this target. */
    boolean hasBegun() {
      return source != null && peer.isSourceOf(source);
    }

    boolean isSourceIn(SwitchStage stage) {
      return hasBegun() && requireNonNull(source).details().stage() == stage;
    }

    SwitchEffect atSource(List<? extends SwitchStep> steps) {
      return new SwitchEffect.Apply(SOURCE, source == null ? 0 : source.details().id(), steps);
    }

    /** Returns a failure unless this is the status of the mirror that was inspected. */
    @Nullable Failure unlessSame(@Nullable MirrorStatus target) {
      return SwitchChecks.unlessSameMirror(settings, target, peer.mirror());
    }
  }

  /**
   * A wait for an obstacle to go away.
   *
   * @param reportAfterNanos how long it may last before the obstacle is reported
   */
  private record Wait(Plan plan, long beganNanos, long reportAfterNanos) {
    /**
     * Pauses before another attempt, or gives up.
     *
     * @param remark follows the remaining time in a report
     */
    SwitchState retry(
        SwitchState waiting,
        String obstacle,
        String remark,
        long nowNanos,
        Function<Wait, SwitchState> again) {
      long waited = nowNanos - beganNanos;
      if (waited >= plan.timeoutNanos()) {
        return waiting.onFailure(Failure.of(Kind.UNAVAILABLE, "timed out: " + obstacle), nowNanos);
      }
      SwitchEffect pause =
          new SwitchEffect.Pause(Math.max(POLL_NANOS, Math.min(20 * POLL_NANOS, waited / 10)));
      if (waited < reportAfterNanos) {
        return new Then(pause, again.apply(this));
      }
      long leftSeconds = (plan.timeoutNanos() - waited - 1) / SECOND + 1;
      return new Then(
          new SwitchEffect.Report("waiting up to " + leftSeconds + " s" + remark + ": " + obstacle),
          new Then(pause, again.apply(new Wait(plan, beganNanos, waited + REPORT_NANOS))));
    }

    /** Repeats a step for as long as a precondition does not hold. */
    SwitchState retryStep(
        SwitchState waiting, Failure failure, long nowNanos, Function<Wait, SwitchState> again) {
      return failure.kind() == Kind.PRECONDITION_FAILED
          ? retry(waiting, failure.message(), "", nowNanos, again)
          : failed(failure);
    }
  }

  private record Inspecting(
      MirrorSettings settings,
      long timeoutNanos,
      @Nullable MirrorStatus target,
      @Nullable MirrorStatus source,
      SourceCluster from)
      implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.Identify(TARGET);
    }

    @Override
    public SwitchState onIdentified(SourceCluster to, long nowNanos) {
      if (target == null || target.details().stage().isSource()) {
        return failed(
            Kind.NOT_FOUND,
            "target: "
                + settings.target()
                + " is not the directory of a mirror; see `oncefs mirror status`");
      }
      SourceCluster recorded = target.details().cluster();
      if (recorded == null) {
        return failed(
            Kind.UPGRADE_REQUIRED,
            "an early version has made this mirror; first run it with this version, until it is"
                + " following");
      } else if (!recorded.id().equals(from.id()) || !target.source().equals(settings.source())) {
        return failed(SwitchChecks.otherSource(target));
      }
      SwitchStep.Peer peer = new SwitchStep.Peer(to, settings.target(), target.details().id());
      Plan plan = new Plan(settings, timeoutNanos, peer, source);
      Wait wait = new Wait(plan, nowNanos, 0);
      if (plan.isSourceIn(SwitchStage.HANDED_OVER)) {
        return new Promoting(wait);
      } else if (SwitchChecks.isPromoted(target)) {
        return plan.hasBegun() && target.details().stage() == SwitchStage.TOOK_OVER
            ? done()
            : failed(SwitchChecks.promotedMeanwhile(target));
      } else if (target.skippedEntries() > 0) {
        return failed(
            Kind.PRECONDITION_FAILED,
            "the mirror has left out entries, which a switchover would lose; see `oncefs mirror"
                + " verify`, and use `promote` and `reverse` instead");
      }
      return plan.hasBegun() ? new Freezing(wait) : new CatchingUp(wait);
    }
  }

  private record CatchingUp(Wait waiting) implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ReadStatus(TARGET);
    }

    @Override
    public SwitchState onStatus(@Nullable MirrorStatus target, long nowNanos) {
      Failure other = waiting.plan().unlessSame(target);
      if (other != null) {
        return failed(other);
      }
      String obstacle = obstacleToFreezing(requireNonNull(target));
      return obstacle.isEmpty()
          ? new Freezing(new Wait(waiting.plan(), nowNanos, 0))
          : waiting.retry(
              this, obstacle, ", while the source stays writable", nowNanos, CatchingUp::new);
    }
  }

  private static String obstacleToFreezing(MirrorStatus target) {
    if (target.activity() != MirrorStatus.Activity.FOLLOWING) {
      return describe(target);
    } else if (target.details().stage() != SwitchStage.NONE) {
      return "the mirror is still sorting out the diverged data of its reversal";
    }
    long lagMillis = target.heartbeatMillis() + target.silentMillis() - target.currentMillis();
    return lagMillis <= LAG_MILLIS_MAX
        ? ""
        : "the mirror is "
            + (lagMillis + 999) / 1_000
            + " s behind, and must be within "
            + LAG_MILLIS_MAX / 1_000
            + " s";
  }

  private static String describe(MirrorStatus target) {
    return "the mirror is "
        + target.activity().name().toLowerCase(Locale.ROOT)
        + (target.problem().isEmpty() ? "" : ": " + target.problem());
  }

  /** A prepared transaction or an unfinished snapshot delays this step. */
  private record Freezing(Wait waiting) implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return waiting.plan().atSource(List.of(new SwitchStep.Freeze(waiting.plan().peer(), true)));
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return new Frozen(waiting.plan());
    }

    @Override
    public SwitchState onFailure(Failure failure, long nowNanos) {
      return waiting.retryStep(this, failure, nowNanos, Freezing::new);
    }
  }

  private record Frozen(Plan before) implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ReadStatus(SOURCE);
    }

    @Override
    public SwitchState onStatus(@Nullable MirrorStatus source, long nowNanos) {
      Plan plan = new Plan(before.settings(), before.timeoutNanos(), before.peer(), source);
      if (!plan.isSourceIn(SwitchStage.DRAINING)) {
        return failed(
            Kind.STALE,
            "source: another command has switched " + plan.settings().source() + " meanwhile");
      }
      // Draining always takes a moment, and is announced here.
      return new Then(
          new SwitchEffect.Report(
              "the source is read-only; waiting for the mirror to copy the rest"),
          new ReadingFeedEnd(new Wait(plan, nowNanos, REPORT_NANOS)));
    }
  }

  /**
   * The steps of a drain. The target's position and its active copies are read in this order,
   * because an event activates its file before the position passes it.
   */
  private interface Draining extends SwitchState {
    Wait waiting();

    default SwitchState lacks(MirrorStatus mirror, String what, long nowNanos) {
      String obstacle = describe(mirror) + ", and lacks " + what + " of the source";
      return waiting().retry(this, obstacle, "", nowNanos, ReadingFeedEnd::new);
    }

    /**
     * These two failures mean that the target was promoted. The source must then stay read-only.
     */
    @Override
    default SwitchState onFailure(Failure cause, long nowNanos) {
      return cause.kind() == Kind.PRECONDITION_FAILED || cause.kind() == Kind.FINISHED
          ? failed(cause)
          : new Thawing(waiting().plan(), cause);
    }
  }

  private record ReadingFeedEnd(Wait waiting) implements Draining {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ReadFeedEnd(SOURCE);
    }

    @Override
    public SwitchState onFeedEnd(MasterReply.FeedPage end) {
      return new ReadingPosition(waiting, end);
    }
  }

  private record ReadingPosition(Wait waiting, MasterReply.FeedPage end) implements Draining {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ReadStatus(TARGET);
    }

    @Override
    public SwitchState onStatus(@Nullable MirrorStatus target, long nowNanos) {
      Failure other = waiting.plan().unlessSame(target);
      if (other != null) {
        return onFailure(other, nowNanos);
      }
      MirrorStatus mirror = requireNonNull(target);
      if (SwitchChecks.isPromoted(mirror)) {
        return failed(SwitchChecks.promotedMeanwhile(mirror));
      }
      return mirror.isComplete()
              && mirror.progress().position().equals(end.next())
              && mirror.skippedEntries() == 0
          ? new ReadingActiveCopies(waiting, mirror, end.lockChanges() > 0)
          : lacks(mirror, "changes", nowNanos);
    }
  }

  private record ReadingActiveCopies(Wait waiting, MirrorStatus mirror, boolean hasHadLocks)
      implements Draining {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ListCopies(
          new MasterRequest.ListCopies(mirror.path(), List.of(), 0, false));
    }

    @Override
    public SwitchState onCopies(MasterReply.Copies active, long nowNanos) {
      if (!active.copies().isEmpty()) {
        return lacks(mirror, "bytes", nowNanos);
      }
      return hasHadLocks ? new CopyingLocks(waiting) : new CopyingBucketRules(waiting.plan());
    }
  }

  /** The mirror's process may not have copied the latest locks. */
  private record CopyingLocks(Wait waiting) implements Draining {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.CopyLocks(waiting.plan().peer().mirror());
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return new CopyingBucketRules(waiting.plan());
    }
  }

  private record Thawing(Plan plan, Failure cause) implements SwitchState {
    Thawing {
      invariant(plan.isSourceIn(SwitchStage.DRAINING), "%s is thawed after its handover", plan);
    }

    @Override
    public SwitchEffect effect() {
      return plan.atSource(List.of(new SwitchStep.Thaw()));
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return withAdvice(cause, "the switchover is cancelled, and the source is writable again");
    }

    @Override
    public SwitchState onFailure(Failure failure, long nowNanos) {
      return withAdvice(cause, STILL_FROZEN);
    }
  }

  private static SwitchState withAdvice(Failure cause, String advice) {
    return failed(cause.kind(), cause.message() + "; " + advice);
  }

  /** The steps from the drain to the handover. A failure leaves the source read-only. */
  private interface Drained extends SwitchState {
    @Override
    default SwitchState onFailure(Failure failure, long nowNanos) {
      return withAdvice(failure, STILL_FROZEN);
    }
  }

  private record CopyingBucketRules(Plan plan) implements Drained {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.CopyBucketRules();
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return new ListingCopies(plan, 0);
    }
  }

  /**
   * @param after the id of the last source file that was paired with its copy
   */
  private record ListingCopies(Plan plan, long after) implements Drained {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ListCopies(
          new MasterRequest.ListCopies(plan.settings().target(), List.of(), after, true));
    }

    @Override
    public SwitchState onCopies(MasterReply.Copies page, long nowNanos) {
      return new Adopting(plan, page);
    }
  }

  /** Tells the frozen source which of the target's files each of its own is equal to. */
  private record Adopting(Plan plan, MasterReply.Copies page) implements Drained {
    @Override
    public SwitchEffect effect() {
      return plan.atSource(
          page.copies().stream()
              .filter(each -> !each.removed())
              .map(each ->
                  new SwitchStep.Adopt(
                      /* file= */ each.source(),
                      /* source= */ each.file().file(),
                      each.state().ownTruncations(),
                      each.state().ownLastChunk()))
              .toList());
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return page.copies().size() < Limits.PAGE_MAX
          ? new StartingFeed(plan)
          : new ListingCopies(plan, page.copies().get(Limits.PAGE_MAX - 1).source().value());
    }
  }

  private record StartingFeed(Plan plan) implements Drained {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.StartFeed(TARGET);
    }

    @Override
    public SwitchState onFeedStarted(FeedPosition start) {
      return new HandingOver(plan, start);
    }
  }

  private record HandingOver(Plan plan, FeedPosition start) implements Drained {
    HandingOver {
      invariant(plan.isSourceIn(SwitchStage.DRAINING), "%s hands over, but is not frozen", plan);
    }

    @Override
    public SwitchEffect effect() {
      return plan.atSource(List.of(new SwitchStep.HandOver(start)));
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return new Promoting(new Wait(plan, nowNanos, 0));
    }
  }

  private record Promoting(Wait waiting) implements SwitchState {
    Promoting {
      Plan plan = waiting.plan();
      invariant(
          requireNonNull(plan.source()).details().sourceMirror() == plan.peer().mirror(),
          "%s has handed over to another mirror",
          plan);
    }

    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.Apply(
          TARGET, waiting.plan().peer().mirror(), List.of(new MirrorStep.Promote(false)));
    }

    @Override
    public SwitchState onDone(long nowNanos) {
      return new Then(
          new SwitchEffect.Report("the target has everything, and is writable"), new Completing());
    }

    @Override
    public SwitchState onFailure(Failure failure, long nowNanos) {
      return waiting.retryStep(this, failure, nowNanos, Promoting::new);
    }
  }

  private record Completing() implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.ReadStatus(SOURCE);
    }

    @Override
    public SwitchState onStatus(@Nullable MirrorStatus source, long nowNanos) {
      return source == null ? done() : new Then(new SwitchEffect.Complete(SOURCE, source), done());
    }
  }
}
