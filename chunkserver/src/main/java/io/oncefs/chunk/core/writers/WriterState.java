package io.oncefs.chunk.core.writers;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.TransactionBatch;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication state of a file: the writer table of batch 0, with the records of later batches
 * applied in order. The primary, the replicas and the checkers all compute the same result from the
 * same records.
 *
 * <p>Each row carries its idle time, and the local clock adds to it. Time that no server measured
 * is not counted.
 *
 * <p>All rows together keep at most {@link Limits#TABLE_RESULTS_MAX} results. Beyond that, the
 * largest rows lose their oldest results, which must then be looked up in the chunks.
 *
 * <p>The amortized work per record does not depend on the number of rows.
 */
public final class WriterState {
  private static final long ENTRY_MEMORY_BYTES = 300;
  private static final long RESULT_MEMORY_BYTES = 64;

  private final Map<WriterId, WriterEntry> entries;
  private final int resultsMax;
  private WriterEpoch lastEpoch;
  private int results;
  private int idBytes;

  private WriterState(int rows, WriterEpoch lastEpoch, int resultsMax) {
    this.entries = new HashMap<>(Math.max(16, rows * 2));
    this.lastEpoch = lastEpoch;
    this.resultsMax = resultsMax;
  }

  /** Starts from a table, without a clock. */
  public static WriterState of(WriterTable table) {
    return of(table, 0);
  }

  /** Starts from a table whose idle times are current. */
  public static WriterState of(WriterTable table, long nowNanos) {
    return of(table, nowNanos, Limits.TABLE_RESULTS_MAX);
  }

  static WriterState of(WriterTable table, long nowNanos, int resultsMax) {
    WriterState apply = new WriterState(table.rows().size(), table.lastEpoch(), resultsMax);
    for (WriterRow each : table.rows()) {
      apply.entries.put(each.writer(), WriterEntry.of(each, nowNanos));
      apply.results += each.results().size();
      apply.idBytes += each.writer().bytes();
    }
    return apply;
  }

  /**
   * Applies one record.
   *
   * @param chunk the chunk that holds it
   * @param lsn the LSN of its batch
   * @param nowNanos when it was recorded, or any later time
   * @throws io.oncefs.common.InvariantBroken if no correct primary could have admitted it here
   */
  public void apply(ChunkId chunk, long lsn, IdempotencyRecord record, long nowNanos) {
    boolean applied = tryApply(chunk, lsn, record, nowNanos);
    invariant(applied, "%s at LSN %s: no primary could have admitted %s", chunk, lsn, record);
  }

  /**
   * Returns false, and changes nothing, if no correct primary could have admitted the record here.
   */
  private boolean tryApply(ChunkId chunk, long lsn, IdempotencyRecord record, long nowNanos) {
    if (record.writer().equals(TransactionBatch.WRITER)) {
      return true;
    }
    WriterEntry before = entries.get(record.writer());
    if (!mayFollow(before, record)) {
      return false;
    }
    results -= before == null ? 0 : before.results().size();
    if (record.kind() == RecordKind.EVICT_WRITER) {
      idBytes -= entries.remove(record.writer()) == null ? 0 : record.writer().bytes();
      return true;
    }
    WriterEntry entry = before == null ? newEntry(record.writer()) : before;
    switch (record.kind()) {
      case APPEND, REFUSED -> entry.appended(chunk, lsn, record);
      case OPEN_WRITER -> {
        entry.opened(lsn, record.epoch(), record.nonce());
        lastEpoch = record.epoch();
      }
      case CLOSE_WRITER -> entry.closed(lsn);
      case EXPIRE_WRITER -> entry.expired(lsn);
      case EVICT_WRITER -> {}
    }
    entry.touch(nowNanos);
    results += entry.results().size();
    if (results > resultsMax) {
      results = ResultShares.cut(entries.values(), resultsMax - resultsMax / 8);
    }
    return true;
  }

  private boolean mayFollow(@Nullable WriterEntry writer, IdempotencyRecord record) {
    return switch (record.kind()) {
      case APPEND, REFUSED ->
          writer == null
              ? record.epoch().value() == 0 && record.sequence() > 0
              : record.epoch().equals(writer.epoch())
                  && writer.life() == WriterRow.Life.ACTIVE
                  && record.sequence() > writer.lastSequence();
      case OPEN_WRITER -> record.epoch().compareTo(lastEpoch) > 0;
      case CLOSE_WRITER, EXPIRE_WRITER -> writer != null;
      case EVICT_WRITER -> !record.writer().isNamed();
    };
  }

  /**
   * Applies the records of a stored batch in order, without a clock.
   *
   * @return false if no correct primary could have admitted them; this state is then unusable
   */
  public boolean applyAll(ChunkId chunk, long lsn, List<IdempotencyRecord> records) {
    for (IdempotencyRecord each : records) {
      if (!tryApply(chunk, lsn, each, 0)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the table without adding to the idle times. */
  public WriterTable table() {
    return table(0);
  }

  /** Returns the current table, in time proportional to its rows. */
  public WriterTable table(long nowNanos) {
    return table(each -> each.row(nowNanos));
  }

  /**
   * Returns the table of a replica, which applies records without a clock. Writers with a record in
   * the chunk count as active just now.
   *
   * @param heldNanos how long the replica has had the chunk, which is added to the idle time of all
   *     other writers
   */
  public WriterTable tableHeldFor(long heldNanos) {
    return table(each -> each.row(each.lastLsn() == 0 ? heldNanos : 0));
  }

  private WriterTable table(Function<WriterEntry, WriterRow> row) {
    List<WriterRow> rows = new ArrayList<>(entries.size());
    entries.values().forEach(each -> rows.add(row.apply(each)));
    rows.sort(Comparator.comparing(WriterRow::writer));
    return new WriterTable(lastEpoch, rows);
  }

  /**
   * Returns the first entries in writer order, without sorting all of them.
   *
   * @param from the lowest writer to return, or null to start at the first
   */
  public List<WriterEntry> first(@Nullable WriterId from, int max) {
    PriorityQueue<WriterEntry> greatestFirst =
        new PriorityQueue<>(Comparator.comparing(WriterEntry::writer).reversed());
    for (WriterEntry each : entries.values()) {
      if (from == null || each.writer().compareTo(from) >= 0) {
        greatestFirst.add(each);
        if (greatestFirst.size() > max) {
          greatestFirst.poll();
        }
      }
    }
    List<WriterEntry> page = new ArrayList<>(greatestFirst);
    page.sort(Comparator.comparing(WriterEntry::writer));
    return page;
  }

  /** Returns at most {@code max} expired writers, in no particular order. */
  public List<WriterId> expired(WriterExpiry expiry, long nowNanos, int max) {
    List<WriterId> due = new ArrayList<>();
    for (WriterEntry each : entries.values()) {
      if (due.size() == max) {
        break;
      }
      if (expiry.isExpired(each.writer(), each.life(), each.idleNanos(nowNanos))) {
        due.add(each.writer());
      }
    }
    return due;
  }

  /** Estimates the memory used. */
  public long memoryBytes() {
    return entries.size() * ENTRY_MEMORY_BYTES + results * RESULT_MEMORY_BYTES + idBytes;
  }

  /** Estimates the memory that this table would use, without loading it. */
  static long memoryBytes(WriterTable table) {
    long bytes = 0;
    for (WriterRow each : table.rows()) {
      bytes +=
          ENTRY_MEMORY_BYTES + each.results().size() * RESULT_MEMORY_BYTES + each.writer().bytes();
    }
    return bytes;
  }

  public @Nullable WriterEntry find(WriterId writer) {
    return entries.get(writer);
  }

  /** Whether the table has no room to add this writer. */
  public boolean isFull(WriterId writer) {
    return entries.size() >= Limits.WRITERS_PER_FILE_MAX
        || idBytes + writer.bytes() > Limits.WRITER_IDS_BYTES_MAX;
  }

  /** Returns the highest epoch ever issued in the file. */
  public WriterEpoch lastEpoch() {
    return lastEpoch;
  }

  private WriterEntry newEntry(WriterId writer) {
    WriterEntry entry = new WriterEntry(writer, new WriterEpoch(0));
    entries.put(writer, entry);
    idBytes += writer.bytes();
    return entry;
  }
}
