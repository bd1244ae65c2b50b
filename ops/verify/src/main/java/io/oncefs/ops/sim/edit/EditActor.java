package io.oncefs.ops.sim.edit;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * An application that does one thing after another to the edited files, and starts again when its
 * process does.
 */
abstract class EditActor {
  final EditWorkload workload;
  final FileSystemModel model;
  final SplittableRandom random;
  private final SimClient client;
  private long incarnation;
  private boolean busy;

  EditActor(EditWorkload workload, SimClient client) {
    this.workload = workload;
    this.model = workload.model;
    this.random = workload.cluster.scheduler.random();
    this.client = client;
  }

  /** Does one thing, and then calls {@link #next}. */
  abstract void act();

  final void clientStarted() {
    incarnation++;
    next();
  }

  final boolean isBusy() {
    return busy;
  }

  final void next() {
    busy = false;
    pause(
        () -> {
          if (!workload.isOver()) {
            busy = true;
            act();
          }
        });
  }

  final void pause(Runnable then) {
    long mine = incarnation;
    ClusterSession session = client.isUp() ? client.session() : null;
    workload.cluster.scheduler.after(
        1 + random.nextLong(200_000_000L),
        () -> {
          if (mine == incarnation && client.isUp() && client.session() == session) {
            workload.guarded(then);
          }
        });
  }

  final ClusterSession session() {
    return client.session();
  }

  final long now() {
    return workload.cluster.scheduler.nowNanos();
  }

  final void saw(CoverageProbe probe) {
    workload.cluster.watch().sightings().saw(probe);
  }

  /** Continues with the value or the failure, unless the process has ended meanwhile. */
  final <T> void then(
      CompletableFuture<T> future, Consumer<T> onValue, Consumer<Failure> onFailure) {
    ClusterSession session = client.session();
    CompletableFuture<Void> unused =
        future.handle(
            (value, thrown) -> {
              if (client.isUp() && client.session() == session) {
                workload.guarded(
                    () -> {
                      if (thrown == null) {
                        onValue.accept(value);
                      } else {
                        onFailure.accept(OperationFailed.failureOf(thrown));
                      }
                    });
              }
              return null;
            });
  }

  /**
   * Looks a path up, and continues with the file there. If there is none, goes on to the next
   * action.
   */
  final void withFile(String path, BiConsumer<FileStatus, ModelFile> action) {
    then(
        session().ask(new MasterRequest.Stat(path), MasterReply.Status.class),
        found -> {
          ModelFile file = model.of(found.status());
          if (file == null) {
            next();
          } else {
            action.accept(found.status(), file);
          }
        },
        failure -> next());
  }
}
