package io.oncefs.storage.rocksdb.journal;

import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.runtime.Entropy;
import io.oncefs.storage.rocksdb.disk.DirectFile;
import io.oncefs.storage.rocksdb.disk.StoreProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The store's write-ahead log. It replaces RocksDB's own, for three reasons. That log grows with
 * every write, so each sync also waits for the file system's journal. It cannot reuse files without
 * giving up the recovery mode that rejects damage. And it computes checksums in software.
 *
 * <p>Live segments have consecutive numbers, and the last one is written to. After a flush, {@link
 * #retireBelow} frees the older ones, and their files are overwritten. Not thread-safe.
 */
public final class Journal implements AutoCloseable {
  public static final String SUFFIX = ".journal";

  private static final Pattern NAME = Pattern.compile("[0-9]{1,18}" + Pattern.quote(SUFFIX));

  private final Path directory;
  private final Id128 store;
  private final long segmentBytes;
  private final Entropy secrets;
  private final Deque<Segment> live = new ArrayDeque<>();
  private final Deque<Segment> free = new ArrayDeque<>();

  /**
   * Segments of an unusual size, to be deleted once a new header no longer names them as needed.
   */
  private final List<Segment> obsolete = new ArrayList<>();

  private final ByteBuffer staging = DirectFile.newStaging();
  private final AtomicLong bytes = new AtomicLong();
  private volatile int liveCount;
  private volatile long roomBytes;
  private long lastFileNumber;
  private long lastNumber;
  private long nextSequence;

  private Journal(Path directory, Id128 store, long segmentBytes, Entropy secrets) {
    this.directory = directory;
    this.store = store;
    this.segmentBytes = segmentBytes;
    this.secrets = secrets;
  }

  /**
   * Starts a new journal after recovery, and reuses the old files.
   *
   * @param segmentBytes the size of a segment, unless one record needs more
   * @param secrets a source of numbers that clients cannot guess
   */
  public static Journal after(
      JournalRecovery recovery, Path directory, Id128 store, long segmentBytes, Entropy secrets)
      throws IOException {
    Journal journal = new Journal(directory, store, segmentBytes, secrets);
    journal.lastNumber = recovery.lastNumber();
    journal.nextSequence = recovery.nextSequence();
    for (Segment each : recovery.segments()) {
      journal.lastFileNumber = Math.max(journal.lastFileNumber, fileNumber(each.path()));
      journal.bytes.addAndGet(each.size());
      journal.recycle(each);
    }
    // A killed process may have created a file without syncing the directory.
    StoreProperties.sync(directory);
    journal.startSegment(0);
    return journal;
  }

  /** Makes a batch durable. */
  void append(Slice content) throws IOException {
    if (!live.getLast().hasRoomFor(content.length())) {
      startSegment(content.length());
    }
    live.getLast().append(nextSequence, content, staging);
    nextSequence++;
    roomBytes = live.getLast().roomBytes();
  }

  /** Returns the space left in the current segment. Any thread may call it. */
  long roomBytes() {
    return roomBytes;
  }

  /** Returns the number of the current segment. */
  public long current() {
    return lastNumber;
  }

  /** Returns the number of segments that are still needed. Any thread may call it. */
  int liveSegments() {
    return liveCount;
  }

  /** Returns the size of all files. Any thread may call it. */
  long bytes() {
    return bytes.get();
  }

  /** Frees the segments below this number, whose content is durable elsewhere. */
  void retireBelow(long number) throws IOException {
    while (live.getFirst().header().number() < number) {
      recycle(live.removeFirst());
    }
    liveCount = live.size();
  }

  private void recycle(Segment segment) {
    if (segment.size() == segmentBytes) {
      free.addLast(segment);
    } else {
      obsolete.add(segment);
    }
  }

  private void startSegment(int content) throws IOException {
    long size = Math.max(segmentBytes, Segment.RECORDS_AT + Segment.recordBytes(content));
    Segment segment = size == segmentBytes ? free.pollFirst() : null;
    if (segment == null) {
      segment = Segment.create(directory.resolve(++lastFileNumber + SUFFIX), size, staging);
      bytes.addAndGet(size);
      StoreProperties.sync(directory);
    }
    lastNumber++;
    long oldest = live.isEmpty() ? lastNumber : live.getFirst().header().number();
    segment.begin(new Segment.Header(store, lastNumber, secrets.nextLong(), nextSequence, oldest));
    live.addLast(segment);
    liveCount = live.size();
    for (Segment each : obsolete) {
      each.close();
      Files.delete(each.path());
      bytes.addAndGet(-each.size());
    }
    obsolete.clear();
  }

  /** Whether the file has the name of a segment. */
  static boolean isName(Path file) {
    return NAME.matcher(String.valueOf(file.getFileName())).matches();
  }

  private static long fileNumber(Path file) {
    String name = String.valueOf(file.getFileName());
    return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
  }

  @Override
  public void close() throws IOException {
    for (Segment each : live) {
      each.close();
    }
    for (Segment each : free) {
      each.close();
    }
    for (Segment each : obsolete) {
      each.close();
    }
  }
}
