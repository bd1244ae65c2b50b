package io.oncefs.master.leader.tier;

import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.model.row.TierRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tries the bucket of a tier before the tier is defined or changed. */
final class TierProbe {
  private final TierContext context;
  private final Tier tier;
  private final boolean repeatsMove;
  private final Consumer<@Nullable Failed> answer;

  /**
   * @param repeatsMove whether the lost masters had moved the tier to this location
   * @param answer receives the first failure, or null if there is none
   */
  TierProbe(
      TierContext context, Tier tier, boolean repeatsMove, Consumer<@Nullable Failed> answer) {
    this.context = context;
    this.tier = tier;
    this.repeatsMove = repeatsMove;
    this.answer = answer;
  }

  /** Has every live chunkserver try the bucket. They only list it if they may not change it. */
  void start() {
    List<ServerRow> live = context.liveServers();
    if (live.isEmpty()) {
      answer.accept(
          new Failed(Failed.Code.UNAVAILABLE, "no chunkserver is live to try the bucket"));
    }
    ChunkRequest request =
        context.mayChangeBuckets()
            ? new ChunkRequest.ProbeTier(tier)
            : new ChunkRequest.ListImages(tier, "", 1);
    Set<ServerRow> awaited = new HashSet<>(live);
    for (ServerRow server : live) {
      context.call(
          server,
          request,
          reply -> {
            if (!awaited.remove(server)) {
              return;
            }
            if (reply instanceof ChunkReply.Refused refused) {
              awaited.clear();
              answer.accept(failure(server, refused));
            } else if (awaited.isEmpty()) {
              requireImages(server);
            }
          });
    }
  }

  private Failed failure(ServerRow server, ChunkReply.Refused refused) {
    return new Failed(
        refused.detail() == ChunkRequest.TierTask.BUCKET_FAILED
            ? Failed.Code.INVALID
            : Failed.Code.UNAVAILABLE,
        "chunkserver " + server.address() + " cannot use " + tier.url() + ": " + refused.message());
  }

  /** A tier that holds chunks may get another endpoint only if that leads to the same objects. */
  private void requireImages(ServerRow server) {
    TierRow current = context.read(rows -> new TierIndex(rows).tier(tier.name()));
    if (current == null || current.images() == 0 || repeatsMove) {
      inspect(server);
      return;
    } else if (!current.tier().url().equals(tier.url())) {
      answer.accept(new Failed(Failed.Code.INVALID, TierIndex.moveRefusal(current.tier())));
      return;
    }
    boolean moved = !current.tier().endpoint().equals(tier.endpoint());
    ImageId sample = moved ? context.read(rows -> new TierIndex(rows).anyImage(tier.name())) : null;
    if (sample == null) {
      inspect(server);
      return;
    }
    context.call(
        server,
        TierSweep.listingAt(tier, sample),
        reply -> {
          if (!(reply instanceof ChunkReply.Images page)) {
            answer.accept(new Failed(Failed.Code.UNAVAILABLE, "the bucket could not be listed"));
          } else if (page.images().stream().anyMatch(each -> each.id().equals(sample))) {
            inspect(server);
          } else {
            answer.accept(
                new Failed(
                    Failed.Code.INVALID,
                    "tier "
                        + tier.name()
                        + " has objects that this endpoint lacks, such as "
                        + sample.name()
                        + "; to move them, define another tier and change the policies"));
          }
        });
  }

  /** Refuses a bucket that would take the objects away. Its other settings only cost space. */
  private void inspect(ServerRow server) {
    context.call(
        server,
        new ChunkRequest.InspectBucket(tier),
        reply -> {
          if (!(reply instanceof ChunkReply.Refused refused)) {
            context.health(tier.name()).recordInspection(reply);
            answer.accept(null);
          } else if (TierHealth.isExpiring(refused)) {
            answer.accept(
                new Failed(
                    Failed.Code.INVALID,
                    refused.message() + "; remove that rule, or limit it to another prefix"));
          } else {
            answer.accept(failure(server, refused));
          }
        });
  }
}
