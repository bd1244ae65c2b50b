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
import io.oncefs.storage.rocksdb.extent.CrashableStore;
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

/** Tests flushing small appends to the chunk files during reads, writes and crashes. */
@Tag("full")
class PayloadFlusherTest {
  private static final int MIB = 1 << 20;
  private static final int CHUNKS = 6;

  @TempDir Path temporary;
  private final List<ChunkScript> scripts = new ArrayList<>();
  private final Random random = new Random(11);
  private CrashableStore fixture;

  @BeforeEach
  void open() throws Exception {
    fixture = new CrashableStore(temporary);
    for (int i = 1; i <= CHUNKS; i++) {
      scripts.add(new ChunkScript(i));
      fixture.commit(scripts.get(i - 1).create());
    }
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Appends one batch to each chunk. */
  private void append(int bytesMax) throws StoreException {
    List<Change> changes = new ArrayList<>();
    for (ChunkScript each : scripts) {
      changes.add(each.append(random.nextInt(bytesMax), 1 + random.nextInt(bytesMax)));
    }
    fixture.commit(changes.toArray(Change[]::new));
  }

  /** Appends until the chunk files have grown by this many bytes. */
  private void appendUntilFlushed(long bytes) throws Exception {
    long wanted = fixture.bulkBytes() + bytes;
    for (int i = 0; fixture.bulkBytes() < wanted; i++) {
      assertTrue(i < 20_000, "nothing was flushed");
      append(3_000);
    }
  }

  private void assertAllReadable() throws StoreException {
    for (ChunkScript each : scripts) {
      fixture.assertReadsAnywhere(each);
    }
  }

  @Test
  void smallUnitsEventuallyReachTheChunkFiles() throws Exception {
    appendUntilFlushed(6 * MIB);
    assertAllReadable();
    fixture.crash();
    assertAllReadable();
    appendUntilFlushed(MIB);
    assertAllReadable();
  }

  @Test
  void consecutiveFlushesAreLentAsOneRun() throws Exception {
    appendUntilFlushed(8 * MIB);
    ChunkScript script = scripts.get(0);
    ChunkStore store = fixture.store();
    store.read(script.chunk(), 0, MIB, MIB);
    FileRun run = store.lend(script.chunk(), 0, script.position().length(), MIB);
    assertNotNull(run);
    assertEquals(MIB, run.length());
    run.close();
  }

  @Test
  void flushesInterleaveWithLargeUnitsTruncationsAndDrops() throws Exception {
    for (int i = 0; i < 12; i++) {
      appendUntilFlushed(MIB / 2);
      int index = random.nextInt(CHUNKS);
      ChunkScript script = scripts.get(index);
      switch (i % 4) {
        case 0 -> fixture.commit(script.append(MIB, 7));
        case 1 -> {
          truncate(script);
          replace(index, script);
        }
        case 2 -> replace(index, script);
        default -> fixture.crash();
      }
      assertAllReadable();
    }
  }

  /**
   * Truncates the uncommitted batch, and checks that a reader with the old length cannot read it.
   */
  private void truncate(ChunkScript script) throws StoreException {
    long before = script.position().length();
    fixture.commit(script.sealAt((int) script.position().lsn() - 1));
    fixture.assertReadsAnywhere(script);
    long after = script.position().length();
    assertEquals(0, fixture.store().read(script.chunk(), after, before, MIB).length());
  }

  private void replace(int index, ChunkScript old) throws StoreException {
    ChunkScript next = new ChunkScript(old.chunk().value());
    scripts.set(index, next);
    fixture.commit(new Change.Drop(old.chunk()));
    fixture.commit(next.create(), next.append(20_000));
  }

  /** Crashes as soon as the files grow, which is often before any row refers to the new bytes. */
  @Test
  void survivesACrashDuringAFlush() throws Exception {
    for (int i = 0; i < 6; i++) {
      appendUntilFlushed(1);
      fixture.crash();
      assertAllReadable();
    }
  }

  /** After a crash at any time, each byte must be in the journal or already flushed. */
  @Test
  void survivesRepeatedCrashes() throws Exception {
    for (int i = 0; i < 9; i++) {
      // Fills journal segments while an older one is flushed and released.
      for (int units = random.nextInt(50); units > 0; units--) {
        append(100_000);
      }
      for (int units = random.nextInt(500); units > 0; units--) {
        append(2_000);
      }
      fixture.crash();
      for (ChunkScript each : scripts) {
        each.assertHeldBy(fixture.store());
      }
    }
  }

  /** Flushed bytes must not count twice toward the capacity. */
  @Test
  void aFullStoreRefusesUnitsAndKeepsAcceptedOnes() throws Exception {
    fixture.close();
    long capacity = 128 * MIB;
    fixture =
        new CrashableStore(
            temporary.resolve("small"),
            new StoreSettings(StoreRig.SETTINGS.memoryBytes(), 4 * MIB, capacity));
    scripts.replaceAll(old -> new ChunkScript(old.chunk().value()));
    for (ChunkScript each : scripts) {
      fixture.commit(each.create());
    }
    assertThrows(StoreFull.class, () -> appendUntilFlushed(capacity));
    for (ChunkScript each : scripts) {
      // Seals before the refused batch.
      fixture.commit(each.sealAt((int) each.position().lsn() - 1));
    }
    long accepted = scripts.stream().mapToLong(each -> each.position().length()).sum();
    assertTrue(accepted > capacity * 3 / 4, accepted + " bytes fill " + capacity);
    assertAllReadable();
    fixture.crash();
    assertAllReadable();
  }

  /** The bytes that a reader expects in a chunk. */
  private record Snapshot(ChunkId chunk, Slice bytes) {}

  @Test
  void readersSeeAllBytesDuringFlushes() throws Exception {
    append(3_000);
    List<Snapshot> snapshots = new ArrayList<>(scripts.stream().map(this::snapshot).toList());
    List<CompletableFuture<Long>> readers = new ArrayList<>();
    long[] end = {System.nanoTime() + 5_000_000_000L};
    for (int i = 0; i < 2; i++) {
      long seed = i;
      readers.add(CompletableFuture.supplyAsync(() -> readUntil(end, snapshots, new Random(seed))));
    }
    while (System.nanoTime() < end[0]) {
      append(3_000);
      int index = random.nextInt(CHUNKS);
      if (random.nextInt(100) == 0) {
        // A large append goes straight to the file, together with the buffered bytes before it.
        fixture.commit(scripts.get(index).append((int) BulkPayload.BYTES_MIN));
      }
      synchronized (snapshots) {
        snapshots.set(index, snapshot(scripts.get(index)));
      }
    }
    for (CompletableFuture<Long> each : readers) {
      assertTrue(each.get() > 100);
    }
    assertTrue(fixture.bulkBytes() > MIB);
  }

  private Snapshot snapshot(ChunkScript script) {
    return new Snapshot(script.chunk(), Slice.of(script.bytes()));
  }

  private long readUntil(long[] end, List<Snapshot> all, Random random) {
    long reads = 0;
    for (; System.nanoTime() < end[0]; reads++) {
      Snapshot one;
      synchronized (all) {
        one = all.get(random.nextInt(CHUNKS));
      }
      int from = random.nextInt(one.bytes.length());
      try {
        Slice read = fixture.store().read(one.chunk, from, one.bytes.length(), 100_000);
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
