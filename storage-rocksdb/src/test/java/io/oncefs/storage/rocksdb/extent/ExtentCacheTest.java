package io.oncefs.storage.rocksdb.extent;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoreRig;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.RocksStoreProvider;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.database.ReplicaRows;
import io.oncefs.storage.rocksdb.database.ReplicaStates;
import io.oncefs.storage.rocksdb.format.Scratch;
import io.oncefs.storage.rocksdb.space.OpenedDatabase;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the cache of extents, which serves small reads of sealed chunks that were written in large
 * units.
 */
class ExtentCacheTest {
  private static final int MIB = 1 << 20;

  @TempDir Path temporary;
  private final RocksStoreProvider provider = new RocksStoreProvider();
  private Path directory;
  private ChunkStore store;

  @BeforeEach
  void formatAndOpen() throws Exception {
    directory = temporary.resolve("store");
    provider.format(directory, StoreRig.CLUSTER, StoreRig.STORE);
    store = provider.open(directory, StoreRig.SETTINGS);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void commit(Change... changes) throws StoreException {
    store.commit(StoreRig.unit(changes));
  }

  /** Writes batches of these sizes, two per unit, and seals the chunk after the last. */
  private ChunkScript sealed(int... sizes) throws StoreException {
    ChunkScript script = new ChunkScript(1);
    commit(script.create());
    for (int i = 0; i < sizes.length; i += 2) {
      commit(script.append(sizes[i]), script.append(sizes[i + 1]));
    }
    commit(script.sealAt(1 + sizes.length));
    return script;
  }

  private void assertReadsAnywhere(ChunkScript script) throws StoreException {
    byte[] all = script.bytes();
    Random random = new Random(5);
    for (int i = 0; i < 300; i++) {
      int from = random.nextInt(all.length);
      int limit = from + 1 + random.nextInt(Math.min(40_000, all.length - from));
      byte[] read = store.read(script.chunk(), from, limit, 40_000).toBytes();
      assertTrue(read.length > 0);
      assertArrayEquals(Arrays.copyOfRange(all, from, from + read.length), read);
    }
  }

  @Test
  void smallReadsFindTheBytesOfLargeUnits() throws Exception {
    ChunkScript script = sealed(300_000, 17, 70, 900_001, 16_384, 300_000, 1, 2, MIB, 32_768);
    assertReadsAnywhere(script);
    script.assertHeldBy(store);
  }

  @Test
  void aRecreatedChunkReturnsItsNewBytes() throws Exception {
    ChunkScript first = sealed(300_000, 300_000);
    assertReadsAnywhere(first);
    commit(new Change.Drop(first.chunk()));
    assertEquals(0, store.read(first.chunk(), 5, 10, 5).length());
    ChunkScript second = sealed(100_000, 400_000, MIB, 5);
    assertReadsAnywhere(second);
  }

  @Test
  void aReadConcurrentWithADropLeavesNoStaleExtents() throws Exception {
    sealed(300_000, 300_000);
    AtomicBoolean stop = new AtomicBoolean();
    CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> readUntil(stop));
    for (int i = 1; i <= 60; i++) {
      ChunkScript next = new ChunkScript(1);
      commit(new Change.Drop(next.chunk()));
      commit(next.create());
      commit(next.append(i * 9_000), next.append(600_000 - i * 9_000));
      commit(next.sealAt(3));
      assertReadsAnywhere(next);
    }
    stop.set(true);
    reader.get();
  }

  private void readUntil(AtomicBoolean stop) {
    Random random = new Random(7);
    while (!stop.get()) {
      int from = random.nextInt(590_000);
      try {
        store.read(new ChunkId(1), from, from + 5_000, 5_000);
      } catch (StoreException damaged) {
        throw new CompletionException(damaged);
      }
    }
  }

  @Test
  void detectsDamageWithCachedExtents() throws Exception {
    ChunkScript script = sealed(300_000, 300_000);
    assertReadsAnywhere(script);
    Path file;
    try (Stream<Path> files = Files.list(directory.resolve(ChunkFiles.DIRECTORY))) {
      file = files.findFirst().orElseThrow();
    }
    try (RandomAccessFile raw = new RandomAccessFile(file.toFile(), "rw")) {
      raw.seek(40_000);
      int octet = raw.read();
      raw.seek(40_000);
      raw.write(octet ^ 4);
    }
    StoreDamaged damaged =
        assertThrows(StoreDamaged.class, () -> store.read(script.chunk(), 39_000, 43_000, 4_000));
    assertEquals(39_000, damaged.offset());
    assertEquals(4_000, store.read(script.chunk(), 59_000, 63_000, 4_000).length());
  }

  /** Tests when extents are cached, separately from reading payload. */
  @Nested
  class Caching {
    private OpenedDatabase opened;
    private ExtentCache cache;
    private Runnable afterLookup = () -> {};

    @BeforeEach
    void open() throws Exception {
      sealed(300_000, 300_000);
      ChunkScript open = new ChunkScript(2);
      commit(open.create(), open.append(400_000));
      store.close();
      opened = OpenedDatabase.open(directory, StoreRig.SETTINGS);
      Database database = opened.database();
      ReplicaRows replicas = new ReplicaRows(database);
      ExtentRows rows = new ExtentRows(database);
      cache =
          new ExtentCache(
              new ReplicaStates(database, replicas, opened.floor()),
              chunk -> {
                ChunkExtents all = rows.all(chunk);
                afterLookup.run();
                return all;
              },
              MIB);
    }

    @AfterEach
    void close() {
      opened.close();
    }

    @Test
    void aSealedChunkIsLookedUpOnce() throws Exception {
      ChunkExtents extents = load(new ChunkId(1));
      assertNotNull(extents);
      assertEquals(2, extents.count());
      assertSame(extents, cache.of(new ChunkId(1)));
      cache.changed(new ChunkId(1));
      assertNotSame(extents, load(new ChunkId(1)));
    }

    /** Looks the chunk up at most twice, because only a repeated lookup fills the cache. */
    private ChunkExtents load(ChunkId chunk) throws Exception {
      ChunkExtents first = cache.of(chunk);
      return first != null ? first : cache.of(chunk);
    }

    @Test
    void theFirstLookupDoesNotLoadAllExtents() throws Exception {
      afterLookup = () -> fail("all rows are read");
      assertNull(cache.of(new ChunkId(1)));
    }

    @Test
    void extentsInvalidatedDuringALoadAreNotCached() throws Exception {
      afterLookup = () -> cache.changed(new ChunkId(1));
      ChunkExtents before = load(new ChunkId(1));
      assertNotNull(before);
      afterLookup = () -> {};
      assertNotSame(before, load(new ChunkId(1)));
    }

    @Test
    void openAndUnknownChunksAreNotCached() throws Exception {
      assertNull(load(new ChunkId(2)));
      assertNull(load(new ChunkId(3)));
    }
  }

  /** Tests the list of extents. */
  @Nested
  class ExtentList {
    private final ChunkExtents extents = new ChunkExtents();

    private Extent extent(int length) {
      return Extent.of(new ChunkId(1), 0, Slice.of(new byte[length]), 0, new Scratch());
    }

    @Test
    void floorFindsTheLastExtentAtOrBeforeAnOffset() {
      assertEquals(-1, extents.floor(7));
      for (int i = 0; i < 40; i++) {
        assertTrue(extents.add(10 + 5L * i, extent(5)));
      }
      assertEquals(-1, extents.floor(9));
      assertEquals(0, extents.floor(10));
      assertEquals(0, extents.floor(14));
      assertEquals(1, extents.floor(15));
      assertEquals(39, extents.floor(Long.MAX_VALUE));
    }

    @Test
    void exceedingTheLimitEmptiesTheList() {
      for (int i = 0; i < ChunkExtents.COUNT_MAX; i++) {
        assertTrue(extents.add(i, extent(1)));
      }
      assertTrue(extents.isComplete());
      assertTrue(extents.weight() > ChunkExtents.COUNT_MAX);
      assertFalse(extents.add(ChunkExtents.COUNT_MAX, extent(1)));
      assertFalse(extents.isComplete());
      assertEquals(0, extents.count());
      assertEquals(-1, extents.floor(5));
    }
  }
}
