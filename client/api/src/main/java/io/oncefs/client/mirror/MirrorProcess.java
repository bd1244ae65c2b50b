package io.oncefs.client.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.FeedReader;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.Backoff;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a mirror running: it starts a new {@link MirrorSession} after every failure that may pass.
 * While another process holds the mirror, this one waits to take over. Thread-safe.
 */
public final class MirrorProcess implements AutoCloseable {
  private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  private final MirrorSettings settings;
  private final Host host;
  private final ClusterSession source;
  private final ClusterSession target;
  private final Consumer<String> log;
  private final Consumer<String> warn;
  private final EventLoop loop;
  private final Backoff backoff;
  private final AttemptTimeout readTimeout = new AttemptTimeout();
  private final long holder;
  private final AtomicLong copiedBytes = new AtomicLong();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private String lastMessage = "";
  private @Nullable FeedReader applied;

  private Consumer<Failure> onReport = failure -> {};

  /**
   * @param log receives a line whenever the state changes, on the mirror's loop
   * @param warn receives the lines about failures instead
   */
  public MirrorProcess(
      MirrorSettings settings,
      Host host,
      ClusterSession source,
      ClusterSession target,
      Consumer<String> log,
      Consumer<String> warn) {
    this.settings = settings;
    this.host = host;
    this.source = source;
    this.target = target;
    this.log = log;
    this.warn = warn;
    this.loop = host.newLoop("oncefs-mirror");
    this.backoff = new Backoff(RETRY_NANOS_MIN, RETRY_NANOS_MAX, host.entropy().nextLong());
    this.holder = host.entropy().nextLong();
  }

  /**
   * Starts it. The future succeeds when the target is promoted, and fails if the mirror can never
   * continue or is closed.
   */
  public CompletableFuture<Void> start() {
    loop.execute(this::attach);
    return ended;
  }

  /**
   * Starts it like {@link #start()}.
   *
   * @param observer receives each failure before it is sent for the mirror's status, on the
   *     mirror's loop
   */
  public CompletableFuture<Void> start(Consumer<Failure> observer) {
    onReport = observer;
    return start();
  }

  /** Returns the file content that it has read from the source. */
  public long copiedBytes() {
    return copiedBytes.get();
  }

  private Link newLink() {
    return new Link(settings, host, loop, source, target, readTimeout, copiedBytes);
  }

  private void attach() {
    Link link = newLink();
    MirrorSession session =
        new MirrorSession(
            link, holder, applied, () -> onProgress(link), message -> say(warn, message), onReport);
    whenFailed(
        session
            .attach()
            .thenAccept(status -> {
              whenFailed(
                  session.follow(status),
                  failure -> {
                    link.abandon(failure);
                    applied = session.applied();
                    onFailure(failure, true);
                  });
            }),
        failure -> onFailure(failure, failure.isTransient()));
  }

  /** A poll of the feed may return after its session has failed. */
  private void onProgress(Link link) {
    if (link.isAbandoned()) {
      return;
    }
    backoff.reset();
    say(log, "mirroring " + settings.source() + " to " + settings.target());
  }

  private void whenFailed(CompletableFuture<?> work, Consumer<Failure> handler) {
    var unused =
        work.exceptionally(thrown -> {
          // On the loop, an unexpected exception is reported as a fault.
          loop.execute(() -> handler.accept(OperationFailed.failureOf(thrown)));
          return null;
        });
  }

  /** A failure is final only if it keeps a new session from attaching. */
  private void onFailure(Failure failure, boolean retry) {
    if (failure.kind() == Failure.Kind.FINISHED && !retry) {
      ended.complete(null);
    } else if (failure.kind() == Failure.Kind.PRECONDITION_FAILED) {
      say(log, "waiting: " + failure.message());
      loop.after(backoff.nextNanos(), this::attach);
    } else {
      Failure explained = explain(failure);
      onReport.accept(explained);
      var unused =
          newLink()
              .step(new MirrorStep.Report(explained.message()), MasterReply.Status.class)
              .whenComplete((reported, thrown) -> {
                if (retry) {
                  loop.after(backoff.nextNanos(), this::attach);
                } else {
                  ended.completeExceptionally(new OperationFailed(explained));
                }
              });
      if (retry && failure.kind() != Failure.Kind.FINISHED) {
        say(warn, "retrying: " + explained.message());
      }
    }
  }

  private Failure explain(Failure failure) {
    return failure.kind() != Failure.Kind.CURSOR_EXPIRED
        ? failure
        : Failure.of(
            failure.kind(),
            "the feed of "
                + settings.source()
                + " does not continue where "
                + settings.target()
                + " ends: it is another cluster's, or it was disabled, restored or has dropped the"
                + " events; mirror into a new directory");
  }

  private void say(Consumer<String> to, String message) {
    if (!message.equals(lastMessage)) {
      lastMessage = message;
      to.accept(message);
    }
  }

  /** Stops it. It leaves the clusters' sessions open. */
  @Override
  public void close() {
    loop.close();
    ended.completeExceptionally(
        new OperationFailed(Failure.of(Failure.Kind.CLOSED, "the mirror was closed")));
  }
}
