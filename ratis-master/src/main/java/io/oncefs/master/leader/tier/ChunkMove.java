package io.oncefs.master.leader.tier;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.CopyPlan;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.command.ImageStep.Kind;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ImageRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.model.row.TierRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.UploadImage;
import io.oncefs.protocol.ChunkRequest.VerifyImage;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one sealed chunk one step towards the place where it belongs. Each copy is checked by
 * reading all of it before the other is given up. A step that fails just ends, and the next scan
 * finds the chunk again.
 */
final class ChunkMove {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkMove.class);
  private static final long VERIFY_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

  /** A replica's check may be as slow as 4 MB/s. */
  private static final long VERIFY_NANOS_PER_BYTE = 250;

  private static final int RECALLS_PER_SERVER = 2;

  private final TierContext context;
  private final KeyMonitor keys;
  private final State state;
  private final ChunkRow row;
  private final Position sealedAt;
  private final List<ServerRow> live;
  private final List<ServerRow> holders;
  private final Runnable done;

  /**
   * What the tables say about a sealed chunk.
   *
   * @param goal the tier where it belongs; null if it should be replicated
   * @param encoding how a new image must be stored; null if its key no longer exists
   * @param met whether it has an image that need not be written again
   * @param undescribed whether it has an image whose encoding can and must be found out
   * @param reliable whether the image is intact, and was verified since the last metadata restore
   * @param withheld the tier that its policy names, if that would endanger it; otherwise null
   */
  record State(
      ChunkRow row,
      FileOptions options,
      @Nullable Tier goal,
      @Nullable ImageEncoding encoding,
      @Nullable ImageLocation image,
      boolean met,
      boolean undescribed,
      boolean damaged,
      boolean reliable,
      @Nullable ImageRow upload,
      @Nullable Tier withheld) {
    /**
     * Returns null if the chunk no longer exists.
     *
     * @param dangerous tests for a tier that must get no chunks. Those in such a bucket come back.
     *     A stripe that exists stays, because its replicas may not fit.
     */
    static @Nullable State of(
        RowSource rows, StorageGoal goals, Predicate<Tier> dangerous, ChunkId chunk) {
      ChunkIndex chunks = new ChunkIndex(rows);
      ChunkRow row = chunks.row(chunk);
      FileRow owner = row == null ? null : chunks.owner(row);
      if (row == null || owner == null) {
        return null;
      }
      TierIndex tiers = new TierIndex(rows);
      // Appends must never need the bucket.
      StorageGoal.Goal wanted =
          chunks.holdsWriterTable(row) ? StorageGoal.Goal.REPLICATED : goals.goalOf(row);
      TierRow goal = tiers.tier(wanted.tier());
      ImageLocation image = chunks.locateImage(row);
      ImageRow stored = tiers.image(chunk);
      Tier withheld = null;
      if (goal != null
          && !(goal.tier().isCode() && stored != null && goals.isMet(wanted, stored))
          && dangerous.test(goal.tier())) {
        withheld = goal.tier();
        wanted = StorageGoal.Goal.REPLICATED;
        goal = null;
      }
      boolean damaged = image != null && !tiers.hasIntactImage(chunk);
      return new State(
          row,
          owner.options(),
          goal == null ? null : goal.tier(),
          goals.encodingFor(wanted),
          image,
          stored != null && goals.isMet(wanted, stored),
          stored != null && !stored.encoding().known(),
          damaged,
          stored != null && !damaged && !tiers.isRestored(stored),
          tiers.upload(chunk),
          withheld);
    }

    /**
     * Returns the tier that the chunk must move into or out of, or null if it is where it belongs.
     */
    @Nullable Tier pendingTier() {
      if (image == null) {
        return goal;
      }
      return met && row.replicas().isEmpty() ? null : image.tier();
    }
  }

  ChunkMove(TierContext context, KeyMonitor keys, State state, Runnable done) {
    this.context = context;
    this.keys = keys;
    this.state = state;
    this.row = state.row();
    this.sealedAt = Objects.requireNonNull(row.decision()).at();
    this.live = context.liveServers();
    this.holders = live.stream().filter(each -> row.isValid(each.store())).toList();
    this.done = done;
  }

  /**
   * @param check whether the image must be checked, because it was reported or was damaged at its
   *     last check
   */
  void start(boolean check) {
    Tier goal = state.goal();
    ImageLocation image = state.image();
    ImageRow upload = state.upload();
    if (check && image != null) {
      verify(image, () -> onIntact(image));
    } else if (image != null && state.undescribed() && !state.damaged()) {
      describe(image);
    } else if (upload != null && (goal == null || state.pendingTier() == null)) {
      logIf(
          true, ImageStep.of(Kind.CANCEL, upload.tier(), new ImageId(row.id(), upload.attempt())));
    } else if (state.pendingTier() == null) {
      done.run();
    } else if (image != null && state.met() && state.reliable() && !context.isUnrepairable(image)) {
      verify(image, () -> logIf(isComplete(image), ImageStep.of(Kind.RELEASE, image)));
    } else if (holders.isEmpty()) {
      recall();
    } else if (goal != null) {
      beginUpload(goal, holders.get(0));
    } else if (image != null && holders.size() >= replicasNeeded()) {
      verifyReplicas(image, 0);
    } else {
      done.run();
    }
  }

  /** Records how an adopted image is stored. */
  private void describe(ImageLocation image) {
    if (live.isEmpty()) {
      done.run();
      return;
    }
    context.call(
        live.get(0),
        new ChunkRequest.DescribeImage(image),
        reply -> {
          if (reply instanceof ChunkReply.Encoding found) {
            logIf(true, ImageStep.of(Kind.INTACT, image.withEncoding(found.encoding())));
          } else {
            verify(image, done);
          }
        });
  }

  /** Whether the chunk needs no new image, or one whose key works. */
  private boolean canEncode() {
    ImageEncoding encoding = state.encoding();
    return encoding != null && keys.allows(encoding);
  }

  /**
   * A stripe can be readable although none of its damaged fragments can be rebuilt, if their damage
   * is at different offsets. Its chunk is then recalled, and coded again.
   */
  private void onIntact(ImageLocation image) {
    if (!state.damaged() && holders.isEmpty() && context.isUnrepairable(image)) {
      recall();
    } else {
      logIf(state.damaged(), ImageStep.of(Kind.INTACT, image));
    }
  }

  /** A stripe that is being repaired does not justify the release of replicas. */
  private boolean isComplete(ImageLocation image) {
    return image.fragments().stream()
        .allMatch(fragment ->
            fragment.replicas().stream()
                .anyMatch(replica ->
                    live.stream().anyMatch(each -> each.store().equals(replica.store()))));
  }

  private void beginUpload(Tier tier, ServerRow source) {
    if (!canEncode()) {
      done.run();
      return;
    }
    ImageEncoding encoding = Objects.requireNonNull(state.encoding());
    ErasureCode code = tier.code();
    List<ServerRow> targets =
        code == null ? List.of() : StripeEncoding.place(context, code, sealedAt.length());
    if ((code == null
            ? !context.mayChangeBuckets()
            : !StripeEncoding.isSafe(context, code, targets))
        || !context.health(tier.name()).tryStart(UploadImage.class, context.nanos())) {
      done.run();
      return;
    }
    context.propose(
        List.of(ImageStep.of(Kind.BEGIN, tier.name(), new ImageId(row.id(), 0))),
        applied -> {
          ImageRow upload = context.read(rows -> new TierIndex(rows).upload(row.id()));
          if (!applied || upload == null || !upload.tier().equals(tier.name()) || hasMoved(tier)) {
            done.run();
          } else if (code == null) {
            upload(
                new UploadImage(tier, new ImageId(row.id(), upload.attempt()), sealedAt, encoding),
                source);
          } else {
            new StripeEncoding(context, tier, source, reply -> onReplicaFailed(source, reply), done)
                .start(new ImageId(row.id(), upload.attempt()), sealedAt, encoding, targets);
          }
        });
  }

  /**
   * Whether a move was logged since this definition was read. An upload to the old location would
   * have a higher number than the move, so a restore would look for the tier there.
   */
  private boolean hasMoved(Tier tier) {
    TierRow current = context.read(rows -> new TierIndex(rows).tier(tier.name()));
    return current == null || !current.tier().hasLocationOf(tier);
  }

  private void upload(UploadImage task, ServerRow source) {
    context.run(
        source,
        task,
        reply -> {
          if (reply instanceof ChunkReply.Images stored && stored.images().size() == 1) {
            ImageLocation image =
                new ImageLocation(
                    task.tier(),
                    task.id(),
                    sealedAt,
                    stored.images().get(0).bytes(),
                    List.of(),
                    task.encoding());
            verifyUpload(image, source);
          } else {
            onReplicaFailed(source, reply);
          }
        });
  }

  /** Has another server read the object back, unless there is only one. */
  private void verifyUpload(ImageLocation image, ServerRow source) {
    ServerRow other =
        live.stream()
            .filter(each -> !each.chunkserver().equals(source.chunkserver()))
            .findFirst()
            .orElse(source);
    context.call(
        other,
        new VerifyImage(image),
        reply -> {
          context.health(image.tier().name()).recordUpload(other, reply, context.nanos());
          if (TierContext.isRefused(reply, Code.CORRUPT)) {
            context.suspectReplica(source.store(), row.id());
          }
          if (context.read(rows -> new ChunkIndex(rows).row(row.id())) == null) {
            // The chunk was freed meanwhile, and the deletion of its object may have preceded the
            // upload.
            logIf(true, ImageStep.of(Kind.ORPHAN, image.tier().name(), image.id()));
          } else {
            logIf(reply instanceof ChunkReply.Done, ImageStep.of(Kind.RELEASE, image));
          }
        });
  }

  /** Checks the chunk's own image, and logs it if it has become damaged. */
  private void verify(ImageLocation image, Runnable ifIntact) {
    if (live.isEmpty()
        || !keys.allows(image.encoding())
        || context.health(image.tier().name()).isFailing(ChunkRequest.ListImages.class)) {
      done.run();
      return;
    }
    context.call(
        live.get(0),
        new VerifyImage(image),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            ifIntact.run();
            return;
          }
          String problem =
              reply instanceof Refused refused && isOfImage(refused) ? refused.message() : null;
          boolean news = !state.damaged() && problem != null;
          if (problem != null) {
            context.health(image.tier().name()).recordDamage(problem);
          }
          if (news) {
            LOG.error("{}", problem);
          }
          logIf(news, ImageStep.of(Kind.DAMAGED, image));
        });
  }

  /** An object that the bucket refuses to serve counts as damaged until it is served again. */
  private static boolean isOfImage(Refused refused) {
    return refused.code() == Code.CORRUPT
        || (refused.code() == Code.UNAVAILABLE
            && refused.detail() == ChunkRequest.TierTask.OBJECT_REFUSED);
  }

  /**
   * Makes the first replica from the image. Re-replication then makes the others. An object is
   * tried first, because a copy that cannot succeed would hold up the other recalls.
   */
  private void recall() {
    ImageLocation image = state.image();
    boolean copying = live.stream().anyMatch(each -> row.isReplica(each.store()));
    ServerRow target = recallTarget();
    if (image == null
        || state.damaged()
        || copying
        || target == null
        || !keys.allows(image.encoding())
        || !canEncode()
        || context.health(image.tier().name()).isFailing(ChunkRequest.ListImages.class)) {
      done.run();
    } else if (image.tier().isCode()) {
      orderCopy(target);
    } else {
      context.call(
          target,
          TierSweep.listingAt(image.tier(), image.id()),
          reply -> {
            if (!(reply instanceof ChunkReply.Images page)) {
              done.run();
            } else if (page.refusal().isEmpty()) {
              orderCopy(recallTarget());
            } else {
              verify(image, () -> orderCopy(recallTarget()));
            }
          });
    }
  }

  private @Nullable ServerRow recallTarget() {
    return live.stream()
        .filter(each -> context.acceptsReplica(each, sealedAt.length()) && hasRoomForOrder(each))
        .findFirst()
        .orElse(null);
  }

  private void orderCopy(@Nullable ServerRow target) {
    if (target == null) {
      done.run();
    } else {
      CopyPlan plan = new CopyPlan(row.id(), new Candidate(target.store(), target.generation()));
      context.propose(new Command.PlanCopies(List.of(plan)), applied -> done.run());
    }
  }

  /** Leaves room for the copies that restore lost replicas. */
  private boolean hasRoomForOrder(ServerRow server) {
    return context.read(
            rows -> new ChunkIndex(rows).copies(server.store(), RECALLS_PER_SERVER).size())
        < RECALLS_PER_SERVER;
  }

  /** A cluster with fewer chunkservers than the replication cannot reach it. */
  private long replicasNeeded() {
    long chunkservers =
        live.stream()
            .filter(each -> row.isValid(each.store()) || context.acceptsReplica(each, 0))
            .map(ServerRow::chunkserver)
            .distinct()
            .count();
    return Math.max(
        state.options().minimumReplicas(), Math.min(state.options().replication(), chunkservers));
  }

  private void verifyReplicas(ImageLocation image, int verified) {
    if (verified == holders.size()) {
      invariant(verified > 0, "the image of %s would be dropped without a replica", row.id());
      logIf(
          true,
          new ImageStep(
              Kind.DROP,
              image.tier().name(),
              image.id(),
              0,
              holders.stream().map(ServerRow::store).toList(),
              List.of(),
              ImageEncoding.PLAIN));
      return;
    }
    ServerRow holder = holders.get(verified);
    long timeout = VERIFY_NANOS_MIN + VERIFY_NANOS_PER_BYTE * sealedAt.length();
    context.call(
        holder,
        new ChunkRequest.Verify(row.id(), sealedAt),
        timeout,
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            verifyReplicas(image, verified + 1);
          } else {
            onReplicaFailed(holder, reply);
          }
        });
  }

  /**
   * Removes a bad replica if the image can replace it, and otherwise leaves it to the usual repair.
   */
  private void onReplicaFailed(ServerRow holder, ChunkReply reply) {
    ImageLocation image = state.image();
    if (Stream.of(Code.NOT_HERE, Code.CORRUPT, Code.DIVERGED)
        .noneMatch(each -> TierContext.isRefused(reply, each))) {
      done.run();
    } else if (image != null && !state.damaged()) {
      Runnable dismiss =
          () ->
              context.propose(
                  new Command.DismissReplica(row.id(), holder.store(), 0), applied -> done.run());
      if (TierContext.isRefused(reply, Code.NOT_HERE)) {
        dismiss.run();
      } else {
        verify(image, dismiss);
      }
    } else {
      context.suspectReplica(holder.store(), row.id());
      done.run();
    }
  }

  /** Ends the move, after logging the step if the condition holds. */
  private void logIf(boolean condition, ImageStep step) {
    if (condition) {
      context.propose(List.of(step), applied -> done.run());
    } else {
      done.run();
    }
  }
}
