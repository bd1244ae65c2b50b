package io.oncefs.master.leader.tier;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.Position;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.command.ImageStep.Kind;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FragmentLocation;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Codes one chunk: it chooses a chunkserver for each fragment, has a replica write the stripe, and
 * has another server check it. Only then are the replicas released.
 */
final class StripeEncoding {
  private final TierContext context;
  private final Tier tier;
  private final ServerRow source;
  private final Consumer<ChunkReply> onSourceFailed;
  private final Runnable done;

  /**
   * @param source a live holder of a valid replica
   * @param onSourceFailed ends the attempt instead of {@code done}, with the source's refusal
   */
  StripeEncoding(
      TierContext context,
      Tier tier,
      ServerRow source,
      Consumer<ChunkReply> onSourceFailed,
      Runnable done) {
    this.context = context;
    this.tier = tier;
    this.source = source;
    this.onSourceFailed = onSourceFailed;
    this.done = done;
  }

  /**
   * Chooses stores on different chunkservers, spread evenly over their racks. Returns fewer than
   * the code needs if there are no more.
   */
  static List<ServerRow> place(TierContext context, ErasureCode code, long chunkBytes) {
    List<ServerRow> candidates = new ArrayList<>(context.liveServers());
    candidates.removeIf(each -> !context.acceptsReplica(each, chunkBytes / code.data()));
    Map<String, Integer> inRack = new HashMap<>();
    List<ServerRow> chosen = new ArrayList<>();
    while (chosen.size() < code.fragments() && !candidates.isEmpty()) {
      ServerRow next =
          Collections.min(
              candidates, Comparator.comparing(each -> inRack.getOrDefault(each.rackOrHost(), 0)));
      chosen.add(next);
      inRack.merge(next.rackOrHost(), 1, Integer::sum);
      candidates.removeIf(each -> each.chunkserver().equals(next.chunkserver()));
    }
    return chosen;
  }

  /** Returns whether these targets are enough, and as safe from the loss of a rack as replicas. */
  static boolean isSafe(TierContext context, ErasureCode code, List<ServerRow> targets) {
    return targets.size() == code.fragments()
        && (survivesRack(code, targets) || inSeveralRacks(context).isEmpty());
  }

  /** Returns whether a stripe on these chunkservers could be read after the loss of any rack. */
  private static boolean survivesRack(ErasureCode code, List<ServerRow> servers) {
    return chunkserversByRack(servers).stream()
            .mapToInt(each -> Math.min(each.size(), code.parity()))
            .sum()
        >= code.fragments();
  }

  /**
   * Returns the chunkservers that are not leaving, if they are in several racks. Otherwise it
   * returns none.
   */
  private static List<ServerRow> inSeveralRacks(TierContext context) {
    List<ServerRow> staying = context.stayingServers();
    return chunkserversByRack(staying).size() > 1 ? staying : List.of();
  }

  /** Returns whether the cluster's replicas survive the loss of a rack, but no stripe could. */
  static boolean lacksRacks(TierContext context, ErasureCode code) {
    List<ServerRow> servers = inSeveralRacks(context);
    return servers.stream().map(ServerRow::chunkserver).distinct().count() >= code.fragments()
        && !survivesRack(code, servers);
  }

  private static Collection<Set<String>> chunkserversByRack(List<ServerRow> servers) {
    return servers.stream()
        .collect(
            Collectors.groupingBy(
                ServerRow::rackOrHost,
                Collectors.mapping(ServerRow::chunkserver, Collectors.toSet())))
        .values();
  }

  /** Writes the stripe with this id to these stores. */
  void start(ImageId id, Position sealedAt, ImageEncoding encoding, List<ServerRow> targets) {
    invariant(
        targets.stream().map(ServerRow::chunkserver).distinct().count() == targets.size(),
        "two fragments of %s would share a chunkserver",
        id);
    List<FragmentLocation> fragments =
        targets.stream()
            .map(each ->
                new FragmentLocation(
                    Position.ZERO,
                    List.of(new ReplicaLocation(each.store(), each.generation(), each.address()))))
            .toList();
    ImageLocation plan = new ImageLocation(tier, id, sealedAt, 0, fragments, encoding);
    context.call(
        source,
        new ChunkRequest.EncodeImage(plan),
        reply -> {
          if (reply instanceof ChunkReply.Stripe written) {
            verify(
                written.image(),
                targets.stream()
                    .filter(each -> !each.chunkserver().equals(source.chunkserver()))
                    .findFirst()
                    .orElse(source));
          } else {
            if (reply instanceof ChunkReply.Refused refused
                && refused.code() == ChunkReply.Refused.Code.UNAVAILABLE) {
              context.health(tier.name()).recordUpload(source, reply, context.nanos());
            }
            abandon(plan, () -> onSourceFailed.accept(reply));
          }
        });
  }

  private void verify(ImageLocation image, ServerRow verifier) {
    context.call(
        verifier,
        new ChunkRequest.VerifyStripe(image),
        reply -> {
          context.health(tier.name()).recordUpload(verifier, reply, context.nanos());
          if (reply instanceof ChunkReply.Done) {
            release(image);
            return;
          }
          if (TierContext.isRefused(reply, ChunkReply.Refused.Code.CORRUPT)) {
            context.suspectReplica(source.store(), image.id().chunk());
          }
          abandon(image, done);
        });
  }

  private void release(ImageLocation image) {
    context.propose(
        List.of(ImageStep.ofStripe(Kind.RELEASE, image)),
        applied -> {
          if (applied) {
            done.run();
          } else {
            abandon(image, done);
          }
        });
  }

  /** Has no effect if the stripe has become the chunk's image after all. */
  private void abandon(ImageLocation image, Runnable then) {
    context.propose(List.of(ImageStep.ofStripe(Kind.CANCEL, image)), applied -> then.run());
  }
}
