package io.oncefs.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoreFull;
import io.oncefs.chunk.store.StoreRig;
import io.oncefs.chunk.store.StoreSettings;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileRun;
import io.oncefs.storage.rocksdb.extent.BulkPayload;
import io.oncefs.storage.rocksdb.extent.StoreToCrash;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small units to many chunks, whose payload moves to the chunks' files while others use it. */
@Tag("long")
class PayloadFlusherTest {
  private static final int MIB = 1 << 20;
  private static final int CHUNKS = 6;

  @TempDir Path temporary;
  private final List<ChunkScript> scripts = new ArrayList<>();
  private final Random random = new Random(11);
  private StoreToCrash rig;

  @BeforeEach
  void open() throws Exception {
    rig = new StoreToCrash(temporary);
    for (int i = 1; i <= CHUNKS; i++) {
      scripts.add(new ChunkScript(i));
      rig.commit(scripts.get(i - 1).create());
    }
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /** One more batch for each chunk. */
  private void append(int bytesMax) throws StoreException {
    List<Change> changes = new ArrayList<>();
    for (ChunkScript each : scripts) {
      changes.add(each.append(random.nextInt(bytesMax), 1 + random.nextInt(bytesMax)));
    }
    rig.commit(changes.toArray(Change[]::new));
  }

  /** Until so much more lies in the chunks' files. */
  private void appendUntilGathered(long bytes) throws Exception {
    long wanted = rig.bulkBytes() + bytes;
    for (int i = 0; rig.bulkBytes() < wanted; i++) {
      assertTrue(i < 20_000, "nothing is gathered");
      append(3_000);
    }
  }

  private void assertReadAnywhere() throws StoreException {
    for (ChunkScript each : scripts) {
      rig.assertReadsAnywhere(each);
    }
  }

  @Test
  void manySmallUnitsLieInTheChunksFilesInTheEnd() throws Exception {
    appendUntilGathered(6 * MIB);
    assertReadAnywhere();
    rig.crash();
    assertReadAnywhere();
    appendUntilGathered(MIB);
    assertReadAnywhere();
  }

  @Test
  void whatWasGatheredOneAfterTheOtherIsLentAsOne() throws Exception {
    appendUntilGathered(8 * MIB);
    ChunkScript script = scripts.get(0);
    ChunkStore store = rig.store();
    store.read(script.chunk(), 0, MIB, MIB);
    FileRun run = store.lend(script.chunk(), 0, script.position().length(), MIB);
    assertNotNull(run);
    assertEquals(MIB, run.length());
    run.close();
  }

  @Test
  void largeUnitsCutsAndDropsInBetween() throws Exception {
    for (int i = 0; i < 12; i++) {
      appendUntilGathered(MIB / 2);
      int which = random.nextInt(CHUNKS);
      ChunkScript script = scripts.get(which);
      switch (i % 4) {
        case 0 -> rig.commit(script.append(MIB, 7));
        case 1 -> {
          cut(script);
          replace(which, script);
        }
        case 2 -> replace(which, script);
        default -> rig.crash();
      }
      assertReadAnywhere();
    }
  }

  /** What is not committed goes, also for who knew of it. */
  private void cut(ChunkScript script) throws StoreException {
    long before = script.position().length();
    rig.commit(script.sealAt((int) script.position().lsn() - 1));
    rig.assertReadsAnywhere(script);
    long after = script.position().length();
    assertEquals(0, rig.store().read(script.chunk(), after, before, MIB).length());
  }

  private void replace(int which, ChunkScript old) throws StoreException {
    ChunkScript next = new ChunkScript(old.chunk().value());
    scripts.set(which, next);
    rig.commit(new Change.Drop(old.chunk()));
    rig.commit(next.create(), next.append(20_000));
  }

  /** As soon as files grow: often before anything names what is new in them. */
  @Test
  void theProcessEndsWhileItGathers() throws Exception {
    for (int i = 0; i < 6; i++) {
      appendUntilGathered(1);
      rig.crash();
      assertReadAnywhere();
    }
  }

  /**
   * At any time: what only the journal has is found there, and what it has no more is elsewhere.
   */
  @Test
  void theProcessEndsAgainAndAgain() throws Exception {
    for (int i = 0; i < 9; i++) {
      // Fills segments of the journal while an older one is seen to, and lets go of that.
      for (int units = random.nextInt(50); units > 0; units--) {
        append(100_000);
      }
      for (int units = random.nextInt(500); units > 0; units--) {
        append(2_000);
      }
      rig.crash();
      for (ChunkScript each : scripts) {
        each.assertHeldBy(rig.store());
      }
    }
  }

  /** A full store refuses units, keeps all it took, and is not full of bytes that moved. */
  @Test
  void aStoreThatFillsUp() throws Exception {
    rig.close();
    long capacity = 128 * MIB;
    rig =
        new StoreToCrash(
            temporary.resolve("small"),
            new StoreSettings(StoreRig.SETTINGS.memoryBytes(), 4 * MIB, capacity));
    scripts.replaceAll(old -> new ChunkScript(old.chunk().value()));
    for (ChunkScript each : scripts) {
      rig.commit(each.create());
    }
    assertThrows(StoreFull.class, () -> appendUntilGathered(capacity));
    for (ChunkScript each : scripts) {
      // Without the refused batch.
      rig.commit(each.sealAt((int) each.position().lsn() - 1));
    }
    long taken = scripts.stream().mapToLong(each -> each.position().length()).sum();
    assertTrue(taken > capacity * 3 / 4, taken + " bytes fill " + capacity);
    assertReadAnywhere();
    rig.crash();
    assertReadAnywhere();
  }

  /** What a reader knows of a chunk. */
  private record Seen(ChunkId chunk, Slice bytes) {}

  @Test
  void readersSeeAllBytesWhileTheyMove() throws Exception {
    append(3_000);
    List<Seen> seen = new ArrayList<>(scripts.stream().map(this::look).toList());
    List<CompletableFuture<Long>> readers = new ArrayList<>();
    long[] end = {System.nanoTime() + 5_000_000_000L};
    for (int i = 0; i < 2; i++) {
      long seed = i;
      readers.add(CompletableFuture.supplyAsync(() -> readUntil(end, seen, new Random(seed))));
    }
    while (System.nanoTime() < end[0]) {
      append(3_000);
      int which = random.nextInt(CHUNKS);
      if (random.nextInt(100) == 0) {
        // Goes to the file at once, with what was kept before it.
        rig.commit(scripts.get(which).append((int) BulkPayload.BYTES_MIN));
      }
      synchronized (seen) {
        seen.set(which, look(scripts.get(which)));
      }
    }
    for (CompletableFuture<Long> each : readers) {
      assertTrue(each.get() > 100);
    }
    assertTrue(rig.bulkBytes() > MIB);
  }

  private Seen look(ChunkScript script) {
    return new Seen(script.chunk(), Slice.of(script.bytes()));
  }

  private long readUntil(long[] end, List<Seen> all, Random random) {
    long reads = 0;
    for (; System.nanoTime() < end[0]; reads++) {
      Seen one;
      synchronized (all) {
        one = all.get(random.nextInt(CHUNKS));
      }
      int from = random.nextInt(one.bytes.length());
      try {
        Slice read = rig.store().read(one.chunk, from, one.bytes.length(), 100_000);
        assertTrue(read.length() > 0);
        assertArrayEquals(
            Arrays.copyOfRange(one.bytes.array(), from, from + read.length()), read.toBytes());
      } catch (StoreException missing) {
        throw new AssertionError(missing);
      }
    }
    return reads;
  }
}
