package io.oncefs.master.context;

import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import java.util.function.Function;

/** Runs short reads against the state that this master has applied. */
public final class TableViews {
  private final TableStore tables;
  private final ServerListCache rosters = new ServerListCache();

  public TableViews(TableStore tables) {
    this.tables = tables;
  }

  /** The registered servers as these rows show them, decoded once for each change. */
  public ServerList roster(RowSource rows) {
    return rosters.at(rows);
  }

  /** Runs the body on one frozen moment; nothing it returns may refer to the rows. */
  public <T> T look(Function<RowSource, T> body) {
    try (ReadView view = tables.view()) {
      return body.apply(view::rows);
    }
  }
}
