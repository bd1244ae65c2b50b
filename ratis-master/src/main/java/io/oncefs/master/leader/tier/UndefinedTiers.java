package io.oncefs.master.leader.tier;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the tiers that the lost masters may have defined after their backup. Such a tier may hold
 * the only copy of a chunk that the backup shows as open, so that chunk must not be sealed as
 * empty. Only the chunkservers' credentials still name the tier.
 */
final class UndefinedTiers {
  /** Stands for the tiers of a chunkserver that cannot name them. */
  private static final String UNKNOWN = "";

  private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A seal that still waits asks again within this time. */
  private static final long WAITING_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final TierContext context;
  private final Map<StoreId, List<String>> credentials = new HashMap<>();
  private final Set<StoreId> asking = new HashSet<>();
  private long askDueNanos;
  private List<String> awaited = List.of();
  private long awaitedNanos;

  UndefinedTiers(TierContext context) {
    this.context = context;
    this.askDueNanos = context.nanos();
  }

  /** Whether there may be such a tier. It is true until every live chunkserver has answered. */
  boolean mayExist() {
    List<ServerRow> live = context.liveServers();
    if (context.nanos() - askDueNanos >= 0) {
      askDueNanos = context.nanos() + ASK_AGAIN_NANOS;
      live.forEach(this::ask);
    }
    awaited =
        live.stream()
            .flatMap(each -> credentials.getOrDefault(each.store(), List.of()).stream())
            .distinct()
            .filter(name -> context.read(rows -> new TierIndex(rows).tier(name)) == null)
            .sorted()
            .toList();
    awaitedNanos = context.nanos();
    return !awaited.isEmpty()
        || !live.stream().map(ServerRow::store).allMatch(credentials::containsKey);
  }

  private void ask(ServerRow server) {
    if (asking.add(server.store())) {
      context.call(
          server,
          new ChunkRequest.ListTierCredentials(),
          reply -> {
            asking.remove(server.store());
            credentials.put(
                server.store(),
                reply instanceof ChunkReply.Texts names ? names.texts() : List.of(UNKNOWN));
          });
    }
  }

  /** Returns the names of those that a seal is waiting for. */
  List<String> awaited() {
    return context.nanos() - awaitedNanos < WAITING_NANOS ? awaited : List.of();
  }
}
