package io.oncefs.master.context;

import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import java.util.function.Function;

/** Runs short reads against the state that this master has applied. */
public final class TableViews {
  private final TableStore tables;
  private final ServerListCache serverLists = new ServerListCache();

  public TableViews(TableStore tables) {
    this.tables = tables;
  }

  /**
   * Returns the registered chunkservers in these rows. The list is cached until a server changes.
   */
  public ServerList serverList(RowSource rows) {
    return serverLists.get(rows);
  }

  /** Runs the body against a point-in-time view. Its result must not refer to the view. */
  public <T> T read(Function<RowSource, T> body) {
    try (ReadView view = tables.view()) {
      return body.apply(view::rows);
    }
  }
}
