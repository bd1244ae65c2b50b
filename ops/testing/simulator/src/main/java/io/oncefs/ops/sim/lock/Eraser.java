package io.oncefs.ops.sim.lock;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.ChangeLock;
import io.oncefs.protocol.FileChange.ChangeLock.Action;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.TreeLock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes records, changes locks, and tries every way to remove bytes. The oracle judges the
 * outcomes.
 */
final class Eraser extends Actor {
  private static final long TIMEOUT_MILLIS = 5_000;
  private static final List<Long> AGES_MILLIS = List.of(1_000L, 3_000L, 6_000L);
  private static final String SNAPSHOT = "/snapshot";

  private final LockWorkload workload;

  Eraser(LockWorkload workload, SimClient client) {
    super(workload, client);
    this.workload = workload;
  }

  static Slice bytesOf(long record) {
    return Slice.of(ByteBuffer.allocate(LockOracle.RECORD_BYTES).putLong(record).array());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String anyDirectory() {
    return random.nextInt(3) == 0 ? LockWorkload.HELD : anyOtherDirectory();
  }

  private String anyOtherDirectory() {
    return random.nextInt(5) == 0 ? LockWorkload.FREE : any(LockWorkload.AGED);
  }

  private String anyFileIn(String directory) {
    return directory + "/" + any(List.of("a", "a", "a", "b", LockOracle.TEMPORARY));
  }

  @Override
  protected void act() {
    workload.attempted();
    int choice = random.nextInt(10);
    if (choice == 0) {
      send(this::changeLock);
    } else if (choice == 1) {
      send(this::changeTree);
    } else {
      String path = anyFileIn(anyDirectory());
      boolean held = isHeld(path) && LockWorkload.hasHold(site());
      then(
          session()
              .change(
                  id -> new MasterRequest.CreateFile(id, path, LockWorkload.OPTIONS, true, false),
                  MasterReply.Status.class),
          found -> {
            if (choice < 6) {
              write(found.status(), held);
            } else {
              send(id -> erase(id, found.status()));
            }
          },
          this::onWriteFailed);
    }
  }

  private static boolean isHeld(String path) {
    return path.startsWith(LockWorkload.HELD) && !path.endsWith(LockOracle.TEMPORARY);
  }

  private void write(FileStatus file, boolean held) {
    long record = workload.newRecord();
    then(
        random.nextInt(3) == 0 ? commit(file, bytesOf(record)) : append(file, bytesOf(record)),
        stored -> {
          if (stored && held) {
            workload.onHeld(record);
          }
          next();
        },
        this::onWriteFailed);
  }

  private CompletableFuture<Boolean> append(FileStatus file, Slice bytes) {
    ClusterSession session = session();
    return session
        .appender(file.file(), SimClient.WRITER_SETTINGS)
        .thenCompose(appender ->
            appender.append(bytes).whenComplete((done, failed) -> session.close(appender)))
        .thenApply(done -> true);
  }

  private CompletableFuture<Boolean> commit(FileStatus file, Slice bytes) {
    return session()
        .smallTransactions()
        .beginAndCommit(
            id -> new TransactionChange.BeginTransaction(id, "", 0, TIMEOUT_MILLIS),
            null,
            List.of(BeginAndCommit.Part.of(file.path(), null, bytes)))
        .thenApply(BeginAndCommit::hasCommitted);
  }

  private void onWriteFailed(Failure failure) {
    Checks.invariant(
        failure.kind() != Failure.Kind.READ_ONLY || failure.detail() != TreeLock.REFUSAL_DETAIL,
        "a lock has refused a write: %s",
        failure);
    next();
  }

  private MasterRequest.Change changeLock(RequestId id) {
    if (!LockWorkload.hasHold(site())) {
      return new ChangeLock(id, LockWorkload.HELD, Action.HOLD, 0);
    }
    Action action =
        any(List.of(Action.SET, Action.SET, Action.FIX, Action.LIFT, Action.HOLD, Action.RELEASE));
    return new ChangeLock(
        id,
        any(LockWorkload.AGED),
        action,
        action == Action.SET || action == Action.FIX ? any(AGES_MILLIS) : 0);
  }

  /**
   * Snapshots are stored only under the hold and outside the locks, where their age does not
   * matter.
   */
  private MasterRequest.Change changeTree(RequestId id) {
    String snapshot = any(List.of(LockWorkload.HELD, LockWorkload.FREE)) + SNAPSHOT;
    return switch (random.nextInt(8)) {
      case 0 -> new MasterRequest.Delete(id, anyDirectory(), true);
      case 1 -> new MasterRequest.Rename(id, anyDirectory(), workload.root + "/moved", false);
      case 2 -> new FileChange.CreateSnapshot(id, snapshot, any(LockWorkload.AGED));
      case 3 -> new FileChange.DeleteSnapshot(id, snapshot);
      default ->
          new FileChange.SetRetention(
              id,
              anyDirectory(),
              any(
                  List.of(
                      new Retention(1, 0, true), new Retention(0, 1), new Retention(2_000, 16))));
    };
  }

  /**
   * Snapshots are restored by a clone and a replacement, and lifecycle rules delete with a
   * condition. Nothing is moved into the held tree, because a restore may take that move back.
   */
  private MasterRequest.Change erase(RequestId id, FileStatus file) {
    String path = file.path();
    String other = anyFileIn(isHeld(path) ? anyDirectory() : anyOtherDirectory());
    String unheld = anyFileIn(anyOtherDirectory());
    Condition condition =
        new Condition(
            file.file(), random.nextBoolean() ? Condition.ANY_LENGTH : file.sealedLength());
    Slice bytes = bytesOf(workload.newRecord());
    return switch (random.nextInt(12)) {
      case 0 -> new MasterRequest.Delete(id, path, false);
      case 1 -> new FileChange.DeleteIf(id, path, false, condition);
      case 2 ->
          new FileChange.Truncate(id, path, any(List.of(file.firstOffset(), file.sealedLength())));
      case 3 -> new FileChange.Trim(id, path, file.firstOffset() + LockOracle.RECORD_BYTES);
      case 4 -> new MasterRequest.Rename(id, path, other, random.nextBoolean());
      case 5 ->
          new FileChange.ReplaceIf(
              id, path, isHeld(path) ? LockWorkload.HELD + "/b" : other, condition);
      case 6 -> new FileChange.Concat(id, unheld, List.of(path), false);
      case 7 ->
          new FileChange.Clone(id, unheld, any(List.of(path, LockWorkload.FREE + SNAPSHOT + "/a")));
      case 8 -> new MasterRequest.Undelete(id, path, unheld);
      case 9 -> new FileChange.SetReplication(id, path, any(List.of(3, 4)), 2);
      default ->
          new FileChange.PutFile(
              id,
              path,
              LockWorkload.OPTIONS,
              false,
              List.of(),
              null,
              true,
              null,
              bytes,
              bytes.crc32c(),
              0);
    };
  }

  private void send(Function<RequestId, MasterRequest.Change> change) {
    then(session().change(change, MasterReply.class), done -> next(), failure -> next());
  }
}
