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
import io.oncefs.chunk.store.StoreInterceptor;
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

  /** The scrub is throttled by bytes and not by replicas, of which there may be a million. */
  @Test
  void throttlesByBytesRead() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= CHUNKS; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    disk.damage(new ChunkId(CHUNKS), 0);
    List<ChunkId> damaged = new ArrayList<>();
    ScrubSettings slow = new ScrubSettings(1 << 20, TimeUnit.SECONDS.toNanos(1));
    new Scrubber(host, store, slow, damaged::add).start(0);
    while (damaged.isEmpty()) {
      assertTrue(scheduler.step(), "the scrub ended without finding the damage");
    }
    assertEquals(List.of(new ChunkId(CHUNKS)), damaged);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(scheduler.nowNanos());
    assertTrue(seconds < CHUNKS / 10, "it took " + seconds + " s");
  }

  /** A file's last chunk may stay open without ever receiving another append. */
  @Test
  void findsDamageInTheLastAppendOfAnOpenReplica() throws Exception {
    ChunkStore store = disk.open();
    ChunkScript script = new ChunkScript(1);
    store.commit(new WriteUnit().add(script.create()).add(script.append(100)));
    disk.damage(script.chunk(), 99);
    List<ChunkId> damaged = new ArrayList<>();
    Scrubber scrubber = new Scrubber(host, store, ScrubSettings.DEFAULT, damaged::add);
    scrubber.start(0);
    while (damaged.isEmpty()) {
      assertTrue(
          scheduler.step() && scheduler.nowNanos() < TimeUnit.DAYS.toNanos(1),
          "the damage was not found");
    }
    assertEquals(List.of(script.chunk()), damaged);
  }

  /** A round over many replicas takes days, so it may never finish between restarts. */
  @Test
  void reachesTheLastReplicaDespiteFrequentRestarts() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= CHUNKS; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    disk.damage(new ChunkId(CHUNKS), 0);
    List<ChunkId> damaged = new ArrayList<>();
    ScrubSettings slow = new ScrubSettings(1 << 20, TimeUnit.HOURS.toNanos(1));
    for (int starts = 0; damaged.isEmpty(); starts++) {
      assertTrue(starts < 20 * CHUNKS, "the scrub never reached the last replica");
      Scrubber scrubber = new Scrubber(host, store, slow, damaged::add);
      scrubber.start(CHUNKS);
      while (scrubber.checked() == 0) {
        assertTrue(scheduler.step(), "the scrub ended without checking a replica");
      }
      scrubber.close(() -> {});
      while (scheduler.step()) {}
    }
    assertEquals(List.of(new ChunkId(CHUNKS)), damaged);
  }

  /** A damaged block does not reveal which replicas' states it held. */
  @Test
  void reportsEachReplicaThatCannotBeListed() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= 5; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    disk.damage(new ChunkId(5), 0);
    List<ChunkId> damaged = new ArrayList<>();
    List<ChunkId> hidden = List.of(new ChunkId(2), new ChunkId(3), new ChunkId(4));
    StoreInterceptor badBlock =
        (call, argument) -> {
          if (call.equals("replicas") && hidden.contains(argument)) {
            throw new StoreDamaged("the states of replicas cannot be read", null);
          }
        };
    new Scrubber(
            host,
            StoreInterceptor.beforeCalls(store, badBlock),
            ScrubSettings.DEFAULT,
            damaged::add)
        .start(0);
    while (!damaged.contains(new ChunkId(5))) {
      assertTrue(scheduler.step(), "the scrub ended before the last replica");
    }
    assertEquals(List.of(new ChunkId(2), new ChunkId(3), new ChunkId(4), new ChunkId(5)), damaged);
  }

  /** For example, the process may temporarily run out of file descriptors. */
  @Test
  void retriesATransientReadFailureWithoutReportingDamage() throws Exception {
    ChunkStore store = disk.open();
    for (int i = 1; i <= 3; i++) {
      store.commit(sealed(new ChunkId(i)));
    }
    ChunkId chunk = new ChunkId(2);
    disk.damage(chunk, 0);
    AtomicInteger failures = new AtomicInteger();
    List<ChunkId> damaged = new ArrayList<>();
    StoreInterceptor failFiveTimes =
        (call, argument) -> {
          if (call.equals("read") && chunk.equals(argument) && failures.get() < 5) {
            failures.incrementAndGet();
            throw new ReadFailed("too many open files", null);
          }
        };
    new Scrubber(
            host,
            StoreInterceptor.beforeCalls(store, failFiveTimes),
            ScrubSettings.DEFAULT,
            damaged::add)
        .start(0);
    while (failures.get() < 5) {
      assertTrue(scheduler.step(), "the scrub ended without retrying");
      assertEquals(List.of(), damaged);
    }
    while (damaged.isEmpty()) {
      assertTrue(scheduler.step(), "the scrub ended without finding the damage");
    }
    assertEquals(List.of(chunk), damaged);
    assertTrue(scheduler.nowNanos() < ScrubSettings.DEFAULT.gapNanos(), "in the same round");
  }

  @Test
  void anUnreadableReplicaDoesNotBlockOthers() throws Exception {
    ChunkStore store = disk.open();
    store.commit(sealed(new ChunkId(1)));
    store.commit(sealed(new ChunkId(2)));
    disk.damage(new ChunkId(2), 0);
    List<ChunkId> damaged = new ArrayList<>();
    StoreInterceptor failAlways =
        (call, argument) -> {
          if (call.equals("read") && argument.equals(new ChunkId(1))) {
            throw new ReadFailed("permission denied", null);
          }
        };
    new Scrubber(
            host,
            StoreInterceptor.beforeCalls(store, failAlways),
            ScrubSettings.DEFAULT,
            damaged::add)
        .start(0);
    while (damaged.isEmpty()) {
      assertTrue(
          scheduler.step() && scheduler.nowNanos() < TimeUnit.DAYS.toNanos(1),
          "the damage was not found");
    }
    assertEquals(List.of(new ChunkId(2)), damaged);
  }

  /** A real event loop interrupts its running task when it is closed. */
  @Test
  void closeWaitsForARunningRead() {
    ManualLoop loop = new ManualLoop();
    AtomicInteger closed = new AtomicInteger();
    Scrubber[] scrubber = new Scrubber[1];
    ChunkStore store =
        (ChunkStore)
            Proxy.newProxyInstance(
                ScrubberTest.class.getClassLoader(),
                new Class<?>[] {ChunkStore.class},
                (self, method, arguments) -> {
                  scrubber[0].close(closed::incrementAndGet);
                  assertFalse(loop.isClosed(), "a read is still running");
                  assertEquals(0, closed.get(), "a read is still running");
                  return List.of();
                });
    ScrubSettings slow = new ScrubSettings(1 << 20, TimeUnit.SECONDS.toNanos(1));
    scrubber[0] = new Scrubber(new OneLoopHost(loop), store, slow, chunk -> fail("no damage"));
    scrubber[0].start(0);
    loop.runAll();
    assertTrue(loop.isClosed());
    assertEquals(1, closed.get());
  }

  private static WriteUnit sealed(ChunkId chunk) {
    ReplicaLocation location = new ReplicaLocation(STORE, new Generation(1), "here:1");
    FirstBatch first =
        new FirstBatch(
            new ChunkDescription(
                chunk, new FileId(chunk.value()), 0, 1 << 20, List.of(location), null),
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
