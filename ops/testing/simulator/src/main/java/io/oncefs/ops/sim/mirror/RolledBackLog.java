package io.oncefs.ops.sim.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A named writer whose file is truncated, trimmed, extended with other files, and rolled back to
 * its own clones. Some of its records are empty. No acknowledged record may ever be denied, by the
 * file or by its copy.
 */
final class RolledBackLog extends Script {

  private static final int STEPS = 40;
  private static final String WRITER = "log";

  private record Acknowledged(long sequence, long offset, Slice bytes) {}

  private final String path;
  private final String outside;
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final Deque<String> clones = new ArrayDeque<>();
  private int names;

  /**
   * @param outside a directory for the clones
   */
  RolledBackLog(SimCluster cluster, ActorWorkload.Run run, String path, String outside) {
    super(cluster, run, STEPS);
    this.path = path;
    this.outside = outside;
  }

  @Override
  CompletableFuture<?> step(ClusterSession session) {
    return create(session, path).thenCompose(file -> step(session, file).thenApply(done -> true));
  }

  private CompletableFuture<?> step(ClusterSession session, FileStatus file) {
    long offset = random.nextLong(file.firstOffset(), file.sealedLength() + 1);
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> {
        String clone = outside + "/clone-" + names++;
        yield change(session, id -> new FileChange.Clone(id, clone, path))
            .thenRun(() -> clones.push(clone));
      }
      case 3, 4 ->
          change(session, id -> new FileChange.Truncate(id, path, file.firstOffset()))
              .thenCompose(cut -> concatClone(session));
      case 5 -> concatClone(session);
      case 6 -> change(session, id -> new FileChange.Truncate(id, path, offset));
      case 7 -> change(session, id -> new FileChange.Trim(id, path, offset));
      default -> append(session, file.file());
    };
  }

  private CompletableFuture<Boolean> concatClone(ClusterSession session) {
    String clone = clones.poll();
    return clone == null
        ? completedFuture(false)
        : change(session, id -> new FileChange.Concat(id, path, List.of(clone), false))
            .thenApply(done -> true);
  }

  private CompletableFuture<?> append(ClusterSession session, FileId file) {
    Slice bytes = random.nextInt(4) == 0 ? Slice.EMPTY : anyBytes(300);
    return session
        .appender(file, WRITER, SimClient.WRITER_SETTINGS)
        .thenCompose(appender ->
            appender
                .append(bytes)
                .thenAccept(done ->
                    acknowledged.add(new Acknowledged(done.sequence(), done.offset(), bytes)))
                .whenComplete((done, thrown) -> session.close(appender)));
  }

  /** Resolves and repeats every acknowledged record that a file says it is past. */
  void check(ClusterSession session, String at) {
    FileStatus file =
        run.await(
                session.ask(new MasterRequest.Stat(at), MasterReply.Status.class),
                at + " to be found")
            .status();
    AppendSession appender =
        run.await(
            session.appender(file.file(), WRITER, SimClient.WRITER_SETTINGS), at + " to be opened");
    for (Acknowledged each : acknowledged) {
      if (each.sequence() <= appender.lastSequence()) {
        // The source loses the result of a record with bytes only by a trim.
        boolean mayBeUnknown =
            !at.equals(path) || file.firstOffset() > 0 || each.bytes().length() == 0;
        require(file, each, mayBeUnknown, appender.resolve(each.sequence()));
        require(
            file,
            each,
            mayBeUnknown,
            appender
                .append(each.sequence(), each.bytes(), ChunkRequest.AppendRecord.ANY_LENGTH)
                .thenApply(Optional::of));
      }
    }
    session.close(appender);
  }

  private void require(
      FileStatus file,
      Acknowledged record,
      boolean mayBeUnknown,
      CompletableFuture<Optional<Appended>> call) {
    String wrong =
        run.await(
            call.handle((found, thrown) -> {
              if (thrown != null) {
                Failure failure = OperationFailed.failureOf(thrown);
                return mayBeUnknown && failure.kind() == Failure.Kind.RECORD_TRIMMED
                    ? ""
                    : "with " + failure;
              }
              return found.filter(each -> isAnswerFor(record, each)).isPresent()
                  ? ""
                  : found.toString();
            }),
            "an answer about " + record);

    // A refusal is the exact answer for a record that lies before the file's first offset.
    boolean trimmed = 0 <= record.offset() && record.offset() < file.firstOffset();
    run.checks().completeUnless(call.isCompletedExceptionally() && !trimmed, Excuse.RECORD_TRIMMED);
    if (!wrong.isEmpty()) {
      run.anomaly(file.path() + " answers " + wrong + " about " + record);
    }
  }

  private static boolean isAnswerFor(Acknowledged record, Appended answer) {
    return answer.duplicate()
        && (answer.offset() == Appended.UNKNOWN_OFFSET
            ? answer.truncated()
            : answer.length() == record.bytes().length()
                && (answer.offset() == record.offset()
                    || record.offset() == Appended.UNKNOWN_OFFSET));
  }
}
