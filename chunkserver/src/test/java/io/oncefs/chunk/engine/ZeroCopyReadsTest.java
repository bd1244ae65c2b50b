package io.oncefs.chunk.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.FileRun;
import io.oncefs.protocol.rpc.ReadAnswer;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests reads by a caller that can send bytes straight from a file. */
class ZeroCopyReadsTest {
  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final ChunkStore store =
      new MemoryDisk(new ClusterId(new Id128(1, 1)), new StoreId(new Id128(2, 2))).open();
  private final ChunkScript script = new ChunkScript(3);
  private final FileRun lent = new FakeFileRun();

  /** The only offset at which the store lends a file run. */
  private long lendsAt = -1;

  private final ReadExecutor readers =
      new ReadExecutor(
          host,
          lendingStore(),
          new ReplicaViews(),
          FailingEffectSink.create(),
          EngineMeter.NONE,
          1);

  /** A reply, with its file run if the bytes are in a file. */
  private record Result(ChunkReply reply, FileRun bytes) {}

  private record FakeFileRun() implements FileRun {
    @Override
    public FileChannel file() {
      throw new AssertionError("the file must not be read");
    }

    @Override
    public long position() {
      return 0;
    }

    @Override
    public int length() {
      return 9;
    }

    @Override
    public int crc32c() {
      return 77;
    }

    @Override
    public void close() {
      fail("only the receiver may close the run");
    }
  }

  @BeforeEach
  void storeASealedReplica() throws StoreException {
    WriteUnit unit = new WriteUnit();
    for (Change each : List.of(script.create(), script.append(100))) {
      unit.add(each);
    }
    store.commit(unit);
    WriteUnit seal = new WriteUnit();
    seal.add(script.sealAt(2));
    store.commit(seal);
  }

  private Result read(ChunkId chunk, long offset) {
    List<Result> results = new ArrayList<>();
    ReadAnswer answer =
        new ReadAnswer() {
          @Override
          public void accept(ChunkReply reply) {
            results.add(new Result(reply, null));
          }

          @Override
          public void accept(ReadBytes reply, FileRun bytes) {
            results.add(new Result(reply, bytes));
          }
        };
    readers.readZeroCopy(new Read(chunk, offset, 50, 0, 0), answer);
    while (results.isEmpty()) {
      assertTrue(scheduler.step(), "no reply arrived");
    }
    while (scheduler.step()) {
      assertEquals(1, results.size());
    }
    return results.get(0);
  }

  @Test
  void bytesInAFileAreLent() {
    lendsAt = 7;
    Result result = read(script.chunk(), 7);
    assertSame(lent, result.bytes());
    assertEquals(new ReadBytes(Slice.EMPTY, 77, 100, true), result.reply());
  }

  @Test
  void bytesOutsideAFileAreCopied() {
    Result result = read(script.chunk(), 7);
    assertNull(result.bytes());
    Slice bytes = Slice.of(script.bytes(), 7, 50);
    assertEquals(new ReadBytes(bytes, bytes.crc32c(), 100, true), result.reply());
  }

  @Test
  void nothingIsLentPastTheEnd() {
    lendsAt = 100;
    Result result = read(script.chunk(), 100);
    assertNull(result.bytes());
    assertEquals(new ReadBytes(Slice.EMPTY, 0, 100, true), result.reply());
  }

  @Test
  void refusesAReadOfAnUnknownChunk() {
    lendsAt = 7;
    Result result = read(new ChunkId(9), 7);
    assertNull(result.bytes());
    assertEquals(Refused.Code.NOT_HERE, assertInstanceOf(Refused.class, result.reply()).code());
  }

  private ChunkStore lendingStore() {
    return (ChunkStore)
        Proxy.newProxyInstance(
            ZeroCopyReadsTest.class.getClassLoader(),
            new Class<?>[] {ChunkStore.class},
            (self, method, arguments) -> {
              if (method.getName().equals("lend")) {
                return (long) arguments[1] == lendsAt ? lent : null;
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }
}
