package io.oncefs.chunk.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.oncefs.chunk.ManualLoop;
import io.oncefs.chunk.OneLoopHost;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.Trouble;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.WriterTable;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ScrubberTest {
  private static final StoreId STORE = new StoreId(new Id128(0, 1));
  private static final int CHUNKS = 50;

  private final MemoryDisk disk = new MemoryDisk(new ClusterId(new Id128(0, 2)), STORE);
  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());

  /** The bytes that are read take time, not the replicas: there may be a million of them. */
  @Test
  void smallReplicasAreNotPaidForAsLargeOnes() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= CHUNKS; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    disk.damage(new ChunkId(CHUNKS), 0);
    List<ChunkId> damaged = new ArrayList<>();
    ScrubSettings slow = new ScrubSettings(1 << 20, TimeUnit.SECONDS.toNanos(1));
    new Scrubber(host, store, slow, damaged::add).start(0);
    while (damaged.isEmpty()) {
      assertTrue(scheduler.step(), "it ended without having seen it");
    }
    assertEquals(List.of(new ChunkId(CHUNKS)), damaged);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(scheduler.nowNanos());
    assertTrue(seconds < CHUNKS / 10, "it took " + seconds + " s");
  }

  /** The last chunk of a file, to which nobody may ever append again. */
  @Test
  void damageOfAnOpenReplicaIsFoundInWhatWasAppendedLast() throws Exception {
    ChunkStore store = disk.open();
    ChunkScript script = new ChunkScript(1);
    store.commit(new WriteUnit().add(script.create()).add(script.append(100)));
    disk.damage(script.chunk(), 99);
    List<ChunkId> damaged = new ArrayList<>();
    Scrubber scrub = new Scrubber(host, store, ScrubSettings.DEFAULT, damaged::add);
    scrub.start(0);
    while (damaged.isEmpty()) {
      assertTrue(scheduler.step() && scheduler.nowNanos() < TimeUnit.DAYS.toNanos(1), "not seen");
    }
    assertEquals(List.of(script.chunk()), damaged);
  }

  /** A round over many replicas takes days. */
  @Test
  void onAServerThatRestartsOftenTheLastReplicaHasItsTurn() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= CHUNKS; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    disk.damage(new ChunkId(CHUNKS), 0);
    List<ChunkId> damaged = new ArrayList<>();
    ScrubSettings slow = new ScrubSettings(1 << 20, TimeUnit.HOURS.toNanos(1));
    for (int starts = 0; damaged.isEmpty(); starts++) {
      assertTrue(starts < 20 * CHUNKS, "it never came so far");
      Scrubber scrub = new Scrubber(host, store, slow, damaged::add);
      scrub.start(CHUNKS);
      while (scrub.checked() == 0) {
        assertTrue(scheduler.step(), "it ended without having seen any");
      }
      scrub.close(() -> {});
      while (scheduler.step()) {}
    }
    assertEquals(List.of(new ChunkId(CHUNKS)), damaged);
  }

  /** The block that has them does not say whose states it had. */
  @Test
  void replicasThatCannotEvenBeNamedAreToldOneByOne() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= 5; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    disk.damage(new ChunkId(5), 0);
    List<ChunkId> damaged = new ArrayList<>();
    List<ChunkId> hidden = List.of(new ChunkId(2), new ChunkId(3), new ChunkId(4));
    Trouble badBlock =
        (call, about) -> {
          if (call.equals("replicas") && hidden.contains(about)) {
            throw new StoreDamaged("the states of replicas cannot be read", null);
          }
        };
    new Scrubber(host, Trouble.in(store, badBlock), ScrubSettings.DEFAULT, damaged::add).start(0);
    while (!damaged.contains(new ChunkId(5))) {
      assertTrue(scheduler.step(), "it ended without having seen the last one");
    }
    assertEquals(List.of(new ChunkId(2), new ChunkId(3), new ChunkId(4), new ChunkId(5)), damaged);
  }

  /** Too many files may be open, for a while. */
  @Test
  void whatCannotBeReadNowIsNotDamagedAndIsReadLater() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= 3; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    ChunkId chunk = new ChunkId(2);
    disk.damage(chunk, 0);
    AtomicInteger failures = new AtomicInteger();
    List<ChunkId> damaged = new ArrayList<>();
    Trouble fiveTimes =
        (call, about) -> {
          if (call.equals("read") && chunk.equals(about) && failures.get() < 5) {
            failures.incrementAndGet();
            throw new ReadFailed("too many open files", null);
          }
        };
    new Scrubber(host, Trouble.in(store, fiveTimes), ScrubSettings.DEFAULT, damaged::add).start(0);
    while (failures.get() < 5) {
      assertTrue(scheduler.step(), "it ended without having tried again");
      assertEquals(List.of(), damaged);
    }
    while (damaged.isEmpty()) {
      assertTrue(scheduler.step(), "it ended without having seen it");
    }
    assertEquals(List.of(chunk), damaged);
    assertTrue(scheduler.nowNanos() < ScrubSettings.DEFAULT.gapNanos(), "in the same round");
  }

  @Test
  void oneThatCannotBeReadAtAllKeepsNoOtherFromItsTurn() throws Exception {
    ChunkStore store = disk.open();
    store.commit(sealed(new ChunkId(1)));
    store.commit(sealed(new ChunkId(2)));
    disk.damage(new ChunkId(2), 0);
    List<ChunkId> damaged = new ArrayList<>();
    Trouble always =
        (call, about) -> {
          if (call.equals("read") && about.equals(new ChunkId(1))) {
            throw new ReadFailed("permission denied", null);
          }
        };
    new Scrubber(host, Trouble.in(store, always), ScrubSettings.DEFAULT, damaged::add).start(0);
    while (damaged.isEmpty()) {
      assertTrue(scheduler.step() && scheduler.nowNanos() < TimeUnit.DAYS.toNanos(1), "not seen");
    }
    assertEquals(List.of(new ChunkId(2)), damaged);
  }

  /** Real loops interrupt what runs when they are closed. */
  @Test
  void closingLetsAReadComeToItsEnd() {
    ManualLoop loop = new ManualLoop();
    AtomicInteger closed = new AtomicInteger();
    Scrubber[] scrub = new Scrubber[1];
    ChunkStore store =
        (ChunkStore)
            Proxy.newProxyInstance(
                ScrubberTest.class.getClassLoader(),
                new Class<?>[] {ChunkStore.class},
                (self, method, arguments) -> {
                  scrub[0].close(closed::incrementAndGet);
                  assertFalse(loop.isClosed(), "a read is under way");
                  assertEquals(0, closed.get(), "a read is under way");
                  return List.of();
                });
    ScrubSettings slow = new ScrubSettings(1 << 20, TimeUnit.SECONDS.toNanos(1));
    scrub[0] = new Scrubber(new OneLoopHost(loop), store, slow, chunk -> fail("no damage"));
    scrub[0].start(0);
    loop.runAll();
    assertTrue(loop.isClosed());
    assertEquals(1, closed.get());
  }

  private static WriteUnit sealed(ChunkId chunk) {
    ReplicaLocation here = new ReplicaLocation(STORE, new Generation(1), "here:1");
    FirstBatch first =
        new FirstBatch(
            new ChunkDescription(chunk, new FileId(chunk.value()), 0, 1 << 20, List.of(here), null),
            WriterTable.EMPTY);
    Slice bytes = Slice.of(new byte[100]);
    Batch batch =
        new Batch(
            List.of(
                new IdempotencyRecord(
                    RecordKind.APPEND,
                    WriterId.named("one"),
                    new WriterEpoch(1),
                    0,
                    1,
                    0,
                    0,
                    bytes.length(),
                    bytes.crc32c())),
            bytes);
    Position begun = first.after(Position.ZERO);
    Position end = batch.after(begun);
    return new WriteUnit()
        .add(new Change.Create(first, begun))
        .add(new Change.Append(chunk, begun, batch, end, end.lsn()))
        .add(new Change.Seal(chunk, end));
  }
}
