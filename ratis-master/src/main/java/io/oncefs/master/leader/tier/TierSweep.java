package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.core.tiers.TierTables;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.command.ImageStep.Kind;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ImageRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.master.tables.Cursor;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.StoredImage;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.ListImages;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the objects in one tier's bucket with the tables, page by page: when this master starts
 * to lead, and periodically after that. It orders orphans deleted, reports missing images, and
 * adopts what the masters before a metadata restore had uploaded. Between sweeps, it lists one
 * object now and then to notice an outage. It also watches the bucket's lifecycle rules.
 */
final class TierSweep {
  private static final int PAGE = 500;

  /** The most image rows that one page is compared with. Many of them may belong to other tiers. */
  private static final int COMPARED_MAX = 20_000;

  private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long INSPECTION_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final TierContext context;
  private final Tier tier;
  private final ChunkMover mover;
  private final long periodNanos;
  private final RestoredImages restored;
  private final ImageDeleter deleter;

  /** Where the sweep continues; null between sweeps. */
  private @Nullable String after;

  /** The images of lower chunks were compared with the listing. */
  private ChunkId comparedTo = new ChunkId(1);

  /** The chunks from {@link #comparedTo} on whose images were listed. */
  private final Set<ChunkId> present = new HashSet<>();

  private boolean busy;
  private boolean again;
  private long sweepDueNanos;
  private long callDueNanos;
  private long inspectionDueNanos;

  TierSweep(TierContext context, Tier tier, ChunkMover mover, long periodNanos) {
    this.context = context;
    this.tier = tier;
    this.mover = mover;
    this.periodNanos = periodNanos;
    this.restored = new RestoredImages(context, tier);
    this.deleter = new ImageDeleter(context, tier);
    this.sweepDueNanos = context.nanos();
    this.callDueNanos = sweepDueNanos;
    this.inspectionDueNanos = sweepDueNanos;
  }

  Tier tier() {
    return tier;
  }

  RestoredImages restored() {
    return restored;
  }

  ImageDeleter deleter() {
    return deleter;
  }

  /**
   * Returns the request that lists an object and reads its first byte. It lists the next object if
   * this one is missing.
   */
  static ListImages listingAt(Tier tier, ImageId object) {
    return new ListImages(tier, new ImageId(object.chunk(), object.attempt() - 1).name(), 1);
  }

  /** Starts a sweep soon, or another one if one is running. */
  void sweepAgain() {
    again = true;
  }

  void tick() {
    restored.tick();
    deleter.tick();
    long now = context.nanos();
    if (!busy && after == null && (again || now - sweepDueNanos >= 0)) {
      again = false;
      after = "";
      comparedTo = new ChunkId(1);
      callDueNanos = now;
    }
    List<ServerRow> live = busy || now - callDueNanos < 0 ? List.of() : context.liveServers();
    if (live.isEmpty()) {
      return;
    }
    if (now - inspectionDueNanos >= 0) {
      inspectionDueNanos = now + INSPECTION_NANOS;
      context.call(
          live.get(0),
          new ChunkRequest.InspectBucket(tier),
          context.health(tier.name())::recordInspection);
    }
    busy = true;
    String from = after;
    context.run(
        live.get(0),
        new ListImages(tier, from == null ? "" : from, from == null ? 1 : PAGE),
        reply -> {
          if (!(reply instanceof ChunkReply.Images page)) {
            resumeAfter(RETRY_NANOS);
            return;
          }
          if (!page.refusal().isEmpty()) {
            checkRefused(page);
          }
          if (from == null) {
            resumeAfter(PING_NANOS);
          } else {
            onPage(page);
          }
        });
  }

  /** Has the object that the bucket refuses checked, if a chunk relies on it. */
  private void checkRefused(ChunkReply.Images page) {
    page.images().stream()
        .limit(1)
        .map(each -> each.id().chunk())
        .filter(each -> context.read(rows -> new TierIndex(rows).hasIntactImage(each)))
        .forEach(each -> mover.add(each, true));
  }

  private void resumeAfter(long nanos) {
    busy = false;
    callDueNanos = context.nanos() + nanos;
  }

  private void onPage(ChunkReply.Images page) {
    List<ImageStep> steps = context.read(rows -> compare(rows, page));
    boolean last = page.next().isEmpty();
    after = last ? null : page.next();
    if (last) {
      sweepDueNanos = context.nanos() + periodNanos;
      restored.onSweepEnded();
    }
    if (steps.isEmpty()) {
      resumeAfter(last ? PING_NANOS : 0);
    } else {
      context.propose(steps, applied -> resumeAfter(last ? PING_NANOS : 0));
    }
  }

  private List<ImageStep> compare(RowSource rows, ChunkReply.Images page) {
    TierIndex index = new TierIndex(rows);
    Map<ChunkId, Long> objectCounts =
        page.images().stream()
            .collect(Collectors.groupingBy(each -> each.id().chunk(), Collectors.counting()));
    List<ImageStep> steps = new ArrayList<>();
    StorageGoal goals = new StorageGoal(rows, context.clusterTimeMillis());
    for (StoredImage each : page.images()) {
      ChunkRow chunk = new ChunkIndex(rows).row(each.id().chunk());
      TierIndex.Fate fate = index.fateOf(tier.name(), each.id(), chunk);
      ImageRow image = index.image(each.id().chunk());
      if (image != null && image.isObject(each.id().attempt()) && image.bytes() == each.bytes()) {
        present.add(each.id().chunk());
      } else if (fate == TierIndex.Fate.DELETE) {
        steps.add(ImageStep.of(Kind.ORPHAN, tier.name(), each.id()));
      } else if (fate == TierIndex.Fate.SALVAGE && new ChunkIndex(rows).isLost(each.id().chunk())) {
        restored.add(each, null);
      } else if (fate == TierIndex.Fate.ADOPT && chunk != null) {
        if (image == null
            && !chunk.isOpen()
            && objectCounts.getOrDefault(chunk.id(), 0L) == 1
            && !goals.needsEncrypted(each.id(), chunk)) {
          // It needs no check, because it replaces nothing, and every read is checked.
          steps.add(ImageStep.of(Kind.ADOPT, RestoredImages.locate(tier, each, Position.ZERO)));
          present.add(chunk.id());
        } else {
          restored.add(each, chunk);
        }
      }
    }
    if (page.next().isEmpty()) {
      reportMissing(rows, null);
    } else if (!page.images().isEmpty()) {
      // The next page may have further objects of the last chunk.
      reportMissing(rows, page.images().get(page.images().size() - 1).id().chunk());
    }
    return steps;
  }

  /**
   * Queues a check of the unlisted images below a chunk. It clears those that were uploaded during
   * the listing.
   */
  private void reportMissing(RowSource rows, @Nullable ChunkId end) {
    try (Cursor<ChunkId, ImageRow> images = rows.rows(TierTables.IMAGES).scan(comparedTo, end)) {
      for (int scanned = 0; scanned < COMPARED_MAX && images.next(); scanned++) {
        if (images.value().tier().equals(tier.name())
            && !images.value().damaged()
            && !present.contains(images.key())) {
          mover.add(images.key(), true);
        }
      }
    }
    if (end != null) {
      comparedTo = end;
    }
    present.removeIf(each -> !each.equals(end));
  }
}
