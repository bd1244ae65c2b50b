package io.oncefs.storage.rocksdb.journal;

import io.oncefs.storage.rocksdb.DirectoryImage;
import io.oncefs.storage.rocksdb.space.OpenedDatabase;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Inspects and damages the records of a journal segment on disk. */
public final class JournalImage {
  private final Path file;
  private final List<Long> records = new ArrayList<>();
  private long end;

  private JournalImage(Path file) {
    this.file = file;
  }

  /** Returns the store's newest segment. */
  public static JournalImage of(Path store) throws IOException {
    JournalImage last = null;
    long lastNumber = -1;
    for (Path each : DirectoryImage.sizes(store.resolve(OpenedDatabase.JOURNAL)).keySet()) {
      try (Segment segment = Segment.open(each)) {
        if (segment.header().number() > lastNumber) {
          lastNumber = segment.header().number();
          last = new JournalImage(each);
          last.scanRecords(segment);
        }
      }
    }
    return java.util.Objects.requireNonNull(last);
  }

  private void scanRecords(Segment segment) throws IOException {
    end = Segment.RECORDS_AT;
    Segment.Entry found = segment.recordAt(end);
    while (found != null) {
      records.add(end);
      end = found.next();
      found = segment.recordAt(end);
    }
  }

  public Path file() {
    return file;
  }

  /** Returns the offset of each record. */
  List<Long> records() {
    return records;
  }

  /** Returns the offset at which the last record ends. */
  public long end() {
    return end;
  }

  /** Zeroes the records from a random offset on, as if they had never been written. */
  public void tear(Random random) throws IOException {
    if (records.isEmpty()) {
      return;
    }
    clear(Segment.RECORDS_AT + random.nextLong(end - Segment.RECORDS_AT));
  }

  /** Zeroes the last record, as if it had never been written. */
  public void dropLast() throws IOException {
    clear(records.get(records.size() - 1));
  }

  private void clear(long from) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(from);
      bytes.write(new byte[(int) (end - from)]);
    }
  }

  /** Flips one bit. */
  public static void flip(Path file, long at, int bit) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(at);
      int original = bytes.read();
      bytes.seek(at);
      bytes.write(original ^ bit);
    }
  }
}
