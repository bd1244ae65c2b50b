package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.CoreMeter;
import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.writers.WriterEntry;
import io.oncefs.chunk.core.writers.WriterExpiry;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.CloseWriter;
import io.oncefs.protocol.ChunkRequest.ListWriters;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.ChunkRequest.RemoveWriter;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterRow.Life;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides the requests that open, close, remove and list writers, and evicts expired ones. As in
 * {@link Admission}, a reply waits until the records that it depends on are committed.
 */
final class WriterChanges {
  /** Limits the evictions in one pass, so that they do not delay requests or fill a batch. */
  private static final int EVICTIONS_MAX = 1_000;

  private final ChunkDescription chunk;
  private final WriterState writers;
  private final Pipeline pipeline;
  private final CoreMeter meter;
  private final WriterExpiry expiry;
  private long nextEvictionNanos;

  /**
   * @param now when the writer table was loaded
   */
  WriterChanges(
      ChunkDescription chunk,
      WriterState writers,
      Pipeline pipeline,
      CoreMeter meter,
      WriterExpiry expiry,
      long now) {
    this.chunk = chunk;
    this.writers = writers;
    this.pipeline = pipeline;
    this.meter = meter;
    this.expiry = expiry;
    this.nextEvictionNanos = now;
  }

  /**
   * Evicts expired anonymous writers. It runs before each request, because an idle file needs no
   * room for new writers.
   */
  void evictExpired(long now) {
    if (now - nextEvictionNanos < 0) {
      return;
    }
    List<WriterId> due = writers.expired(expiry, now, EVICTIONS_MAX);
    for (WriterId each : due) {
      if (pipeline.isFull(chunk, 0)) {
        return;
      }
      addRecord(RecordKind.EVICT_WRITER, each, new WriterEpoch(0), 0, now);
      meter.writerEvicted();
    }
    nextEvictionNanos = due.size() == EVICTIONS_MAX ? now : now + expiry.intervalNanos();
  }

  /** Grants the next epoch if the caller saw the current one. A retry gets the same grant. */
  AdmissionResult open(OpenWriter request, long now) {
    WriterEntry entry = writers.find(request.writer());
    WriterEpoch current = entry == null ? new WriterEpoch(0) : entry.epoch();
    if (!request.writer().isNamed() || request.nonce() == 0) {
      return AdmissionResult.now(Refusals.invalid("opening needs a named writer and a nonce"));
    }
    if (entry != null && entry.life() == Life.EXPIRED) {
      return refused(AdmissionResult.after(entry.lastLsn(), Refusals.expired(request.writer())));
    }
    if (entry != null && entry.nonce() == request.nonce()) {
      return AdmissionResult.after(
          entry.lastLsn(), new ChunkReply.WriterOpened(true, entry.row(now)));
    }
    if (request.ifEpoch().compareTo(entry == null ? writers.lastEpoch() : current) > 0) {
      return AdmissionResult.now(Refusals.notTail(chunk.chunk()));
    }
    if (!request.ifEpoch().equals(current)) {
      return entry == null
          ? refused(AdmissionResult.after(pipeline.lastLsn(), Refusals.expired(request.writer())))
          : AdmissionResult.after(
              entry.lastLsn(), new ChunkReply.WriterOpened(false, entry.row(now)));
    }
    if (entry == null && writers.isFull(request.writer())) {
      return refused(AdmissionResult.after(pipeline.lastLsn(), Refusals.tooManyWriters()));
    }
    if (pipeline.isFull(chunk, 0)) {
      return new AdmissionResult(Refusals.notTail(chunk.chunk()), AdmissionResult.NOTHING, true);
    }
    WriterEpoch granted = new WriterEpoch(writers.lastEpoch().value() + 1);
    long lsn = addRecord(RecordKind.OPEN_WRITER, request.writer(), granted, request.nonce(), now);
    WriterEntry opened = Objects.requireNonNull(writers.find(request.writer()));
    return AdmissionResult.after(lsn, new ChunkReply.WriterOpened(true, opened.row(now)));
  }

  /** Closes an anonymous writer, which is evicted later. */
  AdmissionResult close(CloseWriter request, long now) {
    WriterEntry entry = writers.find(request.writer());
    if (request.writer().isNamed() || request.epoch().value() != 0) {
      return AdmissionResult.now(Refusals.invalid("closing needs an anonymous writer and epoch 0"));
    }
    if (entry == null || entry.life() != Life.ACTIVE) {
      return AdmissionResult.after(dependsOnLsn(entry), new ChunkReply.Done());
    }
    if (pipeline.isFull(chunk, 0)) {
      return new AdmissionResult(Refusals.notTail(chunk.chunk()), AdmissionResult.NOTHING, true);
    }
    long lsn = addRecord(RecordKind.CLOSE_WRITER, request.writer(), request.epoch(), 0, now);
    return AdmissionResult.after(lsn, new ChunkReply.Done());
  }

  /** Replaces a named writer with a permanent tombstone. */
  AdmissionResult remove(RemoveWriter request, long now) {
    WriterEntry entry = writers.find(request.writer());
    if (!request.writer().isNamed()) {
      return AdmissionResult.now(
          Refusals.invalid("only a named writer can be removed; anonymous writers expire"));
    }
    if (entry == null || entry.life() == Life.EXPIRED) {
      return AdmissionResult.after(dependsOnLsn(entry), new ChunkReply.Done());
    }
    if (pipeline.isFull(chunk, 0)) {
      return new AdmissionResult(Refusals.notTail(chunk.chunk()), AdmissionResult.NOTHING, true);
    }
    long lsn = addRecord(RecordKind.EXPIRE_WRITER, request.writer(), entry.epoch(), 0, now);
    return AdmissionResult.after(lsn, new ChunkReply.Done());
  }

  /** Returns a page of the writer table. */
  AdmissionResult list(ListWriters request, long now) {
    if (request.max() < 1 || request.max() > Limits.PAGE_MAX) {
      return AdmissionResult.now(
          Refusals.invalid("a page has 1 to " + Limits.PAGE_MAX + " writers"));
    }
    List<WriterEntry> found = writers.first(request.from(), request.max() + 1);
    List<WriterRow> rows = new ArrayList<>();
    for (WriterEntry each : found.subList(0, Math.min(request.max(), found.size()))) {
      rows.add(each.rowWithoutResults(now));
    }
    WriterId next = found.size() > request.max() ? found.get(request.max()).writer() : null;
    return AdmissionResult.after(pipeline.lastLsn(), new ChunkReply.WriterPage(rows, next));
  }

  private long addRecord(
      RecordKind kind, WriterId writer, WriterEpoch epoch, long nonce, long now) {
    long length = chunk.start() + pipeline.admittedLength();
    IdempotencyRecord record =
        new IdempotencyRecord(kind, writer, epoch, nonce, 0, 0, length, 0, 0);
    long lsn = pipeline.add(record, Slice.EMPTY, now);
    writers.apply(chunk.chunk(), lsn, record, now);
    return lsn;
  }

  /**
   * Returns the LSN that an answer about this writer depends on. For an unknown writer, that is the
   * newest one.
   */
  private long dependsOnLsn(@Nullable WriterEntry entry) {
    return entry == null ? pipeline.lastLsn() : entry.lastLsn();
  }

  private AdmissionResult refused(AdmissionResult result) {
    if (result.reply() instanceof Refused refused) {
      meter.refused(refused.code());
    }
    return result;
  }
}
