package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.CoreMeter;
import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.writers.WriterEntry;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow.Life;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether each append is new, a duplicate or refused. It checks the writer table, which
 * includes everything admitted so far, and adds new records to the pipeline. An answer is sent only
 * when the newest record that it depends on is committed.
 */
final class Admission {
  private final ChunkDescription chunk;
  private final WriterState writers;
  private final Pipeline pipeline;
  private final CoreMeter meter;
  private int waitingRecordBytes;

  Admission(ChunkDescription chunk, WriterState writers, Pipeline pipeline, CoreMeter meter) {
    this.chunk = chunk;
    this.writers = writers;
    this.pipeline = pipeline;
    this.meter = meter;
  }

  /**
   * Admits the leading records that are duplicates or in sequence, and stops at the first one that
   * is refused.
   */
  AdmissionResult append(Append request, long now) {
    Refused malformed = AppendChecks.validate(request);
    if (malformed != null) {
      return AdmissionResult.now(malformed);
    }
    AdmissionResult writerRefusal = checkWriter(request);
    if (writerRefusal != null) {
      return writerRefusal;
    }
    List<AppendOutcome> outcomes = new ArrayList<>(request.records().size());
    long previous = request.previousSequence();
    for (AppendRecord each : request.records()) {
      Refused rejection = admitRecord(request, previous, each, outcomes, now);
      if (rejection != null) {
        return refuseRest(request, outcomes, rejection);
      }
      previous = each.sequence();
    }
    return AdmissionResult.after(
        dependsOnLsn(request.writer()), new ChunkReply.Appended(outcomes, null));
  }

  /** Returns the size of the record for which the chunk had no room, or 0 if there was none. */
  int waitingRecordBytes() {
    return waitingRecordBytes;
  }

  private AdmissionResult refuseRest(
      Append request, List<AppendOutcome> outcomes, Refused rejection) {
    meter.refused(rejection.code());
    ChunkReply reply =
        outcomes.isEmpty() ? rejection : new ChunkReply.Appended(outcomes, rejection);
    return new AdmissionResult(
        reply, dependsOnLsn(request.writer()), rejection.code() == Code.NOT_TAIL);
  }

  /** Returns a refusal if the request's writer or epoch may not append, or else null. */
  private @Nullable AdmissionResult checkWriter(Append request) {
    WriterEntry entry = writers.find(request.writer());
    WriterEpoch epoch = request.epoch();
    if (entry == null) {
      if (epoch.compareTo(writers.lastEpoch()) > 0) {
        return AdmissionResult.now(Refusals.notTail(chunk.chunk()));
      }
      return request.writer().isNamed() || request.previousSequence() != 0
          ? countRefusal(
              AdmissionResult.after(dependsOnLsn(null), Refusals.expired(request.writer())))
          : null;
    }
    if (epoch.compareTo(entry.epoch()) > 0) {
      return AdmissionResult.now(Refusals.notTail(chunk.chunk()));
    }
    if (entry.life() == Life.EXPIRED) {
      return countRefusal(
          AdmissionResult.after(entry.lastLsn(), Refusals.expired(request.writer())));
    }
    return epoch.compareTo(entry.epoch()) < 0
        ? countRefusal(AdmissionResult.after(entry.lastLsn(), fenced(entry)))
        : null;
  }

  private @Nullable Refused admitRecord(
      Append request, long previous, AppendRecord record, List<AppendOutcome> outcomes, long now) {
    WriterEntry entry = writers.find(request.writer());
    long last = entry == null ? 0 : entry.lastSequence();
    // Check this first: a duplicate is answered whatever its previous sequence says.
    if (entry != null && record.sequence() <= last) {
      return answerDuplicate(entry, record, outcomes);
    }
    if (entry != null && entry.life() == Life.CLOSED) {
      return Refusals.expired(request.writer());
    }
    if (previous != last) {
      return outOfSequence(request.writer(), previous, last);
    }
    int largest =
        (int) Math.min(Limits.RECORD_BYTES_MAX, Math.max(chunk.capacity(), chunk.recordBytesMax()));
    if (record.bytes().length() > largest) {
      return new Refused(Code.TOO_LARGE, largest, "a record has at most " + largest + " bytes");
    }
    if (entry == null && writers.isFull(request.writer())) {
      return Refusals.tooManyWriters();
    }
    if (isFull(record.bytes().length())) {
      waitingRecordBytes = record.bytes().length();
      return Refusals.notTail(chunk.chunk());
    }
    outcomes.add(admit(request, previous, record, now));
    return null;
  }

  private AppendOutcome admit(Append request, long previous, AppendRecord record, long now) {
    long length = chunk.start() + pipeline.admittedLength();
    boolean preconditionHolds =
        record.ifLength() == AppendRecord.ANY_LENGTH || record.ifLength() == length;
    int bytes = preconditionHolds ? record.bytes().length() : 0;
    IdempotencyRecord applied =
        IdempotencyRecord.ofAppend(
            request.writer(), request.epoch(), previous, record, request.ackedThrough(), length);
    addToPipeline(
        preconditionHolds ? applied : applied.asRefused(),
        preconditionHolds ? record.bytes() : Slice.EMPTY,
        now);
    return new AppendOutcome(
        preconditionHolds ? AppendOutcome.Kind.COMMITTED : AppendOutcome.Kind.PRECONDITION_FAILED,
        record.sequence(),
        length,
        bytes);
  }

  private @Nullable Refused answerDuplicate(
      WriterEntry entry, AppendRecord record, List<AppendOutcome> outcomes) {
    RecordedResult result = entry.results().find(record.sequence());
    if (result == null && entry.results().covers(record.sequence())) {
      // The window covers this sequence and does not have it, so the writer skipped it.
      return outOfSequence(entry.writer(), record.sequence() - 1, entry.lastSequence());
    }
    meter.duplicate();
    if (result == null) {
      outcomes.add(new AppendOutcome(AppendOutcome.Kind.OLDER_THAN_ROW, record.sequence(), 0, 0));
      return null;
    }
    boolean applied = result.kind() == RecordKind.APPEND;
    if (result.crc32c() != record.crc32c()
        || (applied && result.length() != record.bytes().length())) {
      return new Refused(
          Code.SEQUENCE_REUSED,
          record.sequence(),
          "seq " + record.sequence() + " was recorded with other bytes; use the next number");
    }
    outcomes.add(
        new AppendOutcome(
            applied ? AppendOutcome.Kind.DUPLICATE : AppendOutcome.Kind.PRECONDITION_FAILED,
            record.sequence(),
            result.offset(),
            result.length()));
    return null;
  }

  private void addToPipeline(IdempotencyRecord record, Slice payload, long now) {
    long lsn = pipeline.add(record, payload, now);
    writers.apply(chunk.chunk(), lsn, record, now);
  }

  private boolean isFull(int bytes) {
    return pipeline.isFull(chunk, bytes);
  }

  /**
   * Returns the LSN that an answer about this writer depends on. For an unknown writer, that is the
   * newest one.
   */
  private long dependsOnLsn(@Nullable WriterId writer) {
    WriterEntry entry = writer == null ? null : writers.find(writer);
    return entry == null ? pipeline.lastLsn() : entry.lastLsn();
  }

  private AdmissionResult countRefusal(AdmissionResult result) {
    if (result.reply() instanceof Refused countRefusal) {
      meter.refused(countRefusal.code());
    }
    return result;
  }

  private static Refused outOfSequence(WriterId writer, long previous, long last) {
    return new Refused(
        Code.OUT_OF_SEQUENCE,
        last,
        "the last seq of " + writer + " is " + last + ", not " + previous);
  }

  private static Refused fenced(WriterEntry entry) {
    return new Refused(
        Code.WRITER_FENCED,
        entry.epoch().value(),
        "a newer incarnation of this writer has opened; the current epoch is " + entry.epoch());
  }
}
