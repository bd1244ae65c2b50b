package io.oncefs.storage.rocksdb.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.runtime.real.Mutations;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery from a damaged segment replays only records that were written, in their order. */
class JournalMutationTest {
  private static final Id128 STORE = new Id128(3, 4);
  private static final long SEGMENT_BYTES = 32 << 10;

  @TempDir Path directory;

  private JournalRecovery recover(List<Slice> found) throws Exception {
    return JournalRecovery.run(
        directory, STORE, 0, record -> found.add(Slice.of(record)), () -> {}, false);
  }

  @Test
  void replaysOnlyAPrefixOfTheWrittenRecords() throws Exception {
    List<Slice> written = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(1);
    try (Journal journal =
        Journal.after(recover(written), directory, STORE, SEGMENT_BYTES, random::nextLong)) {
      for (int size : new int[] {1, 40, 0, 200}) {
        byte[] content = new byte[size];
        random.nextBytes(content);
        written.add(Slice.of(content));
        journal.append(Slice.of(content));
      }
    }
    Path segment = segmentWithRecords();

    Mutations.run(
        "journal records",
        500,
        List.of(Files.readAllBytes(segment)),
        input -> {
          Files.write(segment, input);
          List<Slice> found = new ArrayList<>();
          try {
            for (Segment each : recover(found).segments()) {
              each.close();
            }
          } catch (CorruptRow typed) {
            return false;
          }
          assertEquals(written.subList(0, found.size()), found);
          return true;
        });
  }

  private Path segmentWithRecords() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path each : files.toList()) {
        try (Segment segment = Segment.open(each)) {
          if (segment.header().number() > 0 && segment.recordAt(Segment.RECORDS_AT) != null) {
            return each;
          }
        }
      }
    }
    throw new AssertionError("no segment has a record");
  }
}
