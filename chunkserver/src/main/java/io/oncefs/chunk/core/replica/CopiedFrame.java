package io.oncefs.chunk.core.replica;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.store.Change;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.FirstBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Some batches of a copy on their way to a replica, each checked as if a primary had sent it. */
final class CopiedFrame {
  private final ChunkId chunk;
  private final List<Change> changes = new ArrayList<>();

  /** Behind each batch. */
  private final List<Position> added = new ArrayList<>();

  private @Nullable ChunkDescription description;
  private Position at;

  /**
   * @param description of the chunk; null if its first batch is yet to come
   * @param at where the replica stands
   */
  CopiedFrame(ChunkId chunk, @Nullable ChunkDescription description, Position at) {
    this.chunk = chunk;
    this.description = description;
    this.at = at;
  }

  /** Takes all of it, or says what is wrong. */
  @Nullable Refused add(ChunkReply.Batches frame) {
    FirstBatch first = frame.first();
    if (first != null) {
      if (!ReplicaChecks.isPossible(first)) {
        return Refusals.invalid("there is no such chunk: " + first.chunk());
      }
      description = first.chunk();
      move(first.after(Position.ZERO));
      changes.add(new Change.BeginCopy(first, at));
    }
    for (Batch each : frame.batches()) {
      Refused refusal = add(each);
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  private @Nullable Refused add(Batch batch) {
    ChunkDescription about = description;
    if (about == null || !about.chunk().equals(chunk)) {
      return Refusals.invalid(chunk + " is not what the copy describes: " + about);
    }
    Position before = at;
    Position after = batch.after(before);
    Refused refusal = ReplicaChecks.ofBatch(about, new Prepare(chunk, before, batch, after, 0), 0);
    if (refusal == null) {
      changes.add(new Change.Append(chunk, before, batch, after, 0));
      move(after);
    }
    return refusal;
  }

  private void move(Position to) {
    at = to;
    added.add(to);
  }

  List<Change> changes() {
    return changes;
  }

  List<Position> added() {
    return added;
  }

  @Nullable ChunkDescription description() {
    return description;
  }

  /** Where the replica stands with it. */
  Position at() {
    return at;
  }
}
