package io.oncefs.chunk.core.replica;

import io.oncefs.chunk.core.context.ChunkCapacity;
import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.writers.WriterTableChecks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.ReplicaLocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates a prepare before a replica stores it. The checks return a refusal, or null if it is
 * valid.
 */
public final class ReplicaChecks {
  private ReplicaChecks() {}

  /** Checks batch 0. This generation of the server must still be allowed to open the chunk. */
  static @Nullable Refused checkFirstBatch(
      ServerContext context, ChunkId chunk, FirstBatch first, Prepare request) {
    ChunkDescription description = first.chunk();
    Generation opened = localGeneration(context, description);
    if (!description.chunk().equals(chunk) || opened == null) {
      return Refusals.invalid("batch 0 of " + chunk + " describes no chunk of this store");
    }
    if (chunk.value() < context.floor() || opened.compareTo(context.generation()) < 0) {
      return Refusals.fenced(chunk);
    }
    if (opened.compareTo(context.generation()) > 0) {
      return Refusals.invalid(
          chunk + " was opened under " + opened + ", which is later than this store's generation");
    }
    return isValid(first)
            && description.replicas().size() <= Limits.REPLICATION_MAX
            && request.committed() == 0
            && request.after().equals(first.after(Position.ZERO))
        ? null
        : Refusals.invalid("batch 0 of " + chunk + " breaks a limit or its digest is wrong");
  }

  /** Whether the chunk description and the writer table are well formed. */
  static boolean isValid(FirstBatch first) {
    return isValid(first.chunk()) && WriterTableChecks.isValid(first.writers());
  }

  /** Whether the chunk's start and capacity are in range, so that no file offset overflows. */
  public static boolean isValid(ChunkDescription chunk) {
    return chunk.start() >= 0
        && chunk.start() <= Long.MAX_VALUE - Limits.CHUNK_BYTES_MAX
        && chunk.capacity() > 0
        && chunk.capacity() <= Limits.CHUNK_BYTES_MAX;
  }

  /** Whether the chunk was opened under the generation this server runs under. */
  public static boolean isOfCurrentGeneration(
      ServerContext context, @Nullable ChunkDescription description) {
    return description != null
        && context.generation().equals(localGeneration(context, description));
  }

  private static @Nullable Generation localGeneration(
      ServerContext context, ChunkDescription description) {
    for (ReplicaLocation each : description.replicas()) {
      if (each.store().equals(context.store())) {
        return each.generation();
      }
    }
    return null;
  }

  /**
   * Checks a later batch: its records, bytes and position must agree.
   *
   * @param voted the LSN up to which this replica has voted, which bounds the committed LSN
   */
  static @Nullable Refused checkBatch(ChunkDescription chunk, Prepare request, long voted) {
    if (!(request.content() instanceof Batch batch)) {
      return Refusals.invalid("only LSN 0 holds a writer table");
    }
    List<IdempotencyRecord> records = batch.records();
    Position after = request.after();
    if (records.isEmpty()
        || records.size() > Limits.BATCH_RECORDS_MAX
        || batch.payload().length() > Limits.RECORD_BYTES_MAX
        || ChunkCapacity.exceedsHardLimit(chunk, after.length(), after.lsn())
        || request.committed() < 0
        || request.committed() > voted) {
      return Refusals.invalid("a batch of " + chunk.chunk() + " breaks a limit");
    }
    int at = 0;
    for (IdempotencyRecord each : records) {
      boolean append = each.kind() == RecordKind.APPEND;
      if (each.length() < 0
          || (!append && each.length() != 0)
          || each.epoch().value() > Limits.WRITER_EPOCH_MAX) {
        return Refusals.invalid("a record's length or epoch is wrong: " + each);
      }
      if (append && !matchesPayload(chunk, request.before(), batch, at, each)) {
        return Refusals.invalid("a record's bytes, place or checksum are wrong: " + each);
      }
      at += each.length();
    }
    return at == batch.payload().length() && after.equals(batch.after(request.before()))
        ? null
        : Refusals.invalid("a batch's position does not follow from its records: " + after);
  }

  private static boolean matchesPayload(
      ChunkDescription chunk, Position before, Batch batch, int at, IdempotencyRecord record) {
    return record.length() <= batch.payload().length() - at
        && record.offset() == chunk.start() + before.length() + at
        && batch.payload().slice(at, record.length()).crc32c() == record.crc32c();
  }
}
