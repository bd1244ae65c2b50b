package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.command.ImageStep.Kind;
import io.oncefs.master.model.command.StoredFragment;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.FragmentLocation;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the stripes that the masters had written between a backup and its restore, from the
 * fragments that the chunkservers list. A stripe becomes its chunk's image unless the chunk has an
 * intact one. If the restored tables show the chunk as open, a sealed replica is made first, from
 * which the seal learns where it ends. So it is if they lack the chunk, which is then salvaged.
 */
final class RestoredStripes {
  /** Further stripes are found by the next listing. */
  private static final int STRIPES_MAX = 200_000;

  private static final int VISITS_PER_TICK = 200;
  private static final int TASKS_MAX = 16;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final TierContext context;
  private final Consumer<ChunkId> checkImage;
  private final Map<ChunkId, Map<ImageId, Found>> byChunk = new HashMap<>();
  private final Deque<Found> toVisit = new ArrayDeque<>();
  private final Map<ChunkId, Replica> recalled = new HashMap<>();
  private final Set<ChunkId> busy = new HashSet<>();

  /** The listed fragments of one stripe. */
  private static final class Found {
    private final Fragment sample;
    private final Map<Integer, StoredFragment> fragments = new HashMap<>();

    private long dueNanos;

    /** Whether its chunk has another image, which has been read back since the restore. */
    private boolean spare;

    Found(Fragment sample, long nowNanos) {
      this.sample = sample;
      this.dueNanos = nowNanos;
    }

    ChunkId chunk() {
      return sample.image().chunk();
    }

    boolean hasEnough() {
      return fragments.size() >= sample.code().data();
    }
  }

  RestoredStripes(TierContext context, Consumer<ChunkId> checkImage) {
    this.context = context;
    this.checkImage = checkImage;
  }

  /**
   * Records a complete fragment that has no row, and returns false if there is no room for it.
   * There always is for that of an open chunk, which would otherwise be sealed without its bytes.
   */
  boolean add(Fragment fragment, StoredFragment stored, @Nullable ChunkRow chunk) {
    Found stripe = byChunk.getOrDefault(fragment.image().chunk(), Map.of()).get(fragment.image());
    if (stripe == null) {
      if (toVisit.size() >= STRIPES_MAX && chunk != null && !chunk.isOpen()) {
        return false;
      }
      stripe = new Found(fragment, context.nanos());
      byChunk.computeIfAbsent(stripe.chunk(), id -> new HashMap<>()).put(fragment.image(), stripe);
      toVisit.add(stripe);
    }
    if (!stored.equals(stripe.fragments.put(fragment.index(), stored))) {

      stripe.dueNanos = context.nanos();
    }
    return true;
  }

  boolean isEmpty() {
    return toVisit.isEmpty();
  }

  /** Whether a stripe may still be needed. One that the lost masters had only begun never is. */
  boolean mayAdopt() {
    return !isEmpty()
        && (toVisit.stream()
                .anyMatch(each -> each.hasEnough() && each.sample.framed() && !each.spare)
            || !context.lostChunks().hasListedAllServers());
  }

  /**
   * Whether a restored open chunk has a stripe. One that has failed a check counts too, because it
   * may be the only copy.
   */
  boolean mayHold(ChunkId chunk) {
    return byChunk.getOrDefault(chunk, Map.of()).values().stream().anyMatch(Found::hasEnough);
  }

  /** Whether a stripe may be the only copy of a chunk that only the lost masters knew of. */
  boolean mayHoldLost() {
    return byChunk.keySet().stream()
        .anyMatch(each -> mayHold(each) && context.isLost(each) && !hasReplica(each));
  }

  private boolean hasReplica(ChunkId lost) {
    return recalled.containsKey(lost) || context.lostChunks().hasSealedReplica(lost);
  }

  /** Returns the replica that was made from the stripe of a restored open chunk, or null. */
  @Nullable Replica recalled(ChunkId chunk) {
    return recalled.get(chunk);
  }

  void tick() {
    for (int left = Math.min(VISITS_PER_TICK, toVisit.size()); left > 0; left--) {
      Found stripe = toVisit.remove();
      if (busy.size() >= TASKS_MAX
          || busy.contains(stripe.chunk())
          || context.nanos() - stripe.dueNanos < 0
          || visit(stripe)) {
        toVisit.add(stripe);
      } else {
        byChunk.computeIfPresent(
            stripe.chunk(),
            (chunk, stripes) -> {
              stripes.remove(stripe.sample.image());
              return stripes.isEmpty() ? null : stripes;
            });
      }
    }
  }

  /** Starts the next step, and returns false if the stripe is adopted or will never be needed. */
  private boolean visit(Found stripe) {
    ChunkRow chunk = context.read(rows -> new ChunkIndex(rows).row(stripe.chunk()));
    if (chunk == null && context.isLost(stripe.chunk())) {
      recallLost(stripe);
      return true;
    } else if (chunk == null || context.read(rows -> isSettled(rows, stripe, chunk))) {
      return false;
    }
    stripe.dueNanos = context.nanos() + RETRY_NANOS;
    boolean wanted =
        chunk.isOpen()
            ? !recalled.containsKey(chunk.id())
            : context.read(rows -> !new TierIndex(rows).hasIntactImage(chunk.id()));
    stripe.spare &= !wanted;
    if (!wanted && !stripe.spare && stripe.hasEnough()) {
      verifyOther(stripe, chunk);
    }
    List<ServerRow> live = wanted && stripe.hasEnough() ? context.liveServers() : List.of();
    if (live.isEmpty()) {
      return true;
    }
    busy.add(chunk.id());
    ServerRow server = live.get(0);
    ImageLocation image = context.read(rows -> locate(new Registry(rows), stripe));
    if (chunk.isOpen()) {
      recall(server, image, replica -> {});
    } else if (image.fragments().stream().noneMatch(each -> each.replicas().isEmpty())
        && context.read(rows -> new TierIndex(rows).image(chunk.id())) == null) {
      // It needs no check, because it replaces nothing, and every read is checked.
      adopt(image);
    } else {
      context.call(
          server,
          new ChunkRequest.RecoverStripe(image),
          reply -> {
            if (reply instanceof ChunkReply.Stripe complete) {
              adopt(complete.image());
            } else {
              end(stripe, reply);
            }
          });
    }
    return true;
  }

  /**
   * The lost masters may have deleted the chunk's own image. The stripe is then needed, and so is
   * its key.
   */
  private void verifyOther(Found stripe, ChunkRow chunk) {
    ImageLocation other = context.read(rows -> new ChunkIndex(rows).locateImage(chunk));
    List<ServerRow> live = context.liveServers();
    if (other != null && !live.isEmpty()) {
      busy.add(chunk.id());
      context.call(
          live.get(0),
          new ChunkRequest.VerifyImage(other),
          reply -> {
            busy.remove(chunk.id());
            stripe.spare = reply instanceof ChunkReply.Done;
            if (TierContext.isRefused(reply, Code.CORRUPT)) {
              checkImage.accept(chunk.id());
            }
          });
    }
  }

  private void recallLost(Found stripe) {
    stripe.dueNanos = context.nanos() + RETRY_NANOS;
    boolean wanted =
        stripe.hasEnough()
            && !hasReplica(stripe.chunk())
            && context.lostChunks().hasListedServers();
    List<ServerRow> live = wanted ? context.liveServers() : List.of();
    if (!live.isEmpty()) {
      busy.add(stripe.chunk());
      recall(
          live.get(0),
          context.read(rows -> locate(new Registry(rows), stripe)),
          replica -> context.lostChunks().onRecalled(stripe.chunk(), replica, true));
    }
  }

  private void recall(ServerRow server, ImageLocation image, Consumer<Replica> ifMade) {
    context.call(
        server,
        new ChunkRequest.RecallImage(image),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            Replica replica = new Replica(server.store(), server.generation());
            recalled.put(image.id().chunk(), replica);
            ifMade.accept(replica);
          }
          busy.remove(image.id().chunk());
        });
  }

  private static boolean isSettled(RowSource rows, Found stripe, ChunkRow chunk) {
    ChunkRow.Decision decision = chunk.decision();
    return new TierIndex(rows).hasImageSinceRestore(chunk.id())
        || stripe.fragments.isEmpty()
        || new ChunkIndex(rows).row(stripe.sample.id()) != null
        || (decision != null && !decision.at().equals(stripe.sample.sealedAt()));
  }

  /**
   * A fragment on a decommissioning store counts as missing, because such a store may not be given
   * new replicas.
   */
  private static ImageLocation locate(Registry registry, Found stripe) {
    Fragment sample = stripe.sample;
    List<FragmentLocation> fragments = new ArrayList<>();
    for (int index = 0; index < sample.code().fragments(); index++) {
      StoredFragment stored =
          stripe.fragments.getOrDefault(index, new StoredFragment(Position.ZERO, null));
      fragments.add(
          new FragmentLocation(
              stored.at(),
              Stream.ofNullable(stored.replica())
                  .filter(each -> !registry.isRetiring(each.store()))
                  .map(registry::locate)
                  .toList()));
    }
    return new ImageLocation(
        Tier.of(sample.code(), Tier.MIN_CHUNK_BYTES_DEFAULT),
        sample.image(),
        sample.sealedAt(),
        sample.imageBytes(),
        fragments,
        sample.framed() ? ImageEncoding.UNKNOWN : ImageEncoding.PLAIN);
  }

  private void adopt(ImageLocation image) {
    context.propose(
        List.of(ImageStep.ofStripe(Kind.ADOPT, image)),
        applied -> {
          busy.remove(image.id().chunk());
          Found stripe = byChunk.getOrDefault(image.id().chunk(), Map.of()).get(image.id());
          if (applied && stripe != null) {
            // The stripe may be deleted again before its next visit.
            stripe.fragments.clear();
          }
        });
  }

  private void end(Found stripe, ChunkReply reply) {
    busy.remove(stripe.chunk());
    if (TierContext.isRefused(reply, Code.CORRUPT)) {

      stripe.dueNanos = context.nanos() + RECHECK_NANOS;
    }
  }
}
