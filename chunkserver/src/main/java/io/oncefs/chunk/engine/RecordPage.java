package io.oncefs.chunk.engine;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects one page of the recorded results that match a request. */
public final class RecordPage implements ChunkStore.RecordVisitor {
  private final FindRecords request;
  private final List<RecordedResult> results = new ArrayList<>();
  private final List<Long> placeholders = new ArrayList<>();
  private final long end;
  private boolean complete = true;
  private long nextLsn;
  private long cursor;

  /**
   * @param committed the LSN at which the search ends
   */
  public RecordPage(FindRecords request, long committed) {
    this.request = request;
    this.end = committed;
    this.nextLsn = Math.max(request.fromLsn(), committed);
    this.cursor = Math.max(1, request.fromLsn());
  }

  @Override
  public boolean batch(Position before, List<IdempotencyRecord> records) {
    return add(before.lsn(), records);
  }

  /** Collects the matches of one batch, and returns false if the page is full. */
  public boolean add(long lsn, List<IdempotencyRecord> records) {
    for (IdempotencyRecord each : records) {
      if (matches(each)) {
        if (results.size() == request.max()) {
          complete = false;
          nextLsn = lsn;
          return false;
        }
        results.add(resultOf(each));
        if (each.isPlaceholder()) {
          placeholders.add(each.sequence());
        }
      }
    }
    cursor = lsn + 1;
    return true;
  }

  /** Returns the LSN at which the search continues. */
  long cursor() {
    return cursor;
  }

  /** Returns the LSN at which the search ends. */
  long end() {
    return end;
  }

  /**
   * Whether the page is full or every batch was visited. Only then is a missing result meaningful.
   */
  boolean isFinished() {
    return !complete || cursor >= end;
  }

  /**
   * Returns the page.
   *
   * @param first the chunk's batch 0 if the request asks for the inherited sequence; otherwise null
   */
  public ChunkReply reply(boolean sealed, @Nullable FirstBatch first) {
    long inherited =
        first == null
            ? 0
            : first.writers().rows().stream()
                .filter(each -> each.writer().equals(request.writer()))
                .mapToLong(WriterRow::lastSequence)
                .findAny()
                .orElse(0);
    return new ChunkReply.FoundRecords(results, complete, sealed, nextLsn, placeholders, inherited);
  }

  private boolean matches(IdempotencyRecord record) {
    return (record.kind() == RecordKind.APPEND || record.kind() == RecordKind.REFUSED)
        && record.sequence() >= request.fromSequence()
        && record.sequence() <= request.toSequence()
        && record.epoch().compareTo(request.latest()) <= 0
        && record.writer().equals(request.writer());
  }

  private static RecordedResult resultOf(IdempotencyRecord record) {
    return new RecordedResult(
        record.kind(), record.sequence(), record.offset(), record.length(), record.crc32c());
  }
}
