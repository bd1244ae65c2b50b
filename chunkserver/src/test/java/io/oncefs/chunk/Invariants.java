package io.oncefs.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ReplicaLocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the protocol's invariants on the replicas of a test cluster. */
final class Invariants {
  private final TestCluster cluster;
  private final List<TestWriter> writers;
  private final Map<String, StoredReplica> lastSeen = new HashMap<>();

  Invariants(TestCluster cluster, List<TestWriter> writers) {
    this.cluster = cluster;
    this.writers = writers;
  }

  /** Checks the two newest chunks, which is cheap enough to do after every event. */
  void check() {
    List<ChunkInfo> chunks = cluster.master.chunksOf(TestCluster.FILE);
    for (int i = Math.max(0, chunks.size() - 2); i < chunks.size(); i++) {
      try {
        check(chunks.get(i));
      } catch (IOException failed) {
        throw new AssertionError(failed);
      }
    }
  }

  private void check(ChunkInfo chunk) throws IOException {
    ChunkId id = chunk.description().chunk();
    List<ChunkStore> stores = new ArrayList<>();
    for (ReplicaLocation each : chunk.description().replicas()) {
      TestCluster.Server server = cluster.serverOf(each.store());
      if (server.isUp()) {
        stores.add(server.store);
        checkReplica(server, chunk);
      }
    }
    for (int i = 1; i < stores.size(); i++) {
      checkAgreement(id, stores.get(i - 1), stores.get(i));
    }
  }

  private void checkReplica(TestCluster.Server server, ChunkInfo chunk) throws IOException {
    ChunkId id = chunk.description().chunk();
    StoredReplica now = server.store.replica(id);
    StoredReplica before =
        now == null
            ? lastSeen.get(server.index + "/" + id)
            : lastSeen.put(server.index + "/" + id, now);
    if (now == null) {
      assertTrue(before == null, () -> prefix() + id + " vanished: " + before);
    } else {
      assertTrue(now.committed() <= now.prepared().lsn(), () -> prefix() + "c <= p: " + now);
      if (before != null && now.phase() != Phase.SEALED) {
        boolean moved = !now.prepared().equals(before.prepared());
        assertTrue(
            before.phase() == Phase.OPEN || !moved, () -> prefix() + before + " moved to " + now);
        assertTrue(now.prepared().lsn() >= before.prepared().lsn(), () -> prefix() + "p shrank");
        assertTrue(before.phase().compareTo(now.phase()) <= 0, () -> prefix() + "phase went back");
      }
      if (now.phase() == Phase.SEALED) {
        assertEquals(chunk.sealedAt(), now.prepared(), prefix() + id);
      }
    }
    if (chunk.isOpen()) {
      long acknowledged = acknowledgedWithin(chunk);
      long here = now == null ? 0 : now.prepared().length();
      assertTrue(
          acknowledged <= here,
          () -> prefix() + id + " lacks what was acknowledged: " + acknowledged);
    }
  }

  private long acknowledgedWithin(ChunkInfo chunk) {
    long start = chunk.description().start();
    long end = 0;
    for (TestWriter each : writers) {
      if (each.lastSequence() > 0) {
        long offset = each.acknowledged.get(each.lastSequence());
        long length = TestWriter.payload(each.id(), each.lastSequence()).length;
        end = Math.max(end, offset + length - start);
      }
    }
    return end;
  }

  private void checkAgreement(ChunkId chunk, ChunkStore one, ChunkStore other) throws IOException {
    StoredReplica a = one.replica(chunk);
    StoredReplica b = other.replica(chunk);
    if (a != null && b != null) {
      long lsn = Math.min(a.prepared().lsn(), b.prepared().lsn());
      assertEquals(
          one.positionAt(chunk, lsn),
          other.positionAt(chunk, lsn),
          prefix() + chunk + " at " + lsn);
    }
  }

  private String prefix() {
    return "seed " + cluster.seed + ": ";
  }
}
