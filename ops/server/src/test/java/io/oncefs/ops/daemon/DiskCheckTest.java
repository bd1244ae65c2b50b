package io.oncefs.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.ChunkStore;
import org.junit.jupiter.api.Test;

class DiskCheckTest {
  private static DiskCheck.Space free(long bytes) {
    return () -> new ChunkStore.Usage(100, bytes, 100 - bytes, 1);
  }

  @Test
  void passesForAResponsiveDiskWithFreeSpace() {
    assertTrue(DiskCheck.of(0, free(50)).holds());
    assertTrue(DiskCheck.of(9_000, free(50)).holds(), "it is slow");
    assertFalse(DiskCheck.of(0, free(0)).holds());
  }

  @Test
  void aStoreWhoseDiskHangsIsNotAskedForItsSpace() {
    DiskCheck.Space hanging =
        () -> {
          throw new AssertionError("this would wait for the disk");
        };
    assertFalse(DiskCheck.of(11_000, hanging).holds());
  }
}
