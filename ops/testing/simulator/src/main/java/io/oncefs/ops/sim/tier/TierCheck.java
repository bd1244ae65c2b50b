package io.oncefs.ops.sim.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.Stripe;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.core.tiers.TierTables;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ImageRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.ops.sim.cluster.SimBucket;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks that every chunk is where its policies want it, and that the bucket has exactly the images
 * in use.
 */
public final class TierCheck {
  private TierCheck() {}

  /**
   * Returns whether an object is a damaged upload of the lost masters. The restored masters cannot
   * adopt it, and keep it until its chunk is deleted or has a new image.
   */
  public static boolean isKeptDamaged(RowSource rows, SimBucket bucket, String key) {
    if (!bucket.isDamaged(key)) {
      return false;
    }
    ChunkRow chunk = new ChunkIndex(rows).row(idOf(key).chunk());
    TierIndex tiers = new TierIndex(rows);
    return chunk != null
        && tiers.image(chunk.id()) == null
        && tiers.isRestored(idOf(key).attempt());
  }

  /** Returns one line for each piece of unfinished work. */
  public static List<String> pending(RowSource rows, SimCluster cluster) {
    SimBucket bucket = cluster.bucket;
    List<String> pending = new ArrayList<>();
    TierIndex tiers = new TierIndex(rows);
    if (!tiers.hasTiers()) {
      return pending;
    }
    StorageGoal goals = new StorageGoal(rows, Long.MAX_VALUE);
    Set<String> unused = new TreeSet<>(bucket.keys());
    for (ChunkRow row :
        Scans.values(rows.rows(ChunkTables.CHUNKS).scan(null, null), Integer.MAX_VALUE)) {
      if (row.isFragment()) {
        continue;
      }
      ImageLocation image = new ChunkIndex(rows).locateImage(row);
      String place = image == null ? Tier.REPLICATED : image.tier().name();
      String goal = lacksRacks(goals.of(row), cluster) ? Tier.REPLICATED : goals.of(row);
      if (tiers.upload(row.id()) != null || (!row.isOpen() && !place.equals(goal))) {
        pending.add(row.id() + " is " + place + ", but belongs in " + goal + ": " + row);
      }
      if (image != null
          && (!(image.tier().isCode() || unused.remove(SimBucket.keyOf(image)))
              || !tiers.hasIntactImage(row.id()))) {
        pending.add(image + " is missing or damaged");
      }
      Stripe stripe = new ChunkIndex(rows).stripe(row.id());
      if (stripe != null) {
        crowdedRacks(stripe, cluster)
            .forEach(rack ->
                pending.add(row.id() + " would not survive the loss of " + rack + ": " + stripe));
      }
      ImageRow stored = tiers.image(row.id());
      if (stored != null
          && !(stored.encoding().known() && goals.isMet(goals.goalOf(row), stored))) {
        pending.add(image + " should be stored as " + goals.goalOf(row));
      }
      if (image != null && !row.replicas().isEmpty()) {
        pending.add(row.id() + " has both an image and replicas");
      }
      if (image != null && tiers.isRestored(Objects.requireNonNull(tiers.image(row.id())))) {
        // Restored masters keep older uploads of such a chunk, until the chunk is deleted.
        unused.removeIf(
            key -> idOf(key).chunk().equals(row.id()) && tiers.isRestored(idOf(key).attempt()));
      }
    }
    pending.addAll(sharedChunkservers(rows, true));
    unused.removeIf(key -> isKeptDamaged(rows, bucket, key));
    unused.forEach(key -> pending.add("the object " + key + " is orphaned"));
    if (bucket.hasLateCalls()
        || !Scans.keys(rows.rows(TierTables.GARBAGE).scan(null, null), 1).isEmpty()) {
      pending.add("objects are still being written or deleted");
    }
    return pending;
  }

  /**
   * Returns whether a tier is a code that cannot survive the loss of one of the cluster's racks.
   */
  static boolean lacksRacks(String tier, SimCluster cluster) {
    ErasureCode code = ErasureCode.named(tier);
    return code != null && cluster.racks > 1 && cluster.racks * code.parity() < code.fragments();
  }

  /**
   * Lists the racks with more fragments than the stripe can lose, if the chunkservers allow a
   * placement that has none.
   */
  static List<String> crowdedRacks(Stripe stripe, SimCluster cluster) {
    int parity = stripe.code().parity();
    Map<String, List<SimServer>> racks =
        new TreeMap<>(cluster.servers.stream().collect(Collectors.groupingBy(SimServer::rack)));
    if (racks.values().stream().mapToInt(each -> Math.min(parity, each.size())).sum()
        < stripe.code().fragments()) {
      return List.of();
    }
    racks
        .values()
        .removeIf(rack ->
            stripe.count(
                    (fragment, store) -> rack.stream().anyMatch(each -> each.id().equals(store)))
                <= parity);
    return List.copyOf(racks.keySet());
  }

  /**
   * Lists the stripes that have two fragments on one chunkserver.
   *
   * @param restored whether to include restored stripes, whose rows are outdated for a while
   */
  static List<String> sharedChunkservers(RowSource rows, boolean restored) {
    ChunkIndex index = new ChunkIndex(rows);
    Registry registry = new Registry(rows);
    List<String> shared = new ArrayList<>();
    for (ChunkId chunk :
        Scans.keys(rows.rows(TierTables.IMAGES).scan(null, null), Integer.MAX_VALUE)) {
      Stripe stripe = index.stripe(chunk);
      Map<String, ChunkId> holders = new HashMap<>();
      for (ChunkRow fragment : stripe == null ? List.<ChunkRow>of() : stripe.fragments()) {
        for (Replica each : fragment.replicas()) {
          String chunkserver = Objects.requireNonNull(registry.row(each.store())).chunkserver();
          ChunkId other = holders.put(chunkserver, fragment.id());
          if (other != null
              && !other.equals(fragment.id())
              && (restored || !index.isRestored(other))) {
            shared.add(chunkserver + " has two fragments of " + chunk + ": " + stripe);
          }
        }
      }
    }
    return shared;
  }

  private static ImageId idOf(String key) {
    return Objects.requireNonNull(ImageId.parse(key.substring(key.lastIndexOf('/') + 1)), key);
  }
}
