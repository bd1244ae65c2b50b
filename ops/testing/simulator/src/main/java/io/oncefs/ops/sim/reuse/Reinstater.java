package io.oncefs.ops.sim.reuse;

import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.reuse.ReuseWorkload.Log;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Replaces the log with a clone from a new snapshot, and sometimes trims all of it first. */
final class Reinstater extends Actor {
  private final ReuseWorkload workload;

  Reinstater(ReuseWorkload workload, SimClient client) {
    super(workload, client);
    this.workload = workload;
  }

  @Override
  protected void act() {
    Log log = workload.log();
    int choice = random.nextInt(8);
    if (choice == 0) {
      then(
          session()
              .length(log.file())
              .thenCompose(length -> change(id -> new FileChange.Trim(id, log.path(), length))),
          trimmed -> next(),
          failure -> next());
    } else if (choice < 4) {
      reinstate(log);
    } else {
      next();
    }
  }

  private void reinstate(Log log) {
    int number = workload.nextNumber();
    String snapshot = ReuseWorkload.ROOT + "/snapshot-" + number;
    String directory = ReuseWorkload.ROOT + "/log-" + number;
    Map<String, Long> acknowledged = new HashMap<>(log.acknowledged());
    then(
        change(id -> new FileChange.CreateSnapshot(id, snapshot, log.directory()))
            .thenCompose(
                taken -> change(id -> new MasterRequest.MakeDirectory(id, directory, false)))
            .thenCompose(made ->
                change(id -> new FileChange.Clone(id, directory + "/app", snapshot + "/app"))),
        clone -> {
          workload.continueIn(new Log(directory, clone.status().file(), acknowledged));
          then(
              remove(id -> new MasterRequest.Delete(id, log.directory(), true)),
              done -> deleteSnapshot(snapshot),
              failure -> deleteSnapshot(snapshot));
        },
        failure -> deleteSnapshot(snapshot));
  }

  private void deleteSnapshot(String snapshot) {
    then(
        remove(id -> new FileChange.DeleteSnapshot(id, snapshot)),
        done -> next(),
        failure -> next());
  }

  private CompletableFuture<MasterReply.Status> change(
      Function<RequestId, MasterRequest.Change> change) {
    return session().change(change, MasterReply.Status.class);
  }

  private CompletableFuture<MasterReply.Deleted> remove(
      Function<RequestId, MasterRequest.Change> change) {
    return session().change(change, MasterReply.Deleted.class);
  }
}
