package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.writers.WriterEntry;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.Replay;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterRow.Life;
import io.oncefs.protocol.mirror.MirrorRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Admits the records that a mirror copies from a source file. The file's length decides which of
 * them are new, so two mirror processes cannot store a byte twice. Named writers keep their names
 * and sequence numbers, and get new epochs.
 */
final class Replays {
  static final Refused READ_ONLY =
      new Refused(Code.PERMISSION_DENIED, 0, MirrorRefusals.BY_PRIMARY);

  /** The nonce of the writers that are opened here. No client holds their epochs. */
  private static final long NONCE = 1;

  private static final WriterEpoch NO_EPOCH = new WriterEpoch(0);

  private final ChunkDescription chunk;
  private final WriterState writers;
  private final Pipeline pipeline;
  private int waitingRecordBytes;

  Replays(ChunkDescription chunk, WriterState writers, Pipeline pipeline) {
    this.chunk = chunk;
    this.writers = writers;
    this.pipeline = pipeline;
  }

  /** Admits the new records in order, and stops at the first one that is refused. */
  AdmissionResult admit(Replay request, long now) {
    if (chunk.mirrorVersion() == 0 || request.version() != chunk.mirrorVersion()) {
      return AdmissionResult.now(
          Refusals.invalid("the file has left its mirror, or its source was truncated"));
    }
    Slice payload = request.batch().payload();
    int at = 0;
    for (IdempotencyRecord each : request.batch().records()) {
      int length = each.kind() == RecordKind.APPEND ? each.length() : 0;
      Refused refusal = admit(each, payload.slice(at, length), now);
      if (refusal != null) {
        return new AdmissionResult(
            refusal, AdmissionResult.NOTHING, refusal.code() == Code.NOT_TAIL);
      }
      at += length;
    }
    return AdmissionResult.after(pipeline.lastLsn(), new ChunkReply.Done());
  }

  /** Returns the size of the record for which the chunk had no room, or 0 if there was none. */
  int waitingRecordBytes() {
    return waitingRecordBytes;
  }

  private @Nullable Refused admit(IdempotencyRecord record, Slice bytes, long now) {
    Refused malformed = check(record, bytes);
    if (malformed != null) {
      return malformed;
    }
    WriterEntry entry = writers.find(record.writer());
    boolean active = record.writer().isNamed() && (entry == null || entry.life() == Life.ACTIVE);
    if (record.kind() == RecordKind.EXPIRE_WRITER) {
      return active ? add(record, Slice.EMPTY, now) : null;
    }
    boolean newSequence = active && record.sequence() > (entry == null ? 0 : entry.lastSequence());
    if (bytes.length() == 0) {
      return newSequence ? add(record, Slice.EMPTY, now) : null;
    }
    long stored = length() - record.offset();
    if (stored >= bytes.length()) {
      return null;
    }
    Slice rest = bytes.slice((int) stored, bytes.length() - (int) stored);
    int crc32c = stored == 0 ? record.crc32c() : rest.crc32c();
    WriterId writer = newSequence ? record.writer() : Replay.UNNAMED;
    long sequence = newSequence ? record.sequence() : lastSequence(writer) + 1;
    long ackedThrough = newSequence ? record.ackedThrough() : sequence;
    return add(
        new IdempotencyRecord(
            RecordKind.APPEND,
            writer,
            NO_EPOCH,
            0,
            sequence,
            ackedThrough,
            length(),
            rest.length(),
            crc32c),
        rest,
        now);
  }

  private @Nullable Refused check(IdempotencyRecord record, Slice bytes) {
    RecordKind kind = record.kind();
    if (kind != RecordKind.APPEND
        && kind != RecordKind.REFUSED
        && kind != RecordKind.EXPIRE_WRITER) {
      return Refusals.invalid("a record of the kind " + kind + " cannot be replayed");
    } else if (record.offset() > length()) {
      return Refusals.invalid(
          "the copy has " + length() + " bytes, so nothing can be replayed at " + record.offset());
    } else if (bytes.length() > Math.max(chunk.capacity(), chunk.recordBytesMax())) {
      return Refusals.invalid("a replayed record is larger than the file's chunks");
    }
    return kind == RecordKind.APPEND && bytes.crc32c() != record.crc32c()
        ? Refusals.damaged(record.sequence())
        : null;
  }

  /** Adds a record at the end of the file, after opening its writer if that is named and new. */
  private @Nullable Refused add(IdempotencyRecord record, Slice bytes, long now) {
    WriterId writer = record.writer();
    WriterEntry entry = writers.find(writer);
    WriterEpoch epoch = entry == null ? NO_EPOCH : entry.epoch();
    if (entry == null && writers.isFull(writer)) {
      return Refusals.tooManyWriters();
    } else if (entry == null && writer.isNamed() && !pipeline.isFull(chunk, 0)) {
      epoch = new WriterEpoch(writers.lastEpoch().value() + 1);
      addToPipeline(
          new IdempotencyRecord(RecordKind.OPEN_WRITER, writer, epoch, NONCE, 0, 0, length(), 0, 0),
          Slice.EMPTY,
          now);
    }
    if (pipeline.isFull(chunk, bytes.length())) {
      waitingRecordBytes = bytes.length();
      return Refusals.notTail(chunk.chunk());
    }
    long sequence = record.kind() == RecordKind.EXPIRE_WRITER ? 0 : record.sequence();
    long ackedThrough = Math.min(record.ackedThrough(), sequence);
    addToPipeline(
        new IdempotencyRecord(
            record.kind(),
            writer,
            epoch,
            0,
            sequence,
            ackedThrough,
            length(),
            bytes.length(),
            record.crc32c()),
        bytes,
        now);
    return null;
  }

  private void addToPipeline(IdempotencyRecord record, Slice bytes, long now) {
    writers.apply(chunk.chunk(), pipeline.add(record, bytes, now), record, now);
  }

  private long lastSequence(WriterId writer) {
    WriterEntry entry = writers.find(writer);
    return entry == null ? 0 : entry.lastSequence();
  }

  private long length() {
    return chunk.start() + pipeline.admittedLength();
  }
}
