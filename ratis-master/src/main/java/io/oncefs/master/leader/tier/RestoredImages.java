package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.command.ImageStep.Kind;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.StoredImage;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.RecallImage;
import io.oncefs.protocol.ChunkRequest.VerifyImage;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the objects in one tier that the masters had uploaded between a backup and its restore.
 * If the restored tables show a chunk as open, a sealed replica is made from its object, from which
 * the seal learns where it ends. So it is if they lack the chunk, which is then salvaged.
 */
final class RestoredImages {
  /** Further objects are found again by the next sweep. */
  private static final int QUEUED_MAX = 100_000;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final TierContext context;
  private final Tier tier;

  /**
   * Objects that must pass a check before they are adopted, because their chunk has another one or
   * was open.
   */
  private final Set<StoredImage> toAdopt = new LinkedHashSet<>();

  /**
   * Objects of open chunks. One stays here until it is recalled or no longer listed, because it may
   * be the only copy.
   */
  private final Set<StoredImage> toRecall = new LinkedHashSet<>();

  private final Set<StoredImage> listedInSweep = new HashSet<>();
  private final Map<ChunkId, Replica> recalled = new HashMap<>();

  /** The queued objects that were refused because they are not encrypted. */
  private final Set<ImageId> unencrypted = new LinkedHashSet<>();

  private boolean swept;
  private boolean busy;
  private long dueNanos;

  RestoredImages(TierContext context, Tier tier) {
    this.context = context;
    this.tier = tier;
    this.dueNanos = context.nanos();
  }

  /** Queues a listed object of this chunk, which is null if only the lost masters knew of it. */
  void add(StoredImage object, @Nullable ChunkRow chunk) {
    if (chunk == null || chunk.isOpen()) {
      toRecall.add(object);
      listedInSweep.add(object);
    } else if (toAdopt.size() < QUEUED_MAX) {
      toAdopt.add(object);
    }
  }

  /** Notes that the whole bucket was listed. */
  void onSweepEnded() {
    swept = true;
    toRecall.stream()
        .filter(each -> !listedInSweep.contains(each))
        .forEach(each -> unencrypted.remove(each.id()));
    toRecall.retainAll(listedInSweep);
    listedInSweep.clear();
  }

  /**
   * Whether the bucket may have an image of this restored open chunk that has not been recalled.
   */
  boolean mayHold(ChunkId chunk) {
    return !swept || toRecall.stream().anyMatch(each -> each.id().chunk().equals(chunk));
  }

  /** Whether the bucket may have the only copy of a chunk that only the lost masters knew of. */
  boolean mayHoldLost() {
    return !swept
        || toRecall.stream()
            .map(each -> each.id().chunk())
            .anyMatch(each -> context.isLost(each) && !hasReplica(each));
  }

  private boolean hasReplica(ChunkId lost) {
    return recalled.containsKey(lost) || context.lostChunks().hasSealedReplica(lost);
  }

  /** Returns the replica that was made from the image of a restored open chunk, or null. */
  @Nullable Replica recalled(ChunkId chunk) {
    return recalled.get(chunk);
  }

  void tick() {
    if (toRecall.isEmpty()) {
      context.health(tier.name()).forget(RecallImage.class);
    }
    boolean due =
        !busy && context.nanos() - dueNanos >= 0 && !(toRecall.isEmpty() && toAdopt.isEmpty());
    List<ServerRow> live = due ? context.liveServers() : List.of();
    if (live.isEmpty()) {
      return;
    }
    boolean recalling =
        !toRecall.isEmpty()
            && (toAdopt.isEmpty()
                || context.health(tier.name()).tryStart(RecallImage.class, context.nanos()));
    Set<StoredImage> queue = recalling ? toRecall : toAdopt;
    StoredImage object = queue.iterator().next();
    ChunkRow chunk = context.read(rows -> new ChunkIndex(rows).row(object.id().chunk()));
    Consumer<Boolean> end =
        settled -> {
          busy = false;
          dueNanos = context.nanos() + (settled ? 0 : RETRY_NANOS);
          if (queue.remove(object) && !settled) {
            queue.add(object);
          } else {
            unencrypted.remove(object.id());
          }
        };
    busy = true;
    if (chunk == null && context.isLost(object.id().chunk())) {
      if (recalling && context.lostChunks().hasListedServers()) {
        recallLost(live.get(0), object, end);
      } else {
        end.accept(false);
      }
    } else if (chunk == null || chunk.isRemoved() || chunk.isOpen() != recalling) {
      // A recalled object is adopted once its chunk is sealed.
      end.accept(chunk == null || !chunk.isOpen());
    } else if (recalling) {
      ifAcceptable(
          live.get(0),
          locate(tier, object, Position.ZERO),
          chunk,
          end,
          image -> recall(live.get(0), object, image, end));
    } else {
      ifAcceptable(
          live.get(0),
          locate(tier, object, Objects.requireNonNull(chunk.decision()).at()),
          chunk,
          end,
          image -> adopt(live.get(0), image, end));
    }
  }

  /**
   * Goes on with an object unless it lacks the encryption that its policy asks for. The location
   * that is passed on then names its key, so that the next read authenticates it.
   */
  private void ifAcceptable(
      ServerRow server,
      ImageLocation image,
      ChunkRow chunk,
      Consumer<Boolean> end,
      Consumer<ImageLocation> next) {
    if (!context.read(
        rows ->
            new StorageGoal(rows, context.clusterTimeMillis()).needsEncrypted(image.id(), chunk))) {
      unencrypted.remove(image.id());
      next.accept(image);
      return;
    }
    context.call(
        server,
        new ChunkRequest.DescribeImage(image),
        reply -> {
          if (!(reply instanceof ChunkReply.Encoding found)) {
            end.accept(!chunk.isOpen() && TierContext.isRefused(reply, Code.CORRUPT));
          } else if (found.encoding().key() != null) {
            next.accept(image.withEncoding(found.encoding()));
          } else {
            unencrypted.add(image.id());
            end.accept(context.read(rows -> new TierIndex(rows).hasIntactImage(chunk.id())));
          }
        });
  }

  /** Says which object is not adopted because it is not encrypted, or returns an empty string. */
  String refusal() {
    return unencrypted.isEmpty()
        ? ""
        : "the restored masters do not use "
            + unencrypted.size()
            + " of its objects, such as "
            + unencrypted.iterator().next().name()
            + ", because they are not encrypted although their policy has a key; if they were"
            + " uploaded under a policy without a key, run `oncefs metadata confirm --yes"
            + " --accept-unencrypted`";
  }

  static ImageLocation locate(Tier tier, StoredImage object, Position sealedAt) {
    return new ImageLocation(
        tier, object.id(), sealedAt, object.bytes(), List.of(), ImageEncoding.UNKNOWN);
  }

  /** Whether the whole bucket was listed, and no object waits to be recalled or adopted. */
  boolean isDone() {
    return swept && toRecall.isEmpty() && toAdopt.isEmpty();
  }

  private void recall(
      ServerRow server, StoredImage object, ImageLocation image, Consumer<Boolean> end) {
    context.run(
        server,
        new RecallImage(image),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            recalled.put(object.id().chunk(), new Replica(server.store(), server.generation()));
            toAdopt.add(object);
          }
          end.accept(reply instanceof ChunkReply.Done);
        });
  }

  /** The object is adopted once its chunk has been salvaged and sealed. */
  private void recallLost(ServerRow server, StoredImage object, Consumer<Boolean> end) {
    ChunkId chunk = object.id().chunk();
    if (hasReplica(chunk)) {
      toAdopt.add(object);
      end.accept(true);
      return;
    }
    ImageLocation image = locate(tier, object, Position.ZERO);
    context.call(
        server,
        new ChunkRequest.DescribeImage(image),
        reply -> {
          if (!(reply instanceof ChunkReply.Encoding found)) {
            context
                .health(tier.name())
                .record(new RecallImage(image), server, reply, context.nanos());
            end.accept(false);
            return;
          }
          boolean trusted =
              found.encoding().key() != null
                  || object.id().attempt()
                      < context.read(
                          rows -> Counters.read(rows, Counters.Counter.UNENCRYPTED_ACCEPTED_TO));
          recall(
              server,
              object,
              image.withEncoding(found.encoding()),
              done -> {
                if (done) {
                  context
                      .lostChunks()
                      .onRecalled(chunk, new Replica(server.store(), server.generation()), trusted);
                }
                end.accept(done);
              });
        });
  }

  private void adopt(ServerRow server, ImageLocation image, Consumer<Boolean> end) {
    context.call(
        server,
        new VerifyImage(image),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            context.propose(List.of(ImageStep.of(Kind.ADOPT, image)), applied -> end.accept(true));
          } else {
            end.accept(TierContext.isRefused(reply, Code.CORRUPT));
          }
        });
  }
}
