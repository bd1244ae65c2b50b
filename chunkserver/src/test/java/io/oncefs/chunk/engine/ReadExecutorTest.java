package io.oncefs.chunk.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.Trouble;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkReply.Inspected;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.ChunkRequest.Inspect;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.ChunkRequest.Verify;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is read beside a drop: the store has let go, the shard has not said so yet. */
class ReadExecutorTest {
  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final ChunkStore store =
      new MemoryDisk(new ClusterId(new Id128(1, 1)), new StoreId(new Id128(2, 2))).open();
  private final ChunkScript script = new ChunkScript(3);
  private final ChunkId chunk = script.chunk();
  private final ReplicaViews views = new ReplicaViews();
  private Runnable behindALook = () -> {};
  private final ReadExecutor readers =
      new ReadExecutor(host, watched(), views, Nobody.outside(), EngineMeter.NONE, 1);

  @BeforeEach
  void aSealedReplica() throws StoreException {
    commit(script.create(), script.append(10), script.append(20, 30));
    commit(script.sealAt(3));
  }

  private void commit(Change... changes) throws StoreException {
    WriteUnit unit = new WriteUnit();
    for (Change each : changes) {
      unit.add(each);
    }
    store.commit(unit);
  }

  private void drop() {
    try {
      commit(new Change.Drop(chunk), new Change.Fence(chunk, 0));
    } catch (StoreException failed) {
      throw new AssertionError(failed);
    }
  }

  private ChunkReply find() {
    return answer(
        to ->
            readers.find(
                new FindRecords(chunk, WriterId.named("nobody"), new WriterEpoch(1), 0, 99, 0, 10),
                to));
  }

  private ChunkReply answer(Consumer<Consumer<ChunkReply>> ask) {
    List<ChunkReply> replies = new ArrayList<>();
    ask.accept(replies::add);
    while (replies.isEmpty()) {
      assertTrue(scheduler.step(), "no answer comes");
    }
    return replies.get(0);
  }

  @Test
  void whatASealedReplicaDoesNotHoldIsAProof() {
    FoundRecords found = assertInstanceOf(FoundRecords.class, find());
    assertEquals(List.of(), found.results());
  }

  @Test
  void othersAreAnsweredWhileALongChunkIsSearched() throws StoreException {
    ChunkScript many = new ChunkScript(7);
    commit(many.create());
    int batches = 2 * RecordLookup.BATCHES_PER_STEP;
    for (int i = 0; i < batches; i++) {
      commit(many.append(1));
    }
    commit(many.sealAt(batches + 1));
    FindRecords nobodys =
        new FindRecords(many.chunk(), WriterId.named("nobody"), new WriterEpoch(1), 0, 99, 0, 10);
    List<ChunkReply> replies = new ArrayList<>();
    readers.find(nobodys, replies::add);
    readers.inspect(new Inspect(chunk), replies::add);
    while (scheduler.step()) {}
    assertInstanceOf(Inspected.class, replies.get(0));
    assertEquals(new FoundRecords(List.of(), true, true, batches + 1), replies.get(1));
  }

  @Test
  void whatIsNotFoundInAReplicaThatIsGoneIsNone() {
    views.cacheSealed(viewNow());
    drop();
    assertEquals(Refused.Code.NOT_HERE, assertInstanceOf(Refused.class, find()).code());
  }

  @Test
  void aReplicaThatWasLookedUpBeforeItsDropIsNotRememberedAfterIt() {
    behindALook =
        () -> {
          behindALook = () -> {};
          drop();
          views.release(viewNow());
        };
    answer(to -> readers.inspect(new Inspect(chunk), to));
    Inspected again =
        assertInstanceOf(Inspected.class, answer(to -> readers.inspect(new Inspect(chunk), to)));
    assertEquals(ReplicaState.FENCED, again.state());
  }

  @Test
  void aReplicaWhoseStateIsDamagedHidesNoOtherInAList() throws StoreException {
    ChunkScript behind = new ChunkScript(7);
    commit(behind.create());
    Trouble badState =
        (call, about) -> {
          if (call.equals("replicas") && chunk.equals(about)) {
            throw new StoreDamaged(chunk, 0, "its state cannot be read", null);
          }
        };
    List<ChunkId> damaged = new ArrayList<>();
    EffectSink outside =
        new DeafOutside() {
          @Override
          public void reportDamage(ChunkId which) {
            damaged.add(which);
          }
        };
    ReadExecutor some =
        new ReadExecutor(host, Trouble.in(store, badState), views, outside, EngineMeter.NONE, 1);
    ChunkReply.Replicas page =
        assertInstanceOf(
            ChunkReply.Replicas.class, answer(to -> some.list(new ListReplicas(chunk, 10), to)));
    assertEquals(
        List.of(behind.chunk()), page.replicas().stream().map(each -> each.chunk()).toList());
    assertTrue(page.complete());
    assertEquals(List.of(chunk), damaged);
  }

  @Test
  void whatCannotBeReadNowIsNeitherGoodNorBad() {
    Trouble noFileOpens =
        (call, about) -> {
          if (call.equals("read")) {
            throw new ReadFailed("too many open files", null);
          }
        };
    ChunkStore hindered = Trouble.in(store, noFileOpens);
    ReadExecutor readersInTrouble =
        new ReadExecutor(host, hindered, views, Nobody.outside(), EngineMeter.NONE, 1);
    ChunkReply verified =
        answer(to -> readersInTrouble.verify(new Verify(chunk, script.position()), to));
    assertEquals(Refused.Code.UNAVAILABLE, assertInstanceOf(Refused.class, verified).code());
    ChunkReply read = answer(to -> readersInTrouble.read(new Read(chunk, 0, 10, 0, 0), to));
    assertEquals(Refused.Code.UNAVAILABLE, assertInstanceOf(Refused.class, read).code());
  }

  private ReplicaView viewNow() {
    try {
      ReplicaView view = ChunkLoader.view(store, chunk);
      assertNotNull(view);
      return view;
    } catch (StoreException failed) {
      throw new AssertionError(failed);
    }
  }

  /** The store, with something happening behind each look at a replica. */
  private ChunkStore watched() {
    return Trouble.behind(
        store,
        (call, about) -> {
          if (call.equals("replica")) {
            behindALook.run();
          }
        });
  }

  @Test
  void thatAReplicaWasReadWholeIsMadeKnown() {
    List<ChunkId> whole = new ArrayList<>();
    EffectSink outside =
        new DeafOutside() {
          @Override
          public void reportIntact(ChunkId which) {
            whole.add(which);
          }
        };
    ReadExecutor heard = new ReadExecutor(host, store, views, outside, EngineMeter.NONE, 1);
    answer(to -> heard.verify(new Verify(chunk, script.position()), to));
    assertEquals(List.of(chunk), whole);
  }
}
