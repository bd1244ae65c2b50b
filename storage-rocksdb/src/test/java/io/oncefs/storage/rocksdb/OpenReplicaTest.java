package io.oncefs.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.oncefs.chunk.engine.DigestVerifier;
import io.oncefs.chunk.engine.DigestVerifier.Outcome;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoreRig;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies a replica while another thread appends to it and truncates it. */
class OpenReplicaTest {
  private static final int CHUNKS = 20;
  private static final int BATCHES = 40;

  @TempDir Path temporary;

  @Test
  void concurrentAppendsAndTruncationAreNotReportedAsDamage() throws Exception {
    RocksStoreProvider provider = new RocksStoreProvider();
    Path directory = temporary.resolve("store");
    provider.format(directory, StoreRig.CLUSTER, StoreRig.STORE);
    int intact = 0;
    try (ChunkStore store = provider.open(directory, StoreRig.SETTINGS)) {
      for (int i = 1; i <= CHUNKS; i++) {
        ChunkScript script = new ChunkScript(i);
        store.commit(StoreRig.unit(script.create(), script.append(50_000)));
        CompletableFuture<Void> writer =
            CompletableFuture.runAsync(() -> appendAndTruncate(store, script));
        while (!writer.isDone()) {
          Outcome outcome = verify(store, script);
          assertNotEquals(Outcome.DIFFERENT, outcome);
          intact += outcome == Outcome.INTACT ? 1 : 0;
        }
        writer.join();
        assertEquals(Outcome.INTACT, verify(store, script));
      }
    }
    assertNotEquals(0, intact, "no verification finished during the appends");
  }

  private static Outcome verify(ChunkStore store, ChunkScript script) throws StoreException {
    DigestVerifier verifier = new DigestVerifier(store, store.replica(script.chunk()));
    Outcome outcome = Outcome.IN_PROGRESS;
    while (outcome == Outcome.IN_PROGRESS) {
      outcome = verifier.step(100_000);
    }
    return outcome;
  }

  /** Appends batches, some large enough to go to the chunk file, and then seals halfway. */
  private static void appendAndTruncate(ChunkStore store, ChunkScript script) {
    try {
      for (int i = 1; i < BATCHES; i++) {
        store.commit(StoreRig.unit(script.append(i % 13 == 0 ? 2_200_000 : i * 997)));
      }
      store.commit(StoreRig.unit(script.sealAt(BATCHES / 2)));
    } catch (StoreException failed) {
      throw new AssertionError(failed);
    }
  }
}
