package io.oncefs.master.policy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import org.junit.jupiter.api.Test;

class CopyFailuresTest {
  private static final long SECOND = 1_000_000_000L;
  private static final StoreId STORE = new StoreId(new Id128(1, 1));
  private static final StoreId OTHER = new StoreId(new Id128(1, 2));

  private final CopyFailures failures = new CopyFailures();

  private boolean mayTake(StoreId store, int chunk, long second) {
    return failures.mayTake(store, new ChunkId(chunk), second * SECOND);
  }

  private void fail(int chunk, long second) {
    failures.failed(STORE, new ChunkId(chunk), second * SECOND);
  }

  @Test
  void backsOffExponentiallyAfterAFailedCopy() {
    fail(1, 0);
    assertFalse(mayTake(STORE, 1, 9));
    assertTrue(mayTake(STORE, 2, 9), "the fault may be with that chunk");
    assertTrue(mayTake(OTHER, 1, 9));
    assertTrue(mayTake(STORE, 1, 10));
    fail(1, 20);
    assertFalse(mayTake(STORE, 1, 39));
    assertTrue(mayTake(STORE, 1, 40));
  }

  @Test
  void avoidsAServerThatFailsOnSeveralChunksUntilItSucceeds() {
    fail(1, 0);
    fail(2, 0);
    fail(3, 0);
    assertFalse(mayTake(STORE, 4, 9));
    assertTrue(mayTake(STORE, 4, 10), "three at once count as one");
    fail(4, 11);
    assertFalse(mayTake(STORE, 5, 30));
    assertTrue(mayTake(STORE, 5, 31));
    failures.copied(STORE);
    fail(5, 32);
    assertTrue(mayTake(STORE, 6, 32));
  }

  @Test
  void chunksWithoutASourceDoNotCountAgainstTheServer() {
    for (int chunk = 1; chunk <= 3; chunk++) {
      failures.failedWithoutSource(STORE, new ChunkId(chunk), 0);
      assertFalse(mayTake(STORE, chunk, 9));
    }
    assertTrue(mayTake(STORE, 4, 0));
    fail(4, 0);
    assertTrue(mayTake(STORE, 5, 0), "it is the first that counts");
  }
}
