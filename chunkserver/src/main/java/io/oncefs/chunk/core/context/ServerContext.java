package io.oncefs.chunk.core.context;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/** What the cores of one server know about that server. They read it at each event. */
public interface ServerContext {
  StoreId store();

  Generation generation();

  /** Chunk ids below this are never opened here. */
  long floor();

  /** Whether the master has applied this start's registration. */
  boolean registered();

  /** The time of day, which cores pass on as a modification time. No decision may depend on it. */
  long wallMillis();

  /** Where the cores count. */
  CoreMeter meter();

  CoreSettings settings();

  /** What writer tables may take in memory; the same for all cores of a server. */
  WriterTableBudget tables();
}
