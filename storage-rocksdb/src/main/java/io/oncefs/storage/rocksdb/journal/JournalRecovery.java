package io.oncefs.storage.rocksdb.journal;

import io.oncefs.common.Id128;
import io.oncefs.storage.rocksdb.disk.StoreProperties;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.format.RowReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Replays the {@link Journal} when a store opens.
 *
 * <p>A crash leaves at most the last record torn, and nothing after it. A broken record before an
 * intact one is damage, and so is a gap before a later segment. The store is then refused, because
 * it would forget acknowledged data. Damage to the very last record looks like a torn write; the
 * committed length of the other replicas reveals it.
 */
public final class JournalRecovery {
  private final List<Segment> segments;
  private final long lastNumber;
  private long nextSequence = 1;

  private JournalRecovery(List<Segment> segments) {
    this.segments = segments;
    this.lastNumber = segments.stream().mapToLong(each -> each.header().number()).max().orElse(0);
  }

  /** Receives the batches in order. Batches that an earlier recovery has applied may come again. */
  public interface Replay {
    void batch(byte[] content) throws RocksDBException;
  }

  /** Called after each segment. It must make the segment's batches durable elsewhere. */
  public interface Flush {
    void endOfSegment() throws RocksDBException;
  }

  /**
   * Opens all segments in the directory, which is created if it is missing, and replays them.
   *
   * @param noted a segment that is known to have been started, so that it or a later one must exist
   * @param deleteReplayed whether to delete each segment as soon as it is flushed
   */
  public static JournalRecovery run(
      Path directory, Id128 store, long noted, Replay replay, Flush flush, boolean deleteReplayed)
      throws IOException, CorruptRow, RocksDBException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      StoreProperties.sync(directory.resolveSibling("."));
    }
    List<Segment> segments = new ArrayList<>();
    boolean done = false;
    try (Stream<Path> files = Files.list(directory)) {
      for (Path each : (Iterable<Path>) files.sorted()::iterator) {
        RowReader.check(
            Journal.isName(each), each + " is not a journal segment; move it elsewhere");
        segments.add(Segment.open(each));
      }
      JournalRecovery recovery = new JournalRecovery(segments);
      RowReader.check(recovery.lastNumber >= noted, directory + " lacks its end");
      recovery.replay(store, replay, flush, deleteReplayed);
      done = true;
      return recovery;
    } finally {
      if (!done) {
        for (Segment each : segments) {
          each.close();
        }
      }
    }
  }

  /** Returns the most bytes that a replay would pass on for one segment. */
  public static long segmentContentBytesMax(Path directory, Id128 store)
      throws IOException, CorruptRow, RocksDBException {
    AtomicLong bytes = new AtomicLong();
    AtomicLong max = new AtomicLong();
    Flush counted = () -> max.accumulateAndGet(bytes.getAndSet(0), Math::max);
    Replay count = content -> bytes.addAndGet(content.length);
    for (Segment each : run(directory, store, 0, count, counted, false).segments) {
      each.close();
    }
    return max.get();
  }

  private void replay(Id128 store, Replay replay, Flush flush, boolean deleteReplayed)
      throws IOException, CorruptRow, RocksDBException {
    checkHeaders(store);
    if (lastNumber == 0) {
      return;
    }
    Map<Long, Segment> byNumber = new TreeMap<>();
    segments.forEach(each -> byNumber.put(each.header().number(), each));
    Segment last = lastOf(byNumber);
    boolean first = true;
    for (long number = last.header().oldest(); number <= lastNumber; number++) {
      Segment segment = byNumber.get(number);
      RowReader.check(segment != null, "the journal is missing segment " + number);
      if (segment != null) {
        if (first) {
          nextSequence = segment.header().first();
          first = false;
        }
        checkFollows(segment);
        replay(segment, replay);
        flush.endOfSegment();
        if (deleteReplayed && segment != last) {
          // Once this segment is deleted, a later recovery could not detect a gap at its end.
          checkFollows(byNumber.get(number + 1));
          last.needOnlyFrom(number + 1);
          segment.close();
          Files.delete(segment.path());
          segments.remove(segment);
        }
      }
    }
  }

  private void checkFollows(@Nullable Segment next) throws CorruptRow {
    RowReader.check(
        next != null && next.header().first() == nextSequence,
        "the journal is missing the records before "
            + (next == null ? "sequence " + nextSequence : next.path()));
  }

  private Segment lastOf(Map<Long, Segment> byNumber) throws CorruptRow {
    Segment last = byNumber.get(lastNumber);
    if (last == null) {
      throw new CorruptRow("the journal has no segment " + lastNumber);
    }
    return last;
  }

  /**
   * Checks that each header belongs to this store, and that no segment has records newer than all
   * headers.
   */
  private void checkHeaders(Id128 store) throws IOException, CorruptRow {
    for (Segment each : segments) {
      RowReader.check(
          each.header().number() == 0 || each.header().store().equals(store),
          each.path() + " is of store " + each.header().store());
      RowReader.check(
          each.firstNumber() <= lastNumber, "the head of " + each.path() + " is broken");
    }
  }

  private void replay(Segment segment, Replay replay)
      throws IOException, CorruptRow, RocksDBException {
    long at = Segment.RECORDS_AT;
    Segment.Entry record = segment.recordAt(at);
    while (record != null && record.sequence() == nextSequence) {
      replay.batch(record.content());
      nextSequence++;
      at = record.next();
      record = segment.recordAt(at);
    }
    for (long later = at; later < segment.size(); later += Segment.BLOCK_BYTES) {
      RowReader.check(
          segment.recordAt(later) == null,
          segment.path() + " is broken at byte " + at + ", before an intact record at " + later);
    }
  }

  /** Returns all remaining segment files, whatever they hold. */
  List<Segment> segments() {
    return segments;
  }

  long lastNumber() {
    return lastNumber;
  }

  /** Returns the sequence number after the last replayed record. */
  long nextSequence() {
    return nextSequence;
  }
}
