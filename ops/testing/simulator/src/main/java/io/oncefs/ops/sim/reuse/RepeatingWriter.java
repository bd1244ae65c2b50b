package io.oncefs.ops.sim.reuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.ops.sim.reuse.ReuseWorkload.Log;
import io.oncefs.protocol.ChunkRequest.AppendRecord;

/** Opens a named writer on the present log, and sends its next record or repeats an old one. */
final class RepeatingWriter extends Actor {
  private final ReuseWorkload workload;
  private final String name;

  RepeatingWriter(ReuseWorkload workload, SimClient client, String name) {
    super(workload, client);
    this.workload = workload;
    this.name = name;
  }

  @Override
  protected void act() {
    workload.attempted();
    Log log = workload.log();
    long known = log.acknowledged().getOrDefault(name, 0L);
    then(
        session().appender(log.file(), name, SimClient.WRITER_SETTINGS),
        writer -> {
          long last = writer.lastSequence();
          workload.require(
              last >= known,
              log.path()
                  + " has forgotten "
                  + name
                  + ": its last sequence is "
                  + last
                  + " instead of "
                  + known);
          send(
              log,
              writer,
              last > 0 && random.nextInt(3) == 0 ? 1 + random.nextLong(last) : last + 1);
        },
        failure -> next());
  }

  private void send(Log log, AppendSession writer, long sequence) {
    boolean repeats = sequence <= writer.lastSequence();
    String line =
        name + " " + sequence + " " + "x".repeat((int) (sequence * 9_973 % 30_000)) + "\n";
    then(
        writer.append(sequence, Slice.of(line.getBytes(UTF_8)), AppendRecord.ANY_LENGTH),
        appended -> {
          workload.require(
              !appended.truncated() && (appended.duplicate() || !repeats),
              name + " got " + appended + " in " + log.path());
          log.acknowledged().merge(name, sequence, Math::max);
          workload.atEnd(() -> requireAt(log, line, appended.offset()));
          close(writer);
        },
        failure -> {
          workload.require(
              failure.kind() != Failure.Kind.OUT_OF_SEQUENCE
                  && failure.kind() != Failure.Kind.SEQUENCE_REUSED,
              "sequence "
                  + sequence
                  + " of "
                  + name
                  + " is refused in "
                  + log.path()
                  + ": "
                  + failure);
          close(writer);
        });
  }

  private void requireAt(Log log, String line, long offset) {
    String content = workload.contentOf(log.file());
    if (content != null && !content.startsWith(" ", (int) offset)) {
      workload.require(
          content.startsWith(line, (int) offset),
          "a record of " + name + " is not at " + offset + " of " + log.path());
      workload.checks().complete(Check.REINSTATED_RECORD);
    }
  }

  private void close(AppendSession writer) {
    session().close(writer);
    next();
  }
}
