package io.oncefs.ops.daemon;

import io.oncefs.chunk.ChunkServer;
import io.oncefs.chunk.store.ChunkStoreProvider;
import io.oncefs.chunk.store.StoreUnusable;
import io.oncefs.common.ClusterId;
import io.oncefs.common.StoreId;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Path;

/** Makes the stores of new chunkservers. */
public final class ChunkStores {
  private static final String KIND = "rocksdb";

  private ChunkStores() {}

  /**
   * Makes an empty store under a random id, in one step if the directory is new.
   *
   * @throws StoreUnusable if there is anything in the directory
   */
  public static StoreId format(Path directory, ClusterId cluster) throws IOException {
    StoreId store = new StoreId(new RealHost(new HaltOnFault()).entropy().nextId());
    ChunkStoreProvider provider = ChunkServer.provider(KIND);
    DurableFiles.make(directory, made -> provider.format(made, cluster, store));
    return store;
  }
}
