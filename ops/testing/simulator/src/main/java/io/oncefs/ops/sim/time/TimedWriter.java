package io.oncefs.ops.sim.time;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.file.FileStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stores records in every way that gives bytes a time, and edits their files between records. The
 * model allows any outcome, so failures are ignored.
 */
final class TimedWriter extends Actor {
  private static final long TIMEOUT_MILLIS = 5_000;
  private static final int CLONE_BYTES_MAX = 200_000;

  private final TimeWorkload workload;
  private final AppendClock clock;

  TimedWriter(TimeWorkload workload, SimClient client) {
    super(workload, client);
    this.workload = workload;
    this.clock = workload.clock;
  }

  @Override
  protected void act() {
    workload.attempted();
    // The first log is only appended to, so that its chunks stay open and get several marks.
    boolean edited = random.nextBoolean();
    step(
        session()
            .ask(
                new MasterRequest.Stat(TimeWorkload.LOGS.get(edited ? 1 : 0)),
                MasterReply.Status.class),
        found -> choose(found.status(), random.nextInt(edited ? 12 : 4)));
  }

  private void choose(FileStatus file, int choice) {
    String path = file.path();
    long readable = file.sealedLength() - file.firstOffset();
    long removed = Math.min(readable, (1L + random.nextInt(2)) * AppendClock.RECORD_BYTES);
    switch (choice) {
      case 0, 1, 2 -> {
        int record = clock.begin();
        append(file.file(), record, () -> onStored(record));
      }
      case 3 -> commitSmall(path);
      case 4, 5 -> stage(file.file());
      case 6 -> edit(id -> new FileChange.Truncate(id, path, file.sealedLength() - removed));
      case 7 -> edit(id -> new FileChange.Trim(id, path, file.firstOffset() + removed));
      case 8 -> {
        if (readable < CLONE_BYTES_MAX) {
          edit(id -> new FileChange.Clone(id, TimeWorkload.EXTRA, path));
        } else {
          next();
        }
      }
      case 9 -> put();
      default -> edit(id -> new FileChange.Concat(id, path, List.of(TimeWorkload.EXTRA), false));
    }
  }

  private void append(FileId file, int record, Runnable onAppended) {
    ClusterSession session = session();
    step(
        session.appender(file, SimClient.WRITER_SETTINGS),
        appender ->
            step(
                appender
                    .append(0, AppendClock.bytesOf(record), ChunkRequest.AppendRecord.ANY_LENGTH)
                    .whenComplete((done, failed) -> session.close(appender)),
                done -> onAppended.run()));
  }

  private void commitSmall(String path) {
    int record = clock.begin();
    List<BeginAndCommit.Part> parts =
        List.of(BeginAndCommit.Part.of(path, null, AppendClock.bytesOf(record)));
    step(
        session().smallTransactions().beginAndCommit(TimedWriter::begin, null, parts),
        reply -> onStored(record));
  }

  private static MasterRequest.Change begin(RequestId id) {
    return new BeginTransaction(id, "", 0, TIMEOUT_MILLIS);
  }

  private void stage(FileId file) {
    List<NewPart> parts = List.of(new NewPart(file, Limits.CHUNK_BYTES_MIN));
    transact(
        TimedWriter::begin,
        begun ->
            transact(
                id -> new TransactionChange.AddTransactionParts(id, begun.id(), parts),
                this::onStaged));
  }

  private void onStaged(TransactionStatus transaction) {
    if (transaction.state() == TransactionStatus.State.OPEN) {
      int record = clock.begin();
      append(
          transaction.parts().get(0).staged(),
          record,
          () -> pause(() -> commit(transaction.id(), record)));
    } else {
      next();
    }
  }

  private void commit(long transaction, int record) {
    clock.onCommitSent(record);
    List<Long> lengths = List.of((long) AppendClock.RECORD_BYTES);
    transact(
        id -> new TransactionChange.CommitTransaction(id, transaction, lengths),
        ended -> onStored(record));
  }

  private void put() {
    int record = clock.begin();
    Slice bytes = AppendClock.bytesOf(record);
    step(
        session()
            .change(
                id ->
                    new FileChange.PutFile(
                        id,
                        TimeWorkload.EXTRA,
                        TimeWorkload.OPTIONS,
                        false,
                        List.of(),
                        null,
                        false,
                        null,
                        bytes,
                        bytes.crc32c(),
                        0),
                MasterReply.Status.class),
        stored -> onStored(record));
  }

  private void onStored(int record) {
    clock.onAcknowledged(record);
    next();
  }

  private void transact(
      Function<RequestId, MasterRequest.Change> change, Consumer<TransactionStatus> onStatus) {
    step(
        session().change(change, MasterReply.Transaction.class),
        reply -> onStatus.accept(reply.status()));
  }

  private void edit(Function<RequestId, MasterRequest.Change> change) {
    step(session().change(change, MasterReply.Status.class), edited -> next());
  }

  private <T> void step(CompletableFuture<T> call, Consumer<T> onValue) {
    then(call, onValue, failure -> next());
  }
}
