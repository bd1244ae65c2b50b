package io.oncefs.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.Slice;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** A client and a fake cluster in virtual time. */
public final class World {
  public static final WriterSettings TERMS = WriterSettings.DEFAULT;

  public final SimScheduler scheduler;
  public final FakeCluster cluster = new FakeCluster();
  public final FakeNetwork network;
  public final ClusterSession client;

  /** What clients said that keeps them waiting. */
  public final List<String> stalls = new ArrayList<>();

  public World(long seed) {
    scheduler = new SimScheduler(seed);
    network = new FakeNetwork(scheduler, cluster);
    client = newClient();
  }

  /** Another process. */
  public ClusterSession newClient() {
    return newClient(SessionSettings.DEFAULT);
  }

  ClusterSession newClient(SessionSettings settings) {
    SimHost host = new SimHost(scheduler, new FailOnFault());
    SessionEvents events =
        new SessionEvents() {
          @Override
          public void stalled(String problem) {
            stalls.add(problem);
          }
        };
    return new ClusterSession(host, network, network, FakeNetwork.MASTERS, settings, events);
  }

  public AppendSession random() {
    return await(client.appender(FakeCluster.FILE, TERMS));
  }

  /** Appends as a process would that has only just begun. */
  public void appendElsewhere(String text) {
    await(await(newClient().appender(FakeCluster.FILE, TERMS)).append(bytes(text)));
  }

  public AppendSession named(String name) {
    return await(client.appender(FakeCluster.FILE, name, TERMS));
  }

  public static Slice bytes(String text) {
    return Slice.of(text.getBytes(StandardCharsets.UTF_8));
  }

  public String content() {
    return new String(cluster.content(), StandardCharsets.UTF_8);
  }

  public void run(long nanos) {
    boolean[] over = new boolean[1];
    scheduler.after(nanos, () -> over[0] = true);
    while (!over[0]) {
      scheduler.step();
    }
  }

  public void runMillis(long millis) {
    run(millis * 1_000_000);
  }

  /** Lets the world go on until the future is done. */
  public <T> T await(CompletableFuture<T> future) {
    settle(future);
    try {
      return future.get();
    } catch (ExecutionException failed) {
      throw new AssertionError("failed: " + failed.getCause(), failed);
    } catch (InterruptedException unexpected) {
      throw new AssertionError(unexpected);
    }
  }

  /** Lets the world go on until the future has failed. */
  Failure awaitFailure(CompletableFuture<?> future) {
    settle(future);
    return future
        .handle(
            (value, thrown) -> {
              if (thrown == null) {
                return fail("succeeded: " + value);
              }
              return OperationFailed.failureOf(thrown);
            })
        .join();
  }

  public Failure awaitFailure(Failure.Kind kind, CompletableFuture<?> future) {
    Failure failure = awaitFailure(future);
    assertEquals(kind, failure.kind(), failure::message);
    return failure;
  }

  private void settle(CompletableFuture<?> future) {
    while (!future.isDone()) {
      if (!scheduler.step()) {
        fail("nothing is going to happen any more");
      }
    }
  }
}
