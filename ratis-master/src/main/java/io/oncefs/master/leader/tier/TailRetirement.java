package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.TailCapacities;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.model.row.TierRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.Tier;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the end of a file that is no longer written move to its tier. An open chunk cannot move, and
 * neither can the chunk whose writer table the next tail inherits. So an idle tail is sealed, and
 * the writer table is handed on to an empty chunk, which stays replicated.
 */
final class TailRetirement {
  /**
   * A tail is idle after this fraction of its policy's age, so no byte stays much longer than that
   * age.
   */
  private static final int IDLE_PER_AGE = 4;

  private static final long IDLE_MILLIS_MIN = 3_000;
  private static final int CALLS_MAX = 64;

  private final TierContext context;
  private final Consumer<ChunkId> seal;
  private final Consumer<FileId> openTail;
  private final Set<ChunkId> asked = new HashSet<>();

  TailRetirement(TierContext context, Consumer<ChunkId> seal, Consumer<FileId> openTail) {
    this.context = context;
    this.seal = seal;
    this.openTail = openTail;
  }

  /**
   * Returns the next action for an open chunk, or for a sealed one that holds a writer table; null
   * if there is none.
   */
  @Nullable Runnable next(RowSource rows, StorageGoal goals, ChunkRow chunk) {
    FileRow file = new FileTree(rows).existing(chunk.file());
    Policy policy = goals.policyOf(file.id());
    if (policy == null) {
      return null;
    } else if (!chunk.isOpen()) {
      boolean waits =
          !file.openTail()
              && !goals.of(chunk).equals(Tier.REPLICATED)
              && new TailCapacities(rows).refusal(file, 0) == null;
      return waits ? () -> openTail.accept(file.id()) : null;
    }
    ChunkId before = chunk.predecessor();
    ChunkRow predecessor = before == null ? null : new ChunkIndex(rows).row(before);
    TierRow tier = new TierIndex(rows).tier(policy.tier());
    boolean blocks = predecessor != null && !goals.of(predecessor).equals(Tier.REPLICATED);
    ServerRow primary = new Registry(rows).row(chunk.replicas().get(0).store());
    if (primary == null || (tier == null && !blocks) || goals.ageMillis(chunk) < IDLE_MILLIS_MIN) {
      return null;
    }
    long minBytes = blocks || tier == null ? 0 : tier.tier().minChunkBytes();
    long idleMillis = Math.max(IDLE_MILLIS_MIN, policy.afterMillis() / IDLE_PER_AGE);
    return blocks || goals.ageMillis(chunk) >= idleMillis
        ? () -> sealIfIdle(primary, chunk.id(), minBytes, idleMillis)
        : null;
  }

  private void sealIfIdle(ServerRow primary, ChunkId chunk, long minBytes, long idleMillis) {
    if (asked.size() < CALLS_MAX && asked.add(chunk)) {
      context.call(
          primary,
          new ChunkRequest.CommittedLength(chunk),
          reply -> {
            asked.remove(chunk);
            if (reply instanceof ChunkReply.CommittedTo tail
                && tail.length() >= minBytes
                && (tail.length() == 0 || tail.idleMillis() >= idleMillis)) {
              seal.accept(chunk);
            }
          });
    }
  }
}
