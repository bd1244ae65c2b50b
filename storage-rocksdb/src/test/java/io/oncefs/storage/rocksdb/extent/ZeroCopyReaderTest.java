package io.oncefs.storage.rocksdb.extent;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoreRig;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileRun;
import io.oncefs.storage.rocksdb.RocksStoreProvider;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests lending runs of a chunk file for zero-copy reads. */
class ZeroCopyReaderTest {
  private static final int MIB = 1 << 20;

  @TempDir Path temporary;
  private final RocksStoreProvider provider = new RocksStoreProvider();
  private final ChunkScript script = new ChunkScript(1);
  private ChunkStore store;

  @BeforeEach
  void formatAndOpen() throws Exception {
    provider.format(directory(), StoreRig.CLUSTER, StoreRig.STORE);
    store = provider.open(directory(), StoreRig.SETTINGS);
    commit(script.create());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Path directory() {
    return temporary.resolve("store");
  }

  private void commit(Change... changes) throws StoreException {
    store.commit(StoreRig.unit(changes));
  }

  /** Reads one byte, because the store lends from a chunk file only after a first read. */
  private void readOnce(int from) throws StoreException {
    assertTrue(store.read(script.chunk(), from, from + 1, 1).length() == 1);
  }

  private FileRun lend(int from, int limit, int max) {
    return store.lend(script.chunk(), from, limit, max);
  }

  private void assertLends(int from, int length, FileRun run) throws IOException {
    assertNotNull(run);
    assertEquals(length, run.length());
    ByteBuffer bytes = ByteBuffer.allocate(length);
    assertTrue(ChunkFiles.fill(run.file(), run.position(), bytes));
    assertArrayEquals(Arrays.copyOfRange(script.bytes(), from, from + length), bytes.array());
    assertEquals(Slice.of(bytes.array()).crc32c(), run.crc32c());
  }

  @Test
  void lendsAnyRangeAsFarAsItIsContiguous() throws Exception {
    commit(script.append(MIB, 77, 300_000), script.append(5));
    int unit = script.bytes().length;
    commit(script.append(MIB));
    readOnce(0);
    Random random = new Random(8);
    for (int i = 0; i < 300; i++) {
      int from = random.nextInt(unit);
      int limit = from + 1 + random.nextInt(unit - from);
      int max = 1 + random.nextInt(600_000);
      try (FileRun run = lend(from, limit, max)) {
        assertLends(from, Math.min(max, limit - from), run);
      }
    }
    // The next unit starts at a block boundary, so the run ends before it.
    try (FileRun run = lend(unit - 9, unit + 9, 99)) {
      assertLends(unit - 9, 9, run);
    }
  }

  @Test
  void unitsOfWholeBlocksAreOneRun() throws Exception {
    commit(script.append(MIB));
    commit(script.append(MIB));
    readOnce(0);
    try (FileRun run = lend(MIB - 70_000, 2 * MIB, MIB)) {
      assertLends(MIB - 70_000, MIB, run);
    }
  }

  @Test
  void sealedChunksAreLentWithAndWithoutTheirExtentsInMemory() throws Exception {
    commit(script.append(MIB));
    commit(script.append(MIB));
    commit(script.sealAt(3));
    readOnce(0);
    for (int i = 0; i < 4; i++) {
      try (FileRun run = lend(MIB - i, 2 * MIB, MIB)) {
        assertLends(MIB - i, MIB, run);
      }
    }
  }

  @Test
  void doesNotLendBytesOutsideTheChunkFile() throws Exception {
    commit(script.append(70_000));
    readOnce(0);
    assertNull(lend(0, 70_000, 70_000));
    commit(script.append(MIB));
    commit(script.append(50_000));
    readOnce(70_000);
    assertNull(lend(70_000 + MIB, 120_000 + MIB, MIB));
    assertNull(lend(70_000, 70_000, MIB));
    try (FileRun run = lend(70_000, 70_000 + MIB, MIB)) {
      assertLends(70_000, MIB, run);
    }
  }

  @Test
  void theReceiverCanDetectDamagedBytes() throws Exception {
    commit(script.append(MIB));
    readOnce(0);
    Path file = directory().resolve(ChunkFiles.DIRECTORY).resolve("0000000000000001.bytes");
    try (RandomAccessFile damage = new RandomAccessFile(file.toFile(), "rw")) {
      damage.seek(500_000);
      int original = damage.read();
      damage.seek(500_000);
      damage.write(original ^ 1);
    }
    try (FileRun run = lend(0, MIB, MIB)) {
      ByteBuffer bytes = ByteBuffer.allocate(MIB);
      assertTrue(ChunkFiles.fill(run.file(), run.position(), bytes));
      assertNotEquals(Slice.of(bytes.array()).crc32c(), run.crc32c());
      assertEquals(Slice.of(script.bytes()).crc32c(), run.crc32c());
    }
    assertNull(lend(499_999, MIB, 1), "the byte is in a damaged piece");
    assertThrows(StoreDamaged.class, () -> store.read(script.chunk(), 0, MIB, MIB));
    try (FileRun run = lend(0, MIB, 400_000)) {
      assertLends(0, 400_000, run);
    }
  }

  @Test
  void aRunStaysReadableUntilItIsClosed() throws Exception {
    commit(script.append(MIB));
    readOnce(0);
    FileRun first = lend(0, MIB, MIB);
    FileRun second = lend(5, MIB, 9);
    commit(new Change.Drop(script.chunk()));
    assertNull(lend(0, MIB, MIB));
    store.close();
    assertLends(0, MIB, first);
    first.close();
    assertLends(5, 9, second);
    second.close();
    assertFalse(second.file().isOpen());
  }
}
