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
  private final Admission appends;
  private final WriterChanges changes;
  private final long sinceNanos;

  AppendSequencer(
      ServerContext standing,
      ChunkDescription chunk,
      WriterState writers,
      Pipeline pipeline,
      long now) {
    this.pipeline = pipeline;
    this.writers = writers;
    this.appends = new Admission(chunk, writers, pipeline, standing.meter());
    this.changes =
        new WriterChanges(
            chunk, writers, pipeline, standing.meter(), standing.settings().forgetting(), now);
    this.sinceNanos = now;
  }

  /** Decides about a writer's request; what it admits has joined the pipeline. */
  AdmissionResult decide(ChunkRequest request, long now) {
    changes.forgetSome(now);
    if (request instanceof Append append) {
      return appends.append(append, now);
    } else if (request instanceof OpenWriter open) {
      return changes.open(open, now);
    } else if (request instanceof CloseWriter close) {
      return changes.close(close, now);
    } else if (request instanceof RemoveWriter remove) {
      return changes.remove(remove, now);
    }
    return changes.list((ListWriters) request, now);
  }

  /** The same for what has to be alone in its batch. */
  AdmissionResult decideAlone(Append request, long now) {
    return appends.append(request, now);
  }

  /** The writer table as of this position, if that is where everything admitted ends. */
  @Nullable WriterTable tableAt(Position at, long now) {
    return at.lsn() == pipeline.lastLsn() + 1 && at.equals(pipeline.sentEnd())
        ? writers.table(now)
        : null;
  }

  long memoryBytes() {
    return writers.memoryBytes();
  }

  /** How long there has been a writer table here. */
  long heldNanos(long now) {
    return now - sinceNanos;
  }
}
