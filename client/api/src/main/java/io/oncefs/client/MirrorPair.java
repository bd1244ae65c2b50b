package io.oncefs.client;

import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.mirror.SiteSwitch;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.runtime.Host;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The two sites of a mirror, which {@link OnceFs#mirrorPair} returns. Both clients must be
 * administrators. Every operation can be repeated after a failure, also by another process.
 * Thread-safe.
 */
public final class MirrorPair {

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** How long a comparison waits for the mirror to copy what was found to differ. */
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final MirrorSettings settings;
  private final Host host;
  private final OnceFs source;
  private final OnceFs target;
  private final ClusterSession sourceSession;
  private final ClusterSession targetSession;
  private final MirrorClient mirrors;

  /**
   * The result of {@link #reverse}.
   *
   * @param copiedBytes the file content that this call has read from the source
   * @param diverged the directory on the target with what only that site has; empty if there is
   *     nothing
   */
  public record Reversal(long copiedBytes, String diverged) {}

  MirrorPair(
      MirrorSettings settings,
      Host host,
      OnceFs source,
      ClusterSession sourceSession,
      OnceFs target,
      ClusterSession targetSession) {
    this.settings = settings;
    this.host = host;
    this.source = source;
    this.target = target;
    this.sourceSession = sourceSession;
    this.targetSession = targetSession;
    this.mirrors = new MirrorClient(host, targetSession);
  }

  /**
   * Moves the writable side to the target, without losing a record. It makes the source read-only,
   * waits until the target has everything, promotes the target, and makes the source a mirror of
   * it. A process must be running the mirror, and one must run the opposite direction afterwards.
   *
   * @param timeout how long to wait for the mirror, before and after the source becomes read-only
   * @param progress receives a line for each stage, and every 5 seconds what it is waiting for. It
   *     must not block
   * @throws Unavailable if the mirror has not caught up in time. The source is then writable again,
   *     unless the message says otherwise.
   * @throws PreconditionFailed if the target was promoted without a switchover, or the mirror has
   *     left out entries
   * @throws InvalidArgument if the target is a mirror of another directory or cluster
   */
  public void switchover(Duration timeout, Consumer<String> progress) throws OnceFsException {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new InvalidArgument("the timeout must be positive");
    }
    boolean unused =
        run(sites ->
            sites
                .switchover(TimeUnit.NANOSECONDS.convert(timeout), progress)
                .thenApply(done -> true));
  }

  /**
   * Makes the source writable again after a switchover was interrupted. It does nothing if the
   * source is writable.
   *
   * @param force whether to do so without asking the target, because that site is lost
   * @throws PreconditionFailed if the target was promoted, or the switchover has come so far that
   *     it may be
   */
  public void cancelSwitchover(boolean force) throws OnceFsException {
    boolean unused = run(sites -> sites.cancel(force).thenApply(done -> true));
  }

  /**
   * Makes the target, which was the source before a failover, a mirror of the promoted source, and
   * waits until its copy is complete. Only the difference is copied. What the target alone has is
   * moved into a directory of diverged data. A process must run the mirror afterwards. Both
   * clusters need feature level 9.
   *
   * @param bytesPerSecond the most file content to copy; 0 for no limit
   * @param problems receives each problem that delays the copy
   * @throws PreconditionFailed if the source is not a promoted mirror, or the target was promoted
   *     after it
   * @throws InvalidArgument if the source was a mirror of another directory or cluster
   */
  public Reversal reverse(long bytesPerSecond, Consumer<String> problems) throws OnceFsException {
    MirrorSettings limited =
        MirrorClient.settings(
            settings.source(), settings.target(), new MirrorOptions(bytesPerSecond, false));
    boolean unused = run(sites -> sites.reverse().thenApply(done -> true));
    try (Mirror mirror = new Mirror(limited, host, sourceSession, targetSession)) {
      String reported = "";
      for (MirrorStatus status = status();
          status.details().stage().isReversing() && !mirror.hasEnded();
          status = status()) {
        if (!status.problem().isEmpty() && !status.problem().equals(reported)) {
          reported = status.problem();
          problems.accept(reported);
        }
        pause();
      }
      if (mirror.hasEnded()) {
        mirror.awaitPromotion();
      }
      return new Reversal(mirror.copiedBytes(), status().details().diverged());
    }
  }

  /** Returns whether a switchover has promoted the target. It does not contact the source. */
  public boolean wasSwitchedOver() throws OnceFsException {
    return mirrors
        .status(settings.target())
        .filter(each -> each.details().stage() == SwitchStage.TOOK_OVER)
        .isPresent();
  }

  /**
   * Returns whether a switchover or a reversal has made the source a mirror of the target. The
   * source is contacted only if the target is not a running mirror.
   */
  public boolean isReversed() throws OnceFsException {
    return run(SiteSwitch::isReversed);
  }

  /**
   * Compares the two trees, and returns their differences in the order of a walk. While the mirror
   * follows, it leaves out what is only due to the lag.
   *
   * @param content whether to read and compare all bytes, which crosses the network to both sites
   * @throws NotFound if the target is not the directory of a mirror
   * @throws InvalidArgument if it is a mirror of another directory or cluster
   */
  public List<MirrorDifference> verify(boolean content) throws OnceFsException {
    MirrorStatus before = status();
    boolean unused = run(sites -> sites.requireSource(before).thenApply(checked -> true));
    TreeComparison comparison = new TreeComparison(source, target, settings, content);
    comparison.compareTrees();
    if (!comparison.differences().isEmpty() && awaitCatchUp()) {
      comparison.dropWhatHasChanged();
    }
    return comparison.differences();
  }

  /**
   * Returns whether the mirror has copied everything that the source had at this call. Only the
   * target's clock is used.
   */
  private boolean awaitCatchUp() throws OnceFsException {
    long began = host.clock().nanos();
    MirrorStatus status = status();
    long millis = status.heartbeatMillis() + Math.max(0, status.silentMillis());
    while (status.activity() == MirrorStatus.Activity.FOLLOWING
        && host.clock().nanos() - began < CATCH_UP_NANOS) {
      if (status.currentMillis() > millis) {
        return true;
      }
      pause();
      status = status();
    }
    return false;
  }

  private MirrorStatus status() throws OnceFsException {
    return mirrors
        .status(settings.target())
        .orElseThrow(() ->
            new NotFound(
                settings.target()
                    + " is not the directory of a mirror; see `oncefs mirror status`"));
  }

  private void pause() throws OnceFsException {
    boolean unused = ExceptionMapper.await(targetSession.pause(POLL_NANOS));
  }

  private <T> T run(Function<SiteSwitch, CompletableFuture<T>> operation) throws OnceFsException {
    try (SiteSwitch sites = new SiteSwitch(settings, host, sourceSession, targetSession)) {
      CompletableFuture<T> result = operation.apply(sites);
      sourceSession.failAtEnd(result);
      targetSession.failAtEnd(result);
      return ExceptionMapper.await(result);
    }
  }
}
