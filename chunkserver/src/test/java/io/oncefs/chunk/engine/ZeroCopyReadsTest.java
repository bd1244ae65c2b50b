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

/** Reads by somebody who can send bytes from a file. */
class ZeroCopyReadsTest {
  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final ChunkStore store =
      new MemoryDisk(new ClusterId(new Id128(1, 1)), new StoreId(new Id128(2, 2))).open();
  private final ChunkScript script = new ChunkScript(3);
  private final FileRun lent = new NoFile();

  /** Of which offset the store lends bytes. */
  private long lendsAt = -1;

  private final ReadExecutor readers =
      new ReadExecutor(host, lending(), new ReplicaViews(), Nobody.outside(), EngineMeter.NONE, 1);

  /** The answer, and the bytes if they lie in a file. */
  private record Heard(ChunkReply reply, FileRun bytes) {}

  private record NoFile() implements FileRun {
    @Override
    public FileChannel file() {
      throw new AssertionError("nobody reads here");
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
      fail("it is the hearer's");
    }
  }

  @BeforeEach
  void aSealedReplica() throws StoreException {
    WriteUnit unit = new WriteUnit();
    for (Change each : List.of(script.create(), script.append(100))) {
      unit.add(each);
    }
    store.commit(unit);
    WriteUnit seal = new WriteUnit();
    seal.add(script.sealAt(2));
    store.commit(seal);
  }

  private Heard read(ChunkId chunk, long offset) {
    List<Heard> heard = new ArrayList<>();
    ReadAnswer answer =
        new ReadAnswer() {
          @Override
          public void accept(ChunkReply reply) {
            heard.add(new Heard(reply, null));
          }

          @Override
          public void accept(ReadBytes reply, FileRun bytes) {
            heard.add(new Heard(reply, bytes));
          }
        };
    readers.readZeroCopy(new Read(chunk, offset, 50, 0, 0), answer);
    while (heard.isEmpty()) {
      assertTrue(scheduler.step(), "no answer comes");
    }
    while (scheduler.step()) {
      assertEquals(1, heard.size());
    }
    return heard.get(0);
  }

  @Test
  void bytesInAFileAreLent() {
    lendsAt = 7;
    Heard heard = read(script.chunk(), 7);
    assertSame(lent, heard.bytes());
    assertEquals(new ReadBytes(Slice.EMPTY, 77, 100, true), heard.reply());
  }

  @Test
  void othersAreRead() {
    Heard heard = read(script.chunk(), 7);
    assertNull(heard.bytes());
    Slice bytes = Slice.of(script.bytes(), 7, 50);
    assertEquals(new ReadBytes(bytes, bytes.crc32c(), 100, true), heard.reply());
  }

  @Test
  void nothingIsLentBehindTheEnd() {
    lendsAt = 100;
    Heard heard = read(script.chunk(), 100);
    assertNull(heard.bytes());
    assertEquals(new ReadBytes(Slice.EMPTY, 0, 100, true), heard.reply());
  }

  @Test
  void whoHasNoReplicaSaysSo() {
    lendsAt = 7;
    Heard heard = read(new ChunkId(9), 7);
    assertNull(heard.bytes());
    assertEquals(Refused.Code.NOT_HERE, assertInstanceOf(Refused.class, heard.reply()).code());
  }

  private ChunkStore lending() {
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
