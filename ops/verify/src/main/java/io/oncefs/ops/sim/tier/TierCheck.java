package io.oncefs.ops.sim.tier;

import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.core.tiers.TierTables;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.ops.sim.cluster.SimBucket;
import io.oncefs.protocol.ImageId;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that every chunk is where its policies want it, and that the bucket has exactly the images
 * in use.
 */
public final class TierCheck {
  private TierCheck() {}

  /** Returns one line for each piece of unfinished work. */
  public static List<String> pending(RowSource rows, SimBucket bucket) {
    List<String> pending = new ArrayList<>();
    TierIndex tiers = new TierIndex(rows);
    if (!tiers.hasTiers()) {
      return pending;
    }
    StorageGoal goals = new StorageGoal(rows, Long.MAX_VALUE);
    Set<String> unused = new TreeSet<>(bucket.keys());
    for (ChunkRow row :
        Scans.values(rows.rows(ChunkTables.CHUNKS).scan(null, null), Integer.MAX_VALUE)) {
      ImageLocation image = tiers.locate(row);
      String place = image == null ? Tier.REPLICATED : image.tier().name();
      if (tiers.upload(row.id()) != null || (!row.isOpen() && !place.equals(goals.of(row)))) {
        pending.add(row.id() + " is " + place + ", but belongs in " + goals.of(row) + ": " + row);
      }
      if (image != null
          && (!unused.remove(SimBucket.keyOf(image)) || !tiers.hasIntactImage(row.id()))) {
        pending.add(image + " is missing or damaged");
      }
      if (image != null && !row.replicas().isEmpty()) {
        pending.add(row.id() + " has both an image and replicas");
      }
      if (image != null && tiers.isRestored(image.id().attempt())) {
        // Restored masters keep older uploads of such a chunk, until the chunk is deleted.
        unused.removeIf(
            key -> idOf(key).chunk().equals(row.id()) && tiers.isRestored(idOf(key).attempt()));
      }
    }
    unused.forEach(key -> pending.add("the object " + key + " is orphaned"));
    if (bucket.hasLateCalls()
        || !Scans.keys(rows.rows(TierTables.GARBAGE).scan(null, null), 1).isEmpty()) {
      pending.add("objects are still being written or deleted");
    }
    return pending;
  }

  private static ImageId idOf(String key) {
    return Objects.requireNonNull(ImageId.parse(key.substring(key.lastIndexOf('/') + 1)), key);
  }
}
