package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.CloseWriter;
import io.oncefs.protocol.ChunkRequest.ListWriters;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.ChunkRequest.RemoveWriter;
import io.oncefs.protocol.WriterTable;
import org.jspecify.annotations.Nullable;

/**
 * Owns the writer table of a chunk that this server leads, and routes each writer request to the
 * code that decides it.
 */
final class AppendSequencer {
  private final Pipeline pipeline;
  private final WriterState writers;
  private final Admission admission;
  private final WriterChanges writerChanges;
  private final Replays replays;
  private final boolean mirrored;
  private final long createdNanos;

  AppendSequencer(
      ServerContext context,
      ChunkDescription chunk,
      WriterState writers,
      Pipeline pipeline,
      long now) {
    this.pipeline = pipeline;
    this.writers = writers;
    this.admission = new Admission(chunk, writers, pipeline, context.meter());
    this.writerChanges =
        new WriterChanges(
            chunk, writers, pipeline, context.meter(), context.settings().writerExpiry(), now);
    this.replays = new Replays(chunk, writers, pipeline);
    this.mirrored = chunk.mirrorVersion() != 0;
    this.createdNanos = now;
  }

  /** Decides a writer's request, and adds the admitted records to the pipeline. */
  AdmissionResult decide(ChunkRequest request, long now) {
    writerChanges.evictExpired(now);
    if (request instanceof ChunkRequest.Replay replay) {
      return replays.admit(replay, now);
    } else if (mirrored && !(request instanceof ListWriters)) {
      return AdmissionResult.now(Replays.READ_ONLY);
    } else if (request instanceof Append append) {
      return admission.append(append, now);
    } else if (request instanceof OpenWriter open) {
      return writerChanges.open(open, now);
    } else if (request instanceof CloseWriter close) {
      return writerChanges.close(close, now);
    } else if (request instanceof RemoveWriter remove) {
      return writerChanges.remove(remove, now);
    }
    return writerChanges.list((ListWriters) request, now);
  }

  /** Like {@link #decide}, but evicts no writers, so that the append is alone in its batch. */
  AdmissionResult decideAlone(Append request, long now) {
    return admission.append(request, now);
  }

  /** Returns the writer table if this position is the end of everything admitted, or else null. */
  @Nullable WriterTable tableAt(Position at, long now) {
    return at.lsn() == pipeline.lastLsn() + 1 && at.equals(pipeline.sentEnd())
        ? writers.table(now)
        : null;
  }

  /** See {@link Admission#waitingRecordBytes}. */
  int waitingRecordBytes() {
    return Math.max(admission.waitingRecordBytes(), replays.waitingRecordBytes());
  }

  long memoryBytes() {
    return writers.memoryBytes();
  }

  /** Returns how long this server has had the writer table. */
  long ageNanos(long now) {
    return now - createdNanos;
  }
}
