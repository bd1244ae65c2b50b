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
  private volatile @Nullable Read last;

  private record Read(long changes, ServerList roster) {}

  /** What the rows say, which may be older ones than those that were asked before. */
  ServerList at(RowSource rows) {
    long changes = Counters.read(rows, Counter.SERVER_CHANGES);
    Read known = last;
    if (known != null && known.changes == changes) {
      return known.roster;
    }
    ServerList roster = new ServerList(new Registry(rows));
    last = new Read(changes, roster);
    return roster;
  }
}
