package io.oncefs.master.core.servers;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.AdminStateRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.MasterReply.Failed.Code;
import org.jspecify.annotations.Nullable;

/**
 * Registers the starts of chunkservers. A store's generation never goes back, and no store knows of
 * a chunk that the masters do not: it would answer for another one of that id.
 */
public final class Registration {
  private final Table<StoreId, ServerRow> servers;

  private final Table<StoreId, AdminStateRow> duties;
  private final Counters counters;

  public Registration(TableSource tables, Counters counters) {
    this.servers = tables.table(Registry.SERVERS);
    this.duties = tables.table(Registry.DUTIES);
    this.counters = counters;
  }

  public Result register(Command.RegisterServer command, long nowMillis) {
    ServerRow known = servers.get(command.store());
    if (known != null && command.generation().compareTo(known.generation()) < 0) {
      return new Refused(
          Code.STALE_GENERATION,
          "store "
              + command.store()
              + " is registered with generation "
              + known.generation()
              + " but reports "
              + command.generation()
              + ": its directory was restored from an older copy; format an empty one with `oncefs"
              + " format chunkserver --cluster ID --dir DIR`");
    }
    if (isForgotten(command.store())) {
      return forgotten(command.store());
    }
    long next = counters.get(Counter.NEXT_CHUNK);
    if (command.highestChunk() >= next) {
      return new Refused(Code.WRONG_CLUSTER, forgotten(command, next));
    }
    ServerRow row =
        new ServerRow(
            command.store(),
            command.generation(),
            command.address(),
            command.httpAddress(),
            command.rack(),
            nowMillis,
            command.startId());
    if (known != null && known.generation().equals(row.generation())) {
      return isSameStart(known, row)
          ? new Result.Registered(known.generation())
          : twice(known, row);
    }
    if (known == null && counters.take(Counter.SERVERS) >= Registry.SERVERS_MAX) {
      counters.add(Counter.SERVERS, -1);
      return new Refused(
          Code.LIMIT,
          "a cluster can register at most "
              + Registry.SERVERS_MAX
              + " chunkservers in its lifetime");
    }
    counters.take(Counter.SERVER_CHANGES);
    servers.put(row.store(), row);
    return new Result.Registered(row.generation());
  }

  /**
   * Whether one is the repetition of the other. On its way through masters of an earlier version a
   * registration loses the id of its start.
   */
  private static boolean isSameStart(ServerRow known, ServerRow row) {
    return known.address().equals(row.address())
        && (known.startId() == null
            || row.startId() == null
            || known.startId().equals(row.startId()));
  }

  /** Ids they gave out again would name the chunks that this store already has. */
  private String forgotten(Command.RegisterServer command, long next) {
    boolean restored = counters.get(Counter.SPARED_TO) > 0;
    return "store "
        + command.store()
        + " knows of chunk-"
        + command.highestChunk()
        + ", but these masters have allocated none beyond chunk-"
        + (next - 1)
        + (restored
            ? ": if they run on an older copy of their directories, start the masters this store"
                + " belongs to; if there are no such masters, an earlier restore allocated that"
                + " chunk and the clock was behind during the last restore: leave this store"
                + " unchanged, stop the masters, and restore them again with `oncefs metadata"
                + " restore --beyond-chunk "
                + command.highestChunk()
                + " --dir DIR`"
            : ": they were reformatted, or run on an older copy of their directories; start the"
                + " masters this store belongs to, or format an empty directory with `oncefs format"
                + " chunkserver`");
  }

  /** What a server is to do; a maintenance ends by itself. */
  public Result assign(Command.AssignDuty command, long ledMillis) {
    StoreId store = command.store();
    if (servers.get(store) == null) {
      return new Refused(Code.NOT_FOUND, "no such server: " + store + "; see `oncefs server ls`");
    }
    if (isForgotten(store)) {
      // A request to forget is repeated if its answer is late or lost.
      return command.duty() == AdminState.FORGOTTEN ? new Result.Cleared(0) : forgotten(store);
    }
    AdminStateRow row = duties.get(store);
    AdminState now = row == null ? AdminState.IN_SERVICE : row.at(ledMillis);
    boolean leaves = now == AdminState.LEAVING || now == AdminState.LEFT;
    counters.take(Counter.SERVER_CHANGES);
    switch (command.duty()) {
      case IN_SERVICE -> duties.delete(store);
      case MAINTENANCE -> {
        if (leaves) {
          return new Refused(
              Code.INVALID,
              store
                  + " is being decommissioned; run `oncefs server decommission --undo "
                  + store
                  + "` first");
        }
        duties.put(
            store, new AdminStateRow(AdminState.MAINTENANCE, ledMillis + command.forMillis()));
      }
      case LEAVING -> {
        if (!leaves) {
          duties.put(store, new AdminStateRow(AdminState.LEAVING, 0));
        }
      }
      case LEFT -> {
        if (!leaves) {
          return new Result.Cleared(0);
        }
        duties.put(store, new AdminStateRow(AdminState.LEFT, 0));
      }
      case FORGOTTEN -> duties.put(store, new AdminStateRow(AdminState.FORGOTTEN, 0));
    }
    return new Result.Cleared(1);
  }

  private boolean isForgotten(StoreId store) {
    @Nullable AdminStateRow row = duties.get(store);
    return row != null && row.duty() == AdminState.FORGOTTEN;
  }

  /** Not as a copy is: masters that came back with a backup may want what it has. */
  private static Refused forgotten(StoreId store) {
    return new Refused(
        Code.INVALID,
        "store "
            + store
            + " was forgotten with `oncefs server forget`, so its replicas no longer count; format"
            + " an empty directory with `oncefs format chunkserver --cluster ID --dir DIR`");
  }

  private static Refused twice(ServerRow known, ServerRow row) {
    return new Refused(
        Code.STALE_GENERATION,
        "store "
            + row.store()
            + " is registered with generation "
            + row.generation()
            + " at "
            + known.address()
            + ", and another process at "
            + row.address()
            + " reports the same generation: its directory was copied, or restored from an older"
            + " copy; format an empty one with `oncefs format chunkserver --cluster ID --dir DIR`");
  }
}
