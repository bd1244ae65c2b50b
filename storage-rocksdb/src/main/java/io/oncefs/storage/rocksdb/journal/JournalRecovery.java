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
 * What a start finds in the {@link Journal}.
 *
 * <p>A process that ends leaves at most its last record torn, and nothing behind it. A record that
 * is broken with an intact one of the same life behind it, or a life of which something is missing
 * though a later one began, is damage and refused: to go on would be to forget what was
 * acknowledged. (That the very last record is broken looks the same either way; the committed
 * length that others know tells.)
 */
public final class JournalRecovery {
  private final List<Segment> segments;
  private final long lastNumber;
  private long nextSequence = 1;

  private JournalRecovery(List<Segment> segments) {
    this.segments = segments;
    this.lastNumber = segments.stream().mapToLong(each -> each.head().number()).max().orElse(0);
  }

  /** Takes one batch, in order; ones that were taken by an earlier start may come again. */
  public interface Replay {
    void batch(byte[] content) throws RocksDBException;
  }

  /** Has the batches of a segment safe elsewhere when it returns; after each segment. */
  public interface Safe {
    void endOfSegment() throws RocksDBException;
  }

  /**
   * Opens every segment in the directory, which is made if it is missing, and replays.
   *
   * @param noted a segment that was begun: it, or a later one, must be there
   * @param letGo whether the file of each segment goes as soon as that is safe
   */
  public static JournalRecovery run(
      Path directory, Id128 store, long noted, Replay replay, Safe safe, boolean letGo)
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
      recovery.replay(store, replay, safe, letGo);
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

  /** Of all batches of a segment that a replay would hand on, at most. */
  public static long segmentContentBytesMax(Path directory, Id128 store)
      throws IOException, CorruptRow, RocksDBException {
    AtomicLong bytes = new AtomicLong();
    AtomicLong max = new AtomicLong();
    Safe counted = () -> max.accumulateAndGet(bytes.getAndSet(0), Math::max);
    Replay count = content -> bytes.addAndGet(content.length);
    for (Segment each : run(directory, store, 0, count, counted, false).segments) {
      each.close();
    }
    return max.get();
  }

  private void replay(Id128 store, Replay replay, Safe safe, boolean letGo)
      throws IOException, CorruptRow, RocksDBException {
    checkHeads(store);
    if (lastNumber == 0) {
      return;
    }
    Map<Long, Segment> byNumber = new TreeMap<>();
    segments.forEach(each -> byNumber.put(each.head().number(), each));
    Segment last = lastOf(byNumber);
    boolean first = true;
    for (long number = last.head().oldest(); number <= lastNumber; number++) {
      Segment segment = byNumber.get(number);
      RowReader.check(segment != null, "the journal is missing segment " + number);
      if (segment != null) {
        if (first) {
          nextSequence = segment.head().first();
          first = false;
        }
        checkFollows(segment);
        replay(segment, replay);
        safe.endOfSegment();
        if (letGo && segment != last) {
          // The next start would not miss what is missing at the end of this one.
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
        next != null && next.head().first() == nextSequence,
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

  /** A life that has records has a head. */
  private void checkHeads(Id128 store) throws IOException, CorruptRow {
    for (Segment each : segments) {
      RowReader.check(
          each.head().number() == 0 || each.head().store().equals(store),
          each.path() + " is of store " + each.head().store());
      RowReader.check(
          each.firstNumber() <= lastNumber, "the head of " + each.path() + " is broken");
    }
  }

  private void replay(Segment segment, Replay replay)
      throws IOException, CorruptRow, RocksDBException {
    long at = Segment.RECORDS_AT;
    Segment.Found record = segment.recordAt(at);
    while (record != null && record.sequence() == nextSequence) {
      replay.batch(record.content());
      nextSequence++;
      at = record.next();
      record = segment.recordAt(at);
    }
    for (long behind = at; behind < segment.size(); behind += Segment.BLOCK_BYTES) {
      RowReader.check(
          segment.recordAt(behind) == null,
          segment.path() + " is broken at byte " + at + ", before an intact record at " + behind);
    }
  }

  /** All files that are left, whatever they hold. */
  List<Segment> segments() {
    return segments;
  }

  long lastNumber() {
    return lastNumber;
  }

  /** Follows the last one that was found. */
  long nextSequence() {
    return nextSequence;
  }
}
