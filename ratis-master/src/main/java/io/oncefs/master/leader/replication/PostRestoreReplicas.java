package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.seal.SearchResult;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks replicas that the restored tables do not list, of chunks that those tables show as open.
 * The lost masters may have sealed such a chunk, and then copied or moved it.
 */
final class PostRestoreReplicas {
  private final Map<ChunkId, Map<StoreId, Replica>> strays = new HashMap<>();

  /** A server says what it holds of a chunk. */
  void note(ChunkIndex index, Replica where, ReplicaSummary what) {
    ChunkRow row =
        what.described() && index.isRestored(what.chunk()) ? index.row(what.chunk()) : null;
    if (row != null
        && row.isOpen()
        && (!row.isReplica(where.store()) || what.state() == ReplicaState.COPYING)) {
      strays.computeIfAbsent(row.id(), chunk -> new HashMap<>()).put(where.store(), where);
    }
  }

  /**
   * Where there is something of the chunk. A server that was emptied has nothing.
   *
   * @param asked whether a server has said what it holds
   * @param expired whether its lease has expired
   * @param stranger a server that is not in the roster, and has not been asked therefore
   */
  SearchResult search(
      ChunkId chunk,
      ServerList roster,
      Predicate<ServerRow> asked,
      Predicate<StoreId> expired,
      @Nullable StoreId stranger) {
    Map<StoreId, Replica> known = strays.getOrDefault(chunk, Map.of());
    List<Replica> found = new ArrayList<>();
    List<StoreId> unasked = new ArrayList<>();
    List<StoreId> silent = new ArrayList<>();
    for (ServerRow server : roster.servers()) {
      StoreId store = server.store();
      Replica replica = known.get(store);
      if (replica != null) {
        found.add(replica);
      }
      if (!asked.test(server) && roster.duty(store).duty() != AdminState.LEFT) {
        (expired.test(store) ? silent : unasked).add(store);
      }
    }
    if (stranger != null) {
      unasked.add(stranger);
    }
    return new SearchResult(found, unasked, silent);
  }

  void clear() {
    strays.clear();
  }
}
