package io.oncefs.master.core.servers;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.AdminStateRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.cluster.AdminState;
import org.jspecify.annotations.Nullable;

/**
 * Registers each start of a chunkserver, and applies changes of its admin state. A store's
 * generation never decreases. A store that knows a chunk id which the masters have not allocated is
 * refused, because it would answer for a different chunk with that id.
 */
public final class Registration {
  private final Table<StoreId, ServerRow> servers;

  private final Table<StoreId, AdminStateRow> adminStates;
  private final Counters counters;

  public Registration(TableSource tables, Counters counters) {
    this.servers = tables.table(Registry.SERVERS);
    this.adminStates = tables.table(Registry.ADMIN_STATES);
    this.counters = counters;
  }

  public Result register(Command.RegisterServer command, long nowMillis) {
    ServerRow registered = servers.get(command.store());
    if (registered != null && command.generation().compareTo(registered.generation()) < 0) {
      return new Refused(
          Code.STALE_GENERATION,
          "store "
              + command.store()
              + " is registered with generation "
              + registered.generation()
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
      return new Refused(Code.WRONG_CLUSTER, unknownChunks(command, next));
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
    if (registered != null && registered.generation().equals(row.generation())) {
      return isSameStart(registered, row)
          ? new Result.Registered(registered.generation())
          : duplicateStart(registered, row);
    }
    if (registered == null && counters.getAndIncrement(Counter.SERVERS) >= Registry.SERVERS_MAX) {
      counters.add(Counter.SERVERS, -1);
      return new Refused(
          Code.LIMIT,
          "a cluster can register at most "
              + Registry.SERVERS_MAX
              + " chunkservers in its lifetime");
    }
    counters.getAndIncrement(Counter.SERVER_CHANGES);
    servers.put(row.store(), row);
    return new Result.Registered(row.generation());
  }

  /**
   * Whether a registration repeats the stored one. Masters of an older version drop the start id,
   * so a missing id matches any.
   */
  private static boolean isSameStart(ServerRow registered, ServerRow row) {
    return registered.address().equals(row.address())
        && (registered.startId() == null
            || row.startId() == null
            || registered.startId().equals(row.startId()));
  }

  /**
   * Explains the refusal of a store that knows unallocated chunk ids, which these masters would
   * reuse.
   */
  private String unknownChunks(Command.RegisterServer command, long next) {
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

  /** Sets a chunkserver's admin state. Maintenance expires without a further command. */
  public Result setAdminState(Command.AssignDuty command, long clusterTimeMillis) {
    StoreId store = command.store();
    if (servers.get(store) == null) {
      return new Refused(Code.NOT_FOUND, "no such server: " + store + "; see `oncefs server ls`");
    }
    if (isForgotten(store)) {
      // A request to forget is retried if its reply is late or lost.
      return command.adminState() == AdminState.FORGOTTEN
          ? new Result.Cleared(0)
          : forgotten(store);
    }
    AdminStateRow row = adminStates.get(store);
    AdminState current = row == null ? AdminState.IN_SERVICE : row.at(clusterTimeMillis);
    boolean decommissioning = current == AdminState.LEAVING || current == AdminState.LEFT;
    counters.getAndIncrement(Counter.SERVER_CHANGES);
    switch (command.adminState()) {
      case IN_SERVICE -> adminStates.delete(store);
      case MAINTENANCE -> {
        if (decommissioning) {
          return new Refused(
              Code.INVALID,
              store
                  + " is being decommissioned; run `oncefs server decommission --undo "
                  + store
                  + "` first");
        }
        adminStates.put(
            store,
            new AdminStateRow(AdminState.MAINTENANCE, clusterTimeMillis + command.forMillis()));
      }
      case LEAVING -> {
        if (!decommissioning) {
          adminStates.put(store, new AdminStateRow(AdminState.LEAVING, 0));
        }
      }
      case LEFT -> {
        if (!decommissioning) {
          return new Result.Cleared(0);
        }
        adminStates.put(store, new AdminStateRow(AdminState.LEFT, 0));
      }
      case FORGOTTEN -> adminStates.put(store, new AdminStateRow(AdminState.FORGOTTEN, 0));
    }
    return new Result.Cleared(1);
  }

  private boolean isForgotten(StoreId store) {
    @Nullable AdminStateRow row = adminStates.get(store);
    return row != null && row.state() == AdminState.FORGOTTEN;
  }

  /**
   * Uses another code than for a copied directory, because masters restored from a backup may need
   * this store's data.
   */
  private static Refused forgotten(StoreId store) {
    return new Refused(
        Code.INVALID,
        "store "
            + store
            + " was forgotten with `oncefs server forget`, so its replicas no longer count; format"
            + " an empty directory with `oncefs format chunkserver --cluster ID --dir DIR`");
  }

  private static Refused duplicateStart(ServerRow registered, ServerRow row) {
    return new Refused(
        Code.STALE_GENERATION,
        "store "
            + row.store()
            + " is registered with generation "
            + row.generation()
            + " at "
            + registered.address()
            + ", and another process at "
            + row.address()
            + " reports the same generation: its directory was copied, or restored from an older"
            + " copy; format an empty one with `oncefs format chunkserver --cluster ID --dir DIR`");
  }
}
