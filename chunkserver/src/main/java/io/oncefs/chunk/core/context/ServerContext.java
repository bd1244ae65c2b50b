package io.oncefs.chunk.core.context;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/** Provides the server's state to its cores, which read it at each event. */
public interface ServerContext {
  StoreId store();

  Generation generation();

  /** Chunk ids below this are never opened here. */
  long floor();

  /** Whether the masters have registered this generation of the server. */
  boolean registered();

  /** The time of day, which cores pass on as a modification time. No decision may depend on it. */
  long wallMillis();

  CoreMeter meter();

  CoreSettings settings();

  /** Returns the memory budget for writer tables, which all cores of a server share. */
  WriterTableBudget tables();
}
