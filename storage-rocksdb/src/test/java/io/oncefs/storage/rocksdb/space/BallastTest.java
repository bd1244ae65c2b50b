package io.oncefs.storage.rocksdb.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreRig;
import io.oncefs.chunk.store.StoreSettings;
import io.oncefs.storage.rocksdb.RocksStoreProvider;
import io.oncefs.storage.rocksdb.disk.RecoveryHints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests the ballast, including under a disk quota that the reported free space does not show. */
class BallastTest {
  private static final long SIZE = 6 << 20;
  private static final String QUOTA = "While appending to file: 7.sst: Disk quota exceeded";

  @TempDir Path directory;

  private final List<Long> ballastAtAttempts = new ArrayList<>();

  private static RocksDBException quotaExceeded() {
    return new RocksDBException(QUOTA, new Status(Status.Code.IOError, Status.SubCode.None, QUOTA));
  }

  private Ballast grown() throws IOException {
    Ballast ballast = new Ballast(directory, SIZE);
    ballast.grow();
    ballast.grow();
    assertEquals(SIZE, ballast.bytes());
    return ballast;
  }

  @Test
  void retriesWithoutTheBallastWhenSpaceRunsOut() throws Exception {
    Ballast ballast = grown();
    Ballast.Attempt<String> start =
        () -> {
          ballastAtAttempts.add(ballast.bytes());
          if (ballast.bytes() > 0) {
            throw quotaExceeded();
          }
          return "started";
        };
    assertEquals("started", ballast.retryWithout(start));
    assertEquals(List.of(SIZE, 0L), ballastAtAttempts);
  }

  @Test
  void neitherCompressionNorDeduplicationShrinksIt() throws Exception {
    grown();
    byte[] content = Files.readAllBytes(directory.resolve(Ballast.FILE));
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(content);
    }
    assertTrue(compressed.size() >= SIZE, compressed.size() + " bytes");
    Set<ByteBuffer> blocks = new HashSet<>();
    for (int at = 0; at < SIZE; at += 4_096) {
      assertTrue(blocks.add(ByteBuffer.wrap(content, at, 4_096)), "block at " + at);
    }
  }

  @Test
  void keepsTheBallastAfterOtherFailures() throws Exception {
    Ballast ballast = grown();
    Ballast.Attempt<String> start =
        () -> {
          ballastAtAttempts.add(ballast.bytes());
          throw new IOException("Input/output error");
        };
    assertThrows(IOException.class, () -> ballast.retryWithout(start));
    assertEquals(List.of(SIZE), ballastAtAttempts);
    assertEquals(SIZE, ballast.bytes());
  }

  @Test
  void doesNotAdviseReplacingAStoreThatOnlyLacksSpace() {
    String advice = RecoveryHints.after(quotaExceeded(), "ID", directory);
    assertTrue(advice.contains("quota"), advice);
    assertFalse(advice.contains("mv "), advice);
    assertTrue(
        RecoveryHints.after(new IOException("Stale file handle"), "ID", directory).contains("mv "));
  }

  @Test
  void isNotWrittenIntoTheDirectoryOfAVanishedDisk() throws Exception {
    RocksStoreProvider provider = new RocksStoreProvider();
    Path mountPoint = directory.resolve("disk");
    provider.format(mountPoint, StoreRig.CLUSTER, StoreRig.STORE);
    try (ChunkStore store = provider.open(mountPoint, new StoreSettings(16 << 20, 160 << 20, 0))) {
      store.usage();
      Files.move(mountPoint, directory.resolve("unmounted"));
      Files.createDirectory(mountPoint);

      assertThrows(StoreFailed.class, store::usage);
      assertEquals(List.of(), List.of(mountPoint.toFile().list()));

      Files.delete(mountPoint);
      Files.move(directory.resolve("unmounted"), mountPoint);
    }
  }
}
