package io.oncefs.chunk.store;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import java.util.Arrays;
import java.util.Random;

/** Gives the parts of {@link ChunkStoreContract} access to the store under test. */
public interface StoreRig {
  ClusterId CLUSTER = new ClusterId(new Id128(0xC105, 7));
  StoreId STORE = new StoreId(new Id128(0x5702E, 9));

  /** Allows little memory, so that written data does not all stay cached. */
  StoreSettings SETTINGS = new StoreSettings(16 << 20, 0, 0);

  /** Returns the currently open store. */
  ChunkStore store();

  /** Closes the store and opens it again. */
  ChunkStore reopen(StoreSettings settings) throws Exception;

  /** Simulates a crash of the store's process, and opens the state that remains. */
  ChunkStore crash() throws Exception;

  /** Like {@link #crash}, but also tears the latest writes at a random point. */
  ChunkStore crashTorn(Random random) throws Exception;

  default ChunkStore reopen() throws Exception {
    return reopen(SETTINGS);
  }

  /** Runs the check now, after a clean restart, and after a crash. */
  default void nowAndAfterRestarts(Check check) throws Exception {
    check.on(store());
    check.on(reopen());
    check.on(crash());
  }

  /** Commits the changes as one unit. */
  default void commit(Change... changes) throws StoreException {
    store().commit(unit(changes));
  }

  /** Announces all appends of a unit. */
  static void announce(ChunkStore store, WriteUnit unit) {
    for (Change each : unit.changes()) {
      if (each instanceof Change.Append append) {
        store.announce(append);
      }
    }
  }

  static WriteUnit unit(Change... changes) {
    WriteUnit unit = new WriteUnit();
    Arrays.stream(changes).forEach(unit::add);
    return unit;
  }

  /** Creates a chunk and commits one batch of each size, each in its own unit. */
  default ChunkScript stored(long chunk, int... sizes) throws StoreException {
    ChunkScript script = new ChunkScript(chunk);
    commit(script.create());
    for (int size : sizes) {
      commit(script.append(size));
    }
    return script;
  }

  /** An assertion about a store. */
  interface Check {
    void on(ChunkStore store) throws Exception;
  }
}
