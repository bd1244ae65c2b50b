package io.oncefs.master.policy;

import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ImageRow;
import io.oncefs.master.model.row.TierRow;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.Tier;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says where a sealed chunk belongs. A chunk that several files share follows the warmest of them.
 *
 * <p>A deleted file has no say, and neither has a file in a snapshot unless a policy applies to it.
 * Otherwise every snapshot and every deletion would download its files again.
 */
public final class StorageGoal {
  private final RowSource rows;
  private final FileTree tree;
  private final ChunkIndex chunks;
  private final TierIndex tiers;
  private final long clusterTimeMillis;
  private final Map<FileId, Optional<Policy>> policies = new HashMap<>();

  /** Creates an instance for one view of the tables. */
  public StorageGoal(RowSource rows, long clusterTimeMillis) {
    this.rows = rows;
    this.tree = new FileTree(rows);
    this.chunks = new ChunkIndex(rows);
    this.tiers = new TierIndex(rows);
    this.clusterTimeMillis = clusterTimeMillis;
  }

  /** Returns the name of a tier, or {@link Tier#REPLICATED}. */
  public String of(ChunkRow chunk) {
    ImageRow image = tiers.image(chunk.id());
    String current = image == null ? Tier.REPLICATED : image.tier();
    String goal = null;
    for (FileId file : chunks.referrers(chunk)) {
      Policy policy = policyOf(file);
      if (policy != null) {
        TierRow tier = tiers.tier(policy.tier());
        if (tier == null) {
          return Tier.REPLICATED;
        }
        boolean due =
            chunk.sealedLength() >= tier.tier().minChunkBytes()
                && ageMillis(chunk) >= policy.afterMillis();
        String wanted = due || image != null ? policy.tier() : current;
        goal = goal == null || wanted.equals(current) ? wanted : goal;
      }
    }
    return goal == null ? current : goal;
  }

  /** Returns the time since a chunk was sealed or, while it is open, opened. */
  public long ageMillis(ChunkRow chunk) {
    return clusterTimeMillis - chunk.clusterTimeMillis();
  }

  /** Returns what a file wants for its chunks, or null if it has no say. */
  public @Nullable Policy policyOf(FileId file) {
    return policies.computeIfAbsent(file, this::lookUp).orElse(null);
  }

  /** Returns the number of files that were looked up, which is a measure of the work done. */
  public int lookups() {
    return policies.size();
  }

  private Optional<Policy> lookUp(FileId id) {
    FileRow file = tree.row(id);
    if (file == null || !FileRow.ROOT.equals(tree.topOf(id))) {
      return Optional.empty();
    }
    PropertyIndex.AppliedPolicy applied = new PropertyIndex(rows).policy(file);
    if (applied != null) {
      return Optional.of(applied.policy());
    }
    return file.isInSnapshot() ? Optional.empty() : Optional.of(new Policy(Tier.REPLICATED, 0));
  }
}
