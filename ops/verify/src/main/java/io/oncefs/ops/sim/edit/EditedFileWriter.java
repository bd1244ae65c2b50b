package io.oncefs.ops.sim.edit;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.ChunkRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends to files while they are edited, and repeats earlier appends. Each record starts with a
 * unique id.
 */
final class EditedFileWriter extends EditActor {
  private record Sent(long id, long sequence, Slice bytes) {}

  private record Opened(ModelFile file, AppendSession appender, List<Sent> acknowledged) {}

  private final @Nullable String name;

  /** What a named writer remembers across restarts. */
  private final Map<FileId, List<Sent>> acknowledged = new HashMap<>();

  /**
   * @param name null for anonymous writers
   */
  EditedFileWriter(EditWorkload workload, SimClient client, @Nullable String name) {
    super(workload, client);
    this.name = name;
  }

  @Override
  protected void act() {
    withFile(
        workload.anyPath(),
        (status, file) -> {
          FileId id = status.file();
          List<Sent> earlier =
              name == null
                  ? new ArrayList<>()
                  : acknowledged.computeIfAbsent(id, unused -> new ArrayList<>());
          then(
              name == null
                  ? session().appender(id, SimClient.TERMS)
                  : session().appender(id, name, SimClient.TERMS),
              appender -> step(new Opened(file, appender, earlier), 3 + random.nextInt(20)),
              failure -> next());
        });
  }

  private void step(Opened opened, int left) {
    if (left == 0 || workload.isOver()) {
      session().close(opened.appender());
      next();
    } else if (!opened.acknowledged().isEmpty() && random.nextInt(3) == 0) {
      repeat(
          opened,
          opened.acknowledged().get(random.nextInt(opened.acknowledged().size())),
          () -> step(opened, left - 1));
    } else {
      append(opened, left);
    }
  }

  private void append(Opened opened, int left) {
    byte[] bytes = new byte[Long.BYTES + random.nextInt(30_000)];
    new SplittableRandom(random.nextLong()).nextBytes(bytes);
    long id = workload.freshRecordId();
    ByteBuffer.wrap(bytes).putLong(id);
    ModelFile file = opened.file();
    long sequence = opened.appender().lastSequence() + 1;
    then(
        opened.appender().append(sequence, Slice.of(bytes), ChunkRequest.AppendRecord.ANY_LENGTH),
        done -> {
          file.acknowledged(now(), id);
          opened.acknowledged().add(new Sent(id, sequence, Slice.of(bytes)));
          workload.atEnd(
              () -> {
                ModelFile.Placed placed = file.records.get(id);
                model.require(
                    placed != null
                        && (done.offset() == placed.offset() || done.truncated())
                        && file.holds(placed.version(), placed.offset(), bytes),
                    done,
                    "was acknowledged but is at",
                    String.valueOf(placed));
              });
          if (random.nextBoolean()) {
            step(opened, left - 1);
          } else {
            pause(() -> step(opened, left - 1));
          }
        },
        failure -> {
          failed(file, id, failure);
          if (name == null) {
            step(opened, 0);
          } else {
            resolve(opened, id, sequence);
          }
        });
  }

  private void failed(ModelFile file, long id, Failure failure) {
    ModelFile.Placed placed = file.records.get(id);
    boolean freed =
        placed != null
            && failure.kind() == Failure.Kind.NOT_FOUND
            && workload.isFreed(placed.chunk());
    if (failure.kind() != Failure.Kind.OUTCOME_UNKNOWN
        && failure.kind() != Failure.Kind.RECORD_TRIMMED
        && !freed) {
      workload.atEnd(
          () ->
              model.require(
                  !file.records.containsKey(id), "a record is in its file after", failure));
    }
    if (failure.kind() == Failure.Kind.FINISHED) {
      saw(CoverageProbe.APPEND_TO_FINISHED);
      model.require(file.finished, failure, "for a file that is not");
    } else if (failure.kind() == Failure.Kind.QUOTA_EXCEEDED) {
      saw(CoverageProbe.APPEND_OVER_QUOTA);
    }
  }

  private void resolve(Opened opened, long id, long sequence) {
    then(
        opened.appender().resolve(sequence),
        found -> {
          workload.atEnd(
              () ->
                  model.require(
                      found.isPresent() == opened.file().records.containsKey(id),
                      "sequence",
                      sequence,
                      "was wrongly resolved to",
                      found));
          step(opened, 0);
        },
        failure -> step(opened, 0));
  }

  private void repeat(Opened opened, Sent record, Runnable then) {
    ModelFile file = opened.file();
    int versionBefore = file.version();
    then(
        opened
            .appender()
            .append(record.sequence(), record.bytes(), ChunkRequest.AppendRecord.ANY_LENGTH),
        done -> {
          int versionAfter = file.version();
          long firstOffset = file.gone ? Long.MAX_VALUE : file.firstOffset;
          workload.atEnd(
              () -> checkDuplicate(file, record, done, versionBefore, versionAfter, firstOffset));
          if (done.truncated()) {
            saw(
                done.offset() == Appended.UNKNOWN_OFFSET
                    ? CoverageProbe.DUPLICATE_IN_FREED_CHUNK
                    : CoverageProbe.DUPLICATE_TRUNCATED);
          } else if (file.finished) {
            saw(CoverageProbe.DUPLICATE_IN_FINISHED);
          }
          then.run();
        },
        failure -> {
          boolean trimmed = failure.kind() == Failure.Kind.RECORD_TRIMMED;
          model.require(
              trimmed ? file.firstOffset > 0 : failure.kind() == Failure.Kind.OUTCOME_UNKNOWN,
              "the repetition of an acknowledged append got",
              failure);
          if (trimmed) {
            saw(CoverageProbe.DUPLICATE_TRIMMED);
          }
          then.run();
        });
  }

  private void checkDuplicate(
      ModelFile file,
      Sent record,
      Appended done,
      int versionBefore,
      int versionAfter,
      long firstOffset) {
    ModelFile.Placed placed = file.records.get(record.id());
    boolean right =
        placed != null
            && done.duplicate()
            && (done.offset() == placed.offset()
                || (done.truncated() && done.offset() == Appended.UNKNOWN_OFFSET))
            && (done.truncated()
                ? file.wasCutBelow(placed.end(), placed.version(), versionAfter)
                : placed.end() <= firstOffset
                    || IntStream.rangeClosed(versionBefore, versionAfter)
                        .anyMatch(
                            version ->
                                file.holds(version, placed.offset(), record.bytes().toBytes())));
    model.require(
        right,
        "a repetition got",
        done,
        "for",
        String.valueOf(placed),
        "after the cuts",
        file.cuts);
  }
}
