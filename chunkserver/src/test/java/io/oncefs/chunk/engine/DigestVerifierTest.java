package io.oncefs.chunk.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.chunk.engine.DigestVerifier.Outcome;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoreInterceptor;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkRequest.FetchBatches;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestVerifierTest {
  private final MemoryDisk disk =
      new MemoryDisk(new ClusterId(new Id128(1, 1)), new StoreId(new Id128(2, 2)));
  private final ChunkStore store = disk.open();
  private final ChunkScript script = new ChunkScript(3);

  private void commit(Change... changes) throws StoreException {
    WriteUnit unit = new WriteUnit();
    for (Change each : changes) {
      unit.add(each);
    }
    store.commit(unit);
  }

  private Position sealed() throws StoreException {
    commit(script.create());
    for (int i = 0; i < 20; i++) {
      commit(script.append(1_000, 0, 3_000));
    }
    commit(script.sealAt(21));
    return script.position();
  }

  private Outcome verify(Position at, int step) throws StoreException {
    DigestVerifier verifier = new DigestVerifier(store, script.chunk(), at);
    Outcome outcome = Outcome.IN_PROGRESS;
    while (outcome == Outcome.IN_PROGRESS) {
      outcome = verifier.step(step);
    }
    return outcome;
  }

  @Test
  void aSealedReplicaIsIntactAtAnyStepSize() throws StoreException {
    Position at = sealed();
    assertEquals(Outcome.INTACT, verify(at, 1));
    assertEquals(Outcome.INTACT, verify(at, 10_000));
    assertEquals(Outcome.INTACT, verify(at, 1 << 20));
  }

  @Test
  void findsDamageInTheLastByte() throws StoreException {
    Position at = sealed();
    disk.damage(script.chunk(), at.length() - 1);
    assertThrows(StoreDamaged.class, () -> verify(at, 5_000));
  }

  @Test
  void reportsADigestThatDiffersFromTheSeal() throws StoreException {
    Position at = sealed();
    assertEquals(
        Outcome.DIFFERENT, verify(new Position(at.lsn(), at.length(), at.digest().with(1)), 5_000));
  }

  @Test
  void anUnsealedOrDroppedReplicaIsAbsent() throws StoreException {
    commit(script.create(), script.append(10));
    assertEquals(Outcome.ABSENT, verify(script.position(), 5_000));
    commit(new Change.Drop(script.chunk()));
    assertEquals(Outcome.ABSENT, verify(script.position(), 5_000));
  }

  @Test
  void anOpenReplicaIsIntactDespiteConcurrentAppends() throws StoreException {
    commit(script.create(), script.append(1_000), script.append(3_000));
    DigestVerifier verifier = new DigestVerifier(store, store.replica(script.chunk()));
    Outcome outcome = Outcome.IN_PROGRESS;
    for (int i = 0; i < 10 && outcome == Outcome.IN_PROGRESS; i++) {
      outcome = verifier.step(1);
      commit(script.append(10_000));
    }
    assertEquals(Outcome.INTACT, outcome);
    assertEquals(4_000, verifier.readBytes());
  }

  /**
   * The truncation may happen before a step, or between reading a batch's records and its bytes.
   */
  @Test
  void aConcurrentTruncationIsNotReportedAsDamage() throws StoreException {
    commit(script.create());
    for (int i = 0; i < 20; i++) {
      commit(script.append(1_000));
    }
    Change seal = script.sealAt(10);
    ChunkStore truncatingStore =
        StoreInterceptor.afterCalls(
            store,
            (call, argument) -> {
              if (call.equals("records")) {
                commit(seal);
              }
            });
    DigestVerifier before = new DigestVerifier(store, store.replica(script.chunk()));
    DigestVerifier between = new DigestVerifier(truncatingStore, store.replica(script.chunk()));
    assertEquals(Outcome.IN_PROGRESS, before.step(5_000));
    assertEquals(Outcome.ABSENT, between.step(1 << 20));
    assertEquals(Outcome.ABSENT, before.step(5_000));
  }

  @Test
  void copyFramesHoldTheStoredBatches() throws StoreException {
    Position at = sealed();
    List<Position> ends = new ArrayList<>();
    Position next = Position.ZERO;
    while (next.lsn() < at.lsn()) {
      Batches frame =
          CopyFrameReader.next(store, new FetchBatches(script.chunk(), at, next.lsn(), 10_000));
      assertEquals(next, frame.before());
      if (frame.first() != null) {
        next = frame.first().after(Position.ZERO);
      }
      for (var each : frame.batches()) {
        next = each.after(next);
      }
      ends.add(next);
    }
    assertEquals(at, next);
    assertEquals(7, ends.size(), "three batches make 10,000 bytes");
  }
}
