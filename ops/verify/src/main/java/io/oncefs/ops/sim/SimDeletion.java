package io.oncefs.ops.sim;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.Slice;
import io.oncefs.ops.history.HistoryChecker;
import io.oncefs.ops.history.NumberedRecord;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A new file is deleted while it is appended to, and taken back: what was said of each append has
 * to be true of what comes back. If an outage keeps it from that, nothing is held against it.
 */
final class SimDeletion {
  private static final int APPENDS = 12;
  private static final int FILLER_MAX = 9_000;
  private static final long SPAN_NANOS = 1_500_000_000L;

  private static final int DEAF_EVERY = 8;
  private static final long DEAF_NANOS = 500_000_000L;

  /** Until then what is still on its way may come in. */
  private static final long LATE_NANOS = 3_000_000_000L;

  private final Simulation run;
  private final SimClient client;
  private final Simulation.Target target;
  private final AppendSession appender;
  private final SplittableRandom random;
  private final RunHistory history = new RunHistory();
  private boolean inTrash;

  SimDeletion(Simulation run, SimClient client, Simulation.Target target, AppendSession appender) {
    this.run = run;
    this.client = client;
    this.target = target;
    this.appender = appender;
    this.random = run.cluster().scheduler.random();
  }

  /** Done when the file is there again and was looked at; fails if that could not be done. */
  CompletableFuture<Void> run() {
    List<CompletableFuture<Void>> appends = new ArrayList<>();
    for (int i = 1; i <= APPENDS; i++) {
      int size = NumberedRecord.SIZE_MIN + random.nextInt(FILLER_MAX);
      NumberedRecord record = new NumberedRecord(1, i, size);
      appends.add(pause(i * SPAN_NANOS / APPENDS).thenCompose(on -> append(record)));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new));
    // Sometimes it is back before the appender has heard that it was gone.
    boolean soon = random.nextInt(4) == 0;
    return pause(random.nextLong(SPAN_NANOS))
        .thenCompose(on -> random.nextInt(DEAF_EVERY) == 0 ? loseAnswers() : pause(0))
        .thenCompose(on -> delete())
        .thenCompose(gone -> soon ? takeBack() : all.thenCompose(told -> takeBack()))
        .thenCompose(back -> all)
        .thenCompose(told -> pause(LATE_NANOS))
        .thenCompose(on -> SimReader.read(client, target.file()))
        .thenAccept(content -> run.guarded(() -> compare(content)));
  }

  /** So that appends are in the file of which the client has not heard when it is deleted. */
  private CompletableFuture<Void> loseAnswers() {
    for (SimServer each : run.cluster().servers) {
      run.cluster().network.lose(each.address, client.address, DEAF_NANOS);
    }
    return pause(DEAF_NANOS / 2);
  }

  /** Goes on only if the client's process is the same then. */
  private CompletableFuture<Void> pause(long nanos) {
    ClusterSession mine = client.session();
    CompletableFuture<Void> over = new CompletableFuture<>();
    run.cluster()
        .scheduler
        .after(
            1 + nanos,
            () -> {
              if (client.isUp() && client.session() == mine) {
                over.complete(null);
              }
            });
    return over;
  }

  private CompletableFuture<Void> append(NumberedRecord record) {
    history.asked(target.path(), record, now());
    return appender
        .append(Slice.of(record.bytes()))
        .handle(
            (done, thrown) -> {
              run.guarded(
                  () -> {
                    if (thrown == null) {
                      acknowledged(record, done);
                    } else {
                      failed(record, OperationFailed.failureOf(thrown));
                    }
                  });
              return null;
            });
  }

  private void acknowledged(NumberedRecord record, Appended done) {
    history.acknowledged(record, now(), done.offset());
    if (inTrash && done.duplicate()) {
      run.cluster().watch().sightings().saw(CoverageProbe.FOUND_IN_TRASH);
    }
  }

  /** Every failure but one says that it is not there and never will be. */
  private void failed(NumberedRecord record, Failure failure) {
    if (failure.kind() != Failure.Kind.OUTCOME_UNKNOWN) {
      history.refused(record, now());
    }
    if (failure.kind() == Failure.Kind.NOT_FOUND) {
      run.cluster().watch().sightings().saw(CoverageProbe.NOT_IN_TRASH);
    }
  }

  private CompletableFuture<MasterReply.Deleted> delete() {
    return client
        .session()
        .change(
            request -> new MasterRequest.Delete(request, target.path(), false),
            MasterReply.Deleted.class)
        .whenComplete((gone, failed) -> inTrash = failed == null);
  }

  private CompletableFuture<MasterReply.Status> takeBack() {
    inTrash = false;
    return client
        .session()
        .change(
            request -> new MasterRequest.Undelete(request, target.path(), target.path()),
            MasterReply.Status.class);
  }

  private void compare(byte[] content) {
    HistoryChecker.check(history.attempts(target.path()), List.of(), content)
        .forEach(each -> run.anomaly(target.path() + " was deleted and taken back: " + each));
  }

  private long now() {
    return run.cluster().scheduler.nowNanos();
  }
}
