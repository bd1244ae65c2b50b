package io.oncefs.chunk.core.writers;

import io.oncefs.common.ChunkId;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterRow.Life;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The mutable state of one writer. {@link #row(long)} returns an immutable copy. */
public final class WriterEntry {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final WriterId writer;
  private final ResultWindow results = new ResultWindow();
  private Life life = Life.ACTIVE;
  private WriterEpoch epoch;
  private long nonce;
  private long lastSequence;
  private long ackedThrough;
  private @Nullable ChunkId lastChunk;
  private long lastLsn;
  private long idleSinceNanos;

  WriterEntry(WriterId writer, WriterEpoch epoch) {
    this.writer = writer;
    this.epoch = epoch;
  }

  static WriterEntry of(WriterRow row, long nowNanos) {
    WriterEntry entry = new WriterEntry(row.writer(), row.epoch());
    entry.idleSinceNanos = nowNanos - row.idleMillis() * NANOS_PER_MILLI;
    entry.life = row.life();
    entry.nonce = row.nonce();
    entry.lastSequence = row.lastSequence();
    entry.ackedThrough = row.ackedThrough();
    entry.lastChunk = row.lastChunk();
    row.results().forEach(entry.results::add);
    return entry;
  }

  /** Applies the outcome of an append. */
  void appended(ChunkId chunk, long lsn, IdempotencyRecord record) {
    lastSequence = record.sequence();
    lastChunk = chunk;
    lastLsn = lsn;
    results.add(
        new RecordedResult(
            record.kind(), record.sequence(), record.offset(), record.length(), record.crc32c()));
    if (record.ackedThrough() > ackedThrough) {
      ackedThrough = record.ackedThrough();
      results.dropThrough(ackedThrough);
    }
  }

  void opened(long lsn, WriterEpoch granted, long byNonce) {
    epoch = granted;
    nonce = byNonce;
    lastLsn = lsn;
  }

  /** Closes the writer and drops its results. Late retries are answered from the chunks. */
  void closed(long lsn) {
    life = Life.CLOSED;
    results.keepNewest(0);
    lastLsn = lsn;
  }

  /** Turns the row into a tombstone, which keeps its epoch. */
  void expired(long lsn) {
    life = Life.EXPIRED;
    results.keepNewest(0);
    lastLsn = lsn;
  }

  /** Resets the idle time. */
  void touch(long nowNanos) {
    idleSinceNanos = nowNanos;
  }

  long idleNanos(long nowNanos) {
    return nowNanos - idleSinceNanos;
  }

  public WriterRow row(long nowNanos) {
    return row(nowNanos, results.toList());
  }

  /** Returns the row for a listing, which would be too large with the results. */
  public WriterRow rowWithoutResults(long nowNanos) {
    return row(nowNanos, List.of());
  }

  private WriterRow row(long nowNanos, List<RecordedResult> included) {
    long idleMillis = idleNanos(nowNanos) / NANOS_PER_MILLI;
    return new WriterRow(
        writer, life, epoch, nonce, lastSequence, ackedThrough, lastChunk, included, idleMillis);
  }

  public WriterId writer() {
    return writer;
  }

  public ResultWindow results() {
    return results;
  }

  public Life life() {
    return life;
  }

  public WriterEpoch epoch() {
    return epoch;
  }

  public long nonce() {
    return nonce;
  }

  public long lastSequence() {
    return lastSequence;
  }

  /** Returns the LSN of the batch that last changed this row, or 0 if the row came with batch 0. */
  public long lastLsn() {
    return lastLsn;
  }
}
