package io.oncefs.ops.sim;

import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.rpc.CallListener;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A directory that is renamed again and again, and clients that ask what it is called: a read that
 * gives a name it was known to have left is stale. Who renames it asks any master, and so reaches a
 * new leader while those who look are still with the old one.
 */
final class SimMark {
  private static final Id128 MOVER = new Id128(0x3A4CL, 1);
  private static final String PREFIX = "/mark-";
  private static final long TIMEOUT_NANOS = 1_000_000_000L;

  private final Simulation run;
  private final FileId mark;
  private final SplittableRandom random;
  private long requests;

  /** It is known to have had all names before this one, and will never have them again. */
  private long name;

  private SimMark(Simulation run, FileId mark) {
    this.mark = mark;
    this.run = run;
    this.random = run.cluster().scheduler.random();
  }

  static SimMark make(Simulation run, SimClient first) {
    CompletableFuture<MasterReply.Status> made =
        first
            .session()
            .change(
                request -> new MasterRequest.MakeDirectory(request, path(0), true),
                MasterReply.Status.class);
    return new SimMark(run, run.await(made, "the mark to be made").status().file());
  }

  private static String path(long name) {
    return PREFIX + name;
  }

  /** From now on one of the clients moves it or looks for it, now and then. */
  void goOn(List<SimClient> clients) {
    run.cluster()
        .scheduler
        .after(
            1 + random.nextLong(run.workload().readGapNanos() / 2),
            () -> {
              if (!run.isOver()) {
                run.guarded(() -> step(clients.get(random.nextInt(clients.size()))));
                goOn(clients);
              }
            });
  }

  private void step(SimClient client) {
    if (!client.isUp()) {
      return;
    }
    if (random.nextBoolean()) {
      move(client, name);
    } else {
      look(client, name);
    }
  }

  private void move(SimClient client, long from) {
    List<String> masters = run.cluster().masterAddresses;
    RequestId request = new RequestId(MOVER, ++requests);
    client
        .masterCalls()
        .call(
            masters.get(random.nextInt(masters.size())),
            new MasterRequest.Rename(request, path(from), path(from + 1), false),
            TIMEOUT_NANOS,
            CallListener.of(
                reply -> name = isMoved(reply) ? Math.max(name, from + 1) : name,
                (failure, detail) -> {}));
  }

  /** By this request, or by one before it whose answer was lost. */
  private static boolean isMoved(MasterReply reply) {
    return reply instanceof MasterReply.Status
        || (reply instanceof MasterReply.Failed failed
            && failed.code() == MasterReply.Failed.Code.NOT_FOUND);
  }

  private void look(SimClient client, long atLeast) {
    CompletableFuture<Void> unused =
        client
            .session()
            .ask(new MasterRequest.StatFile(mark), MasterReply.Status.class)
            .thenAccept(found -> check(found.status().path(), atLeast));
  }

  private void check(String found, long atLeast) {
    if (Long.parseLong(found.substring(PREFIX.length())) < atLeast) {
      run.anomaly("a stale read: " + found + " was found after it had become " + path(atLeast));
    }
  }
}
