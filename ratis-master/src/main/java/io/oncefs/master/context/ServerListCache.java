package io.oncefs.master.context;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.servers.ServerList;
import org.jspecify.annotations.Nullable;

/**
 * Caches the latest {@link ServerList} until a server row changes. The tables hold a change
 * counter, so checking the cache reads one row instead of one per server. An instance serves the
 * tables of one cluster only. Thread-safe.
 */
final class ServerListCache {
  private volatile @Nullable Entry last;

  private record Entry(long changes, ServerList serverList) {}

  /** Returns the server list in these rows, which may be older than the rows of an earlier call. */
  ServerList get(RowSource rows) {
    long changes = Counters.read(rows, Counter.SERVER_CHANGES);
    Entry cached = last;
    if (cached != null && cached.changes == changes) {
      return cached.serverList;
    }
    ServerList serverList = new ServerList(new Registry(rows));
    last = new Entry(changes, serverList);
    return serverList;
  }
}
