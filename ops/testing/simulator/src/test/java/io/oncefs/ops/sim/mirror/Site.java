package io.oncefs.ops.sim.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Failure;
import io.oncefs.client.mirror.MirrorProcess;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** A simulated cluster without faults, whose calls wait in virtual time. */
final class Site {

  static final long SECOND = 1_000_000_000L;

  static final FaultHandler FAIL =
      (what, cause) -> {
        throw new AssertionError(what, cause);
      };

  final SimCluster cluster;

  /** What the mirrors into this cluster have warned of. */
  final List<String> warnings = new ArrayList<>();

  private final SimClient client;

  Site(SimScheduler scheduler, int number) {
    cluster = new SimCluster(scheduler, number, 3, 3, Set.of(), FAIL);
    client = cluster.addClient(() -> {});
    cluster.start();
    client.start();
    pause(3);
    create("/first");
  }

  ClusterSession session() {
    return client.session();
  }

  <T> T await(CompletableFuture<T> future) {
    until(future::isDone);
    return future.join();
  }

  Failure.Kind failureOf(CompletableFuture<?> future) {
    return await(
        future.handle((value, thrown) -> {
          assertNotNull(thrown, () -> "succeeded: " + value);
          return OperationFailed.failureOf(thrown).kind();
        }));
  }

  void until(BooleanSupplier condition) {
    long deadline = cluster.scheduler.nowNanos() + 120 * SECOND;
    while (!condition.getAsBoolean()) {
      assertTrue(
          cluster.scheduler.step() && cluster.scheduler.nowNanos() < deadline, warnings::toString);
    }
  }

  void pause(int seconds) {
    await(session().pause(seconds * SECOND));
  }

  FileStatus change(Function<RequestId, MasterRequest.Change> change) {
    return await(Script.change(session(), change));
  }

  /** Makes a change as an ordinary user. */
  void changeAs(String name, Function<RequestId, MasterRequest.Change> change) {
    SimClient user = cluster.addClient(() -> {});
    user.actAs(name);
    user.start();
    await(Script.change(user.session(), change));
  }

  FileId create(String path) {
    return await(Script.create(session(), path)).file();
  }

  void rename(String from, String to) {
    change(id -> new MasterRequest.Rename(id, from, to, false));
  }

  CompletableFuture<FileStatus> stat(String path) {
    return session()
        .ask(new MasterRequest.Stat(path), MasterReply.Status.class)
        .thenApply(MasterReply.Status::status);
  }

  CompletableFuture<List<String>> list(String path) {
    return session()
        .ask(new MasterRequest.ListDirectory(path, "", 100), MasterReply.Page.class)
        .thenApply(page -> page.entries().stream().map(FileStatus::path).toList());
  }

  /** Returns the retention that is set on a path, or null. */
  Retention ownRetention(String path) {
    return await(session().ask(new MasterRequest.ListRetentions(0), MasterReply.Retentions.class))
        .entries()
        .stream()
        .filter(each -> each.path().equals(path))
        .map(MasterReply.RetentionEntry::retention)
        .findAny()
        .orElse(null);
  }

  AppendSession writer(String path) {
    return await(session().appender(await(stat(path)).file(), "w", SimClient.WRITER_SETTINGS));
  }

  CompletableFuture<TransactionStatus> transaction(Function<RequestId, MasterRequest.Change> step) {
    return session()
        .change(step, MasterReply.Transaction.class)
        .thenApply(MasterReply.Transaction::status);
  }

  CompletableFuture<TransactionStatus> begin(String name, long sequence) {
    return transaction(id -> new TransactionChange.BeginTransaction(id, name, sequence, 600_000));
  }

  /** Commits a small transaction that appends this many bytes to each file. */
  void commit(String name, long sequence, int bytes, FileId... files) {
    long transaction = await(begin(name, sequence)).id();
    Slice part = Slice.of(new byte[bytes]);
    List<SmallPart> parts =
        Stream.of(files).map(each -> new SmallPart(each, part, part.crc32c(), null)).toList();
    assertEquals(
        TransactionStatus.State.COMMITTED,
        await(
                transaction(
                    id -> new TransactionChange.CommitSmallTransaction(id, transaction, parts)))
            .state());
  }

  /** Returns the last committed sequence of a name, or 0. */
  long lastSequence(String name) {
    return await(
        session()
            .ask(new MasterRequest.GetLastCommit(name), MasterReply.Transaction.class)
            .handle((last, missing) -> last == null ? 0 : last.status().sequence()));
  }

  MirrorProcess mirror(Site source, MirrorSettings settings) {
    MirrorProcess process =
        new MirrorProcess(
            settings,
            new SimHost(cluster.scheduler, FAIL),
            source.session(),
            session(),
            line -> {},
            warnings::add);
    var _ = process.start();
    return process;
  }

  /** Mirrors a directory to the same path here, and waits until it follows. */
  MirrorProcess follow(Site source, String path, boolean failback) {
    MirrorProcess process = mirror(source, new MirrorSettings(path, path, 0, failback));
    awaitFollowing(path);
    return process;
  }

  /** Waits long enough for an idle mirror to poll, and then until it follows. */
  void awaitFollowing(String path) {
    for (int i = 0; i == 0 || status(path).activity() != MirrorStatus.Activity.FOLLOWING; i++) {
      assertTrue(i < 20, warnings::toString);
      pause(6);
    }
  }

  MirrorStatus status(String path) {
    return await(session().ask(new MasterRequest.ListMirrors(path), MasterReply.Mirrors.class))
        .mirrors()
        .get(0);
  }

  CompletableFuture<FileStatus> promote(String path) {
    return Script.change(
        session(), id -> new MirrorChange(id, path, 0, List.of(new MirrorStep.Promote(false))));
  }
}
