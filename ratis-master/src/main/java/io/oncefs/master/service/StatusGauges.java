package io.oncefs.master.service;

import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.seal.SealStatus;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.protocol.tier.TierStatus;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Exposes the numbers of a {@link NodeStatus} as metrics. */
final class StatusGauges {
  private StatusGauges() {}

  static void register(MasterMetrics metrics, Supplier<NodeStatus> status) {
    gauge(metrics, status, "leader-known", each -> flag(each.log().leader() != null));
    gauge(metrics, status, "leader-ready", each -> flag(each.log().leaderReady()));
    gauge(metrics, status, "term", each -> each.log().term());
    gauge(metrics, status, "feature-level", each -> each.featureLevel().number());
    gauge(metrics, status, "apply-lag", each -> each.log().log().applyLag());
    gauge(metrics, status, "has-room", each -> flag(each.log().hasRoom()));
    gauge(metrics, status, "counted", each -> flag(each.counted()));
    gauge(metrics, status, "chunks-open", each -> each.counts().openChunks());
    gauge(metrics, status, "chunks-ever", each -> each.counts().chunksEver());
    gauge(metrics, status, "files-ever", each -> each.counts().filesEver());
    gauge(metrics, status, "seals-unconfirmed", each -> each.counts().unconfirmedSeals());
    counted(metrics, status, "chunks-sealed", each -> each.repair().chunks());
    counted(metrics, status, "chunks-under-goal", each -> each.repair().underGoal());
    counted(metrics, status, "chunks-with-one-replica", each -> each.repair().lastCopy());
    counted(metrics, status, "chunks-unavailable", each -> each.repair().unavailable());
    counted(metrics, status, "chunks-sharing-rack", each -> each.repair().sharingRack());
    counted(metrics, status, "chunks-damaged", each -> each.repair().damaged());
    counted(metrics, status, "copies-waiting", each -> each.repair().waiting());
    gauge(metrics, status, "transactions-undecided", each -> each.transactions().undecided());
    gauge(metrics, status, "transactions-stuck", each -> each.transactions().stuck());
    gauge(
        metrics,
        status,
        "transaction-age-max-seconds",
        each -> each.transactions().oldestAgeMillis() / 1_000);
    gauge(metrics, status, "transaction-staged-bytes", each -> each.transactions().stagedBytes());
    for (TransactionStatus.State outcome : TransactionStatus.State.values()) {
      if (outcome.isDecided()) {
        metrics.counter(
            "transactions{outcome=" + outcome.name().toLowerCase(Locale.ROOT) + "}",
            () -> status.get().transactions().outcomes().getOrDefault(outcome, 0L));
      }
    }
    gauge(
        metrics,
        status,
        "tier-bytes",
        each -> sum(each, tier -> tier.tier().isCode() ? 0 : tier.bytes()));
    gauge(
        metrics,
        status,
        "coded-bytes",
        each -> sum(each, tier -> tier.tier().isCode() ? tier.bytes() : 0));
    gauge(metrics, status, "tier-backlog-bytes", each -> sum(each, TierStatus::backlogBytes));
    gauge(metrics, status, "tier-images-damaged", each -> sum(each, TierStatus::damaged));
    gauge(metrics, status, "tier-objects-to-delete", each -> sum(each, TierStatus::toDelete));
    gauge(
        metrics, status, "tiers-failing", each -> sum(each, tier -> flag(!tier.error().isEmpty())));
    gauge(
        metrics,
        status,
        "keys-unavailable",
        each -> each.tiers().keys().stream().filter(key -> !key.error().isEmpty()).count());
    gauge(metrics, status, "replicated-bytes", each -> Math.max(0, each.tiers().replicatedBytes()));
    gauge(metrics, status, "feed-bytes", each -> each.counts().feedBytes());
    gauge(metrics, status, "mirrors", each -> each.mirrors().count());
    gauge(metrics, status, "mirrors-copying", each -> each.mirrors().copying());
    gauge(metrics, status, "mirrors-failing", each -> each.mirrors().failing());
    gauge(metrics, status, "mirror-lag-seconds", each -> each.mirrors().lagMillis() / 1_000);
    gauge(metrics, status, "mirror-skipped-bytes", each -> each.mirrors().skippedBytes());
    gauge(metrics, status, "mirror-skipped-entries", each -> each.mirrors().skippedEntries());
    gauge(metrics, status, "archive-lag-seconds", each -> each.archive().lagMillis() / 1_000);
    gauge(metrics, status, "salvaging", each -> flag(each.salvage().holdsFiles()));
    gauge(metrics, status, "trashed", each -> each.counts().trashed());
    gauge(metrics, status, "copies-arriving", each -> each.counts().arrivingCopies());
    gauge(metrics, status, "deleted-trees", each -> each.counts().deletedTrees());
    gauge(metrics, status, "garbage-copies", each -> each.counts().garbageCopies());
    gauge(metrics, status, "requests-remembered", each -> each.counts().requests());
    counted(metrics, status, "chunkservers-unlisted", NodeStatus::unlistedServers);
    gauge(metrics, status, "chunkservers{state=live}", StatusGauges::live);
    gauge(
        metrics, status, "chunkservers{state=silent}", each -> each.servers().size() - live(each));
    gauge(
        metrics,
        status,
        "heartbeat-age-max-ms",
        each -> each.servers().stream().mapToLong(ServerInfo::heartbeatAgeMillis).max().orElse(0));
    gauge(metrics, status, "seals-under-way", each -> each.seals().size());
    gauge(
        metrics,
        status,
        "seal-age-max-ms",
        each -> each.seals().stream().mapToLong(SealStatus::ageMillis).max().orElse(0));
  }

  private static long flag(boolean holds) {
    return holds ? 1 : 0;
  }

  private static long sum(NodeStatus status, ToLongFunction<TierStatus> value) {
    return status.tiers().tiers().stream().mapToLong(value).sum();
  }

  private static long live(NodeStatus status) {
    return status.servers().stream().filter(ServerInfo::live).count();
  }

  private static void gauge(
      MasterMetrics metrics,
      Supplier<NodeStatus> status,
      String name,
      ToLongFunction<NodeStatus> value) {
    metrics.gauge(name, () -> value.applyAsLong(status.get()));
  }

  /**
   * Registers a gauge that has a value only after the leader's first scan. A zero elsewhere would
   * suggest that all is well.
   */
  private static void counted(
      MasterMetrics metrics,
      Supplier<NodeStatus> status,
      String name,
      ToLongFunction<NodeStatus> value) {
    metrics.gauge(
        name,
        () -> {
          NodeStatus now = status.get();
          return now.counted() ? value.applyAsLong(now) : null;
        });
  }
}
