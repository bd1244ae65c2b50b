package io.oncefs.ops.sim.reuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.core.Duplicates;
import io.oncefs.client.core.Failure;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Runs transactions under a shared name, with any files and with old, next or later sequences. */
final class Job extends Actor {
  private static final long TIMEOUT_MILLIS = 3_000;

  private final ReuseWorkload workload;

  Job(ReuseWorkload workload, SimClient client) {
    super(workload, client);
    this.workload = workload;
  }

  @Override
  protected void act() {
    workload.attempted();
    String name = "job-" + random.nextInt(2);
    long last = workload.lastSequences.getOrDefault(name, 0L);
    long sequence =
        random.nextBoolean() ? last + 1 + random.nextInt(5) / 3 : 1 + random.nextLong(last + 1);
    String key = name + " " + sequence;
    Set<FileId> known = workload.commits.getOrDefault(key, Set.of());
    then(
        session()
            .change(
                id -> new BeginTransaction(id, name, sequence, TIMEOUT_MILLIS),
                MasterReply.Transaction.class),
        begun -> {
          if (begun.status().state() == State.OPEN) {
            workload.require(known.isEmpty(), "the committed transaction " + key + " runs again");
            commit(begun.status(), key);
          } else {
            checkDuplicate(begun.status(), key);
            next();
          }
        },
        failure -> {
          workload.require(
              known.isEmpty() || failure.kind() != Failure.Kind.PRECONDITION_FAILED,
              "the committed transaction " + key + " is refused: " + failure);
          next();
        });
  }

  private void commit(TransactionStatus open, String key) {
    // Most commits go to the same file, so that they form runs.
    int chosen = random.nextBoolean() ? 1 : random.nextInt(1, 1 << ReuseWorkload.OUTPUTS);
    List<FileId> files =
        IntStream.range(0, ReuseWorkload.OUTPUTS)
            .filter(i -> (chosen & 1 << i) != 0)
            .mapToObj(workload.outputs::get)
            .toList();
    Slice line = Slice.of((key + " " + workload.nextNumber() + "\n").getBytes(UTF_8));
    List<SmallPart> parts =
        files.stream().map(each -> new SmallPart(each, line, line.crc32c(), null)).toList();
    then(
        session().smallTransactions().commit(open.id(), parts),
        decided -> {
          if (decided.status().state() == State.COMMITTED) {
            workload.commits.put(key, Set.copyOf(files));
            workload.lastSequences.merge(open.name(), open.sequence(), Math::max);
          }
          next();
        },
        failure -> next());
  }

  /** The client must accept bytes for exactly those files that have the transaction. */
  private void checkDuplicate(TransactionStatus earlier, String key) {
    if (earlier.state() != State.COMMITTED) {
      return;
    }
    workload.require(!earlier.parts().isEmpty(), key + " is called a duplicate, but has no files");
    for (int i = 0; i < ReuseWorkload.OUTPUTS; i++) {
      FileId file = workload.outputs.get(i);
      boolean accepted = Duplicates.hasBytesFor(earlier, ReuseWorkload.outputPath(i));
      workload.atEnd(() -> {
        boolean stored = ("\n" + workload.contentOf(file)).contains("\n" + key + " ");
        workload.require(
            stored == accepted,
            key
                + (accepted ? " is called a duplicate in " : " is refused in ")
                + file
                + ", wrongly");
        workload.checks().complete(Check.DUPLICATE_TRANSACTION);
      });
    }
  }
}
