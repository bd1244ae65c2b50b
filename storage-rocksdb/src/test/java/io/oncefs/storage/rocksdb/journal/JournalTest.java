package io.oncefs.storage.rocksdb.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.DirectoryImage;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Tests which records recovery replays, and which damage it refuses. */
class JournalTest {
  private static final Id128 STORE = new Id128(3, 4);
  private static final long SEGMENT_BYTES = 128 << 10;

  @TempDir Path directory;
  private final List<byte[]> found = new ArrayList<>();
  private final Random random = new Random(1);

  private JournalRecovery recover() throws IOException, CorruptRow, RocksDBException {
    found.clear();
    return JournalRecovery.run(directory, STORE, 0, found::add, () -> {}, false);
  }

  private Journal open() throws IOException, CorruptRow, RocksDBException {
    return Journal.after(recover(), directory, STORE, SEGMENT_BYTES, random::nextLong);
  }

  private List<byte[]> append(Journal journal, int... sizes) throws IOException {
    List<byte[]> written = new ArrayList<>();
    for (int size : sizes) {
      byte[] content = new byte[size];
      random.nextBytes(content);
      journal.append(Slice.of(content));
      written.add(content);
    }
    return written;
  }

  private void assertFound(List<byte[]> expected) {
    assertEquals(expected.size(), found.size());
    for (int i = 0; i < expected.size(); i++) {
      assertArrayEquals(expected.get(i), found.get(i), "record " + i);
    }
  }

  @Test
  void replaysRecordsOfAnySizeInOrder() throws Exception {
    try (Journal journal = open()) {
      List<byte[]> written =
          append(journal, 1, 0, 4_072, 4_073, 100_000, 60_000, 1_000_000, 5, 300_000, 262_120);
      recover().segments().forEach(JournalTest::close);
      assertFound(written);
    }
  }

  @Test
  void reusesRetiredSegmentsAndDoesNotReplayThem() throws Exception {
    try (Journal journal = open()) {
      append(journal, 100_000, 100_000, 100_000);
      long files = DirectoryImage.sizes(directory).size();
      for (int i = 0; i < 20; i++) {
        journal.retireBelow(journal.current());
        append(journal, 100_000);
      }
      assertEquals(files, DirectoryImage.sizes(directory).size());
      journal.retireBelow(journal.current());
      List<byte[]> last = append(journal, 10, 20);
      recover().segments().forEach(JournalTest::close);
      assertArrayEquals(last.get(1), found.get(found.size() - 1));
      assertTrue(found.size() <= 5, found.size() + " records came back");
    }
  }

  @Test
  void doesNotReplayRecordsFromBeforeTheLastStart() throws Exception {
    try (Journal journal = open()) {
      append(journal, 10, 20);
    }
    List<byte[]> written;
    try (Journal journal = open()) {
      assertEquals(2, found.size());
      written = append(journal, 30);
    }
    recover().segments().forEach(JournalTest::close);
    assertFound(written);
  }

  @Test
  void dropsATornLastRecord() throws Exception {
    List<byte[]> written;
    try (Journal journal = open()) {
      written = append(journal, 10, 5_000, 20_000);
    }
    Path file = onlyFile();
    byte[] whole = Files.readAllBytes(file);
    long last = Segment.RECORDS_AT + Segment.recordBytes(10) + Segment.recordBytes(5_000);
    for (int i = 0; i < 50; i++) {
      byte[] torn = whole.clone();
      int from = (int) last + random.nextInt(Segment.RECORD_HEADER_BYTES + 20_000);
      java.util.Arrays.fill(torn, from, torn.length, (byte) 0);
      Files.write(file, torn);
      recover().segments().forEach(JournalTest::close);
      assertFound(written.subList(0, from == whole.length ? 3 : 2));
    }
  }

  @Test
  void aFlippedBitBeforeTheEndIsRefused() throws Exception {
    try (Journal journal = open()) {
      append(journal, 10, 5_000, 20_000, 10);
    }
    Path file = onlyFile();
    long second = Segment.RECORDS_AT + Segment.recordBytes(10);
    for (int i = 0; i < 100; i++) {
      long at = second + random.nextInt(Segment.RECORD_HEADER_BYTES + 5_000);
      int bit = 1 << random.nextInt(8);
      JournalImage.flip(file, at, bit);
      assertThrows(CorruptRow.class, this::recover, "byte " + at);
      JournalImage.flip(file, at, bit);
    }
  }

  @Test
  void aDamagedHeaderIsRefusedOrHarmless() throws Exception {
    try (Journal journal = open()) {
      append(journal, 10);
    }
    for (int head = 0; head < 2; head++) {
      for (int i = 0; i < 30; i++) {
        long at = (long) head * Segment.BLOCK_BYTES + random.nextInt(60);
        JournalImage.flip(onlyFile(), at, 1);
        boolean refused = false;
        try {
          recover().segments().forEach(JournalTest::close);
        } catch (CorruptRow expected) {
          refused = true;
        }
        assertEquals(!refused, found.size() == 1, "byte " + at);
        JournalImage.flip(onlyFile(), at, 1);
      }
    }
  }

  @Test
  void aMissingSegmentIsRefused() throws Exception {
    try (Journal journal = open()) {
      append(journal, 100_000, 100_000, 100_000);
    }
    Path second =
        DirectoryImage.sizes(directory).keySet().stream()
            .sorted()
            .skip(1)
            .findFirst()
            .orElseThrow();
    Files.delete(second);
    assertThrows(CorruptRow.class, this::recover);
  }

  /**
   * Recovery deletes replayed segments and is killed halfway. The next recovery must not miss them.
   */
  @Test
  void recoveryMayDeleteFlushedSegmentsDuringReplay() throws Exception {
    List<byte[]> written;
    try (Journal journal = open()) {
      written = append(journal, 100_000, 100_000, 100_000, 100_000);
    }
    found.clear();
    JournalRecovery.Flush failsAtTheThird =
        () -> {
          if (found.size() == 3) {
            throw new RocksDBException("killed");
          }
        };
    assertThrows(
        RocksDBException.class,
        () -> JournalRecovery.run(directory, STORE, 4, found::add, failsAtTheThird, true));
    assertEquals(2, DirectoryImage.sizes(directory).size());
    for (int head = 0; head < 2; head++) {
      long at = (long) head * Segment.BLOCK_BYTES + 20;
      JournalImage.flip(files().get(1), at, 1);
      recover().segments().forEach(JournalTest::close);
      assertFound(written.subList(2, 4));
      JournalImage.flip(files().get(1), at, 1);
    }

    JournalRecovery.run(directory, STORE, 4, found::add, () -> {}, true)
        .segments()
        .forEach(JournalTest::close);
    recover().segments().forEach(JournalTest::close);
    assertFound(written.subList(3, 4));
  }

  /** The damage must be reported every time, even though only later segments are needed. */
  @Test
  void aDamagedEndOfAnOlderSegmentIsRefusedAtEveryStart() throws Exception {
    try (Journal journal = open()) {
      append(journal, 100_000, 100_000, 100_000);
    }
    JournalImage.flip(files().get(1), Segment.RECORDS_AT + 50_000, 1);
    for (int i = 0; i < 3; i++) {
      assertThrows(
          CorruptRow.class,
          () -> JournalRecovery.run(directory, STORE, 3, found::add, () -> {}, true));
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  @Test
  void theJournalOfAnotherStoreIsRefused() throws Exception {
    try (Journal journal = open()) {
      append(journal, 10);
    }
    assertThrows(
        CorruptRow.class,
        () -> JournalRecovery.run(directory, new Id128(9, 9), 0, found::add, () -> {}, false));
  }

  /** A client controls the payload bytes in a segment's file, and the file is later reused. */
  @Test
  void payloadIsNeverMistakenForRecords() throws Exception {
    List<byte[]> written;
    try (Journal journal = open()) {
      long secret;
      try (Segment first = Segment.open(onlyFile())) {
        secret = first.header().secret();
      }
      journal.append(Slice.of(forgedRecords(3, secret, 4)));
      written = append(journal, 100_000);
      journal.retireBelow(journal.current());
      written.addAll(append(journal, 30_000));
      assertEquals(3, journal.current());
    }
    recover().segments().forEach(JournalTest::close);
    assertFound(written);
  }

  /**
   * Returns content that forges a valid empty record of this segment at every block but the first
   * few.
   */
  private static byte[] forgedRecords(long number, long secret, long sequence) {
    byte[] content = new byte[100_000];
    int head = Segment.RECORD_HEADER_BYTES;
    long next = sequence;
    for (int at = 8 * Segment.BLOCK_BYTES - head; at + head < content.length; ) {
      ByteBuffer fake = ByteBuffer.wrap(content, at, head).slice();
      fake.putLong(number).putLong(secret).putLong(next).putInt(0);
      CRC32C crc = new CRC32C();
      crc.update(content, at, head - 4);
      fake.putInt((int) crc.getValue());
      next++;
      at += Segment.BLOCK_BYTES;
    }
    return content;
  }

  /** The power fails while the header of a reused segment is written. */
  @Test
  void aTornHeaderFallsBackToThePreviousOne() throws Exception {
    List<byte[]> written = new ArrayList<>();
    try (Journal journal = open()) {
      append(journal, 100_000);
      written.addAll(append(journal, 100_000));
      written.addAll(append(journal, 100_000));
    }
    JournalRecovery recovery = recover();
    Segment oldest = recovery.segments().get(0);
    oldest.begin(
        new Segment.Header(STORE, recovery.lastNumber() + 1, 77, recovery.nextSequence(), 2));
    recovery.segments().forEach(JournalTest::close);
    JournalImage.flip(oldest.path(), oldest.headerPosition() + 20, 1);
    recover().segments().forEach(JournalTest::close);
    assertEquals(3, found.size());
    assertArrayEquals(written.get(1), found.get(2));
  }

  private Path onlyFile() throws IOException {
    return files().get(0);
  }

  private static void close(Segment segment) {
    try {
      segment.close();
    } catch (IOException broken) {
      throw new AssertionError(broken);
    }
  }
}
