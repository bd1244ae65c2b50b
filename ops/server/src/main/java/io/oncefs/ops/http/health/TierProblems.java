package io.oncefs.ops.http.health;

import io.oncefs.common.Printable;
import io.oncefs.ops.text.Counted;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports tiers and erasure codes that cannot take chunks, images that are damaged or missing, and
 * keys that cannot be used.
 */
final class TierProblems {
  private TierProblems() {}

  static List<Problem> of(MasterReply.Tiers status, String confirmAdvice) {
    List<Problem> problems = new ArrayList<>(ofRestore(status, confirmAdvice));
    for (TierStatus each : status.tiers()) {
      boolean coded = each.tier().isCode();
      String tier =
          coded
              ? "erasure code " + each.tier().name()
              : "tier " + each.tier().name() + " (" + each.tier().url() + ")";
      if (!each.error().isEmpty()) {
        problems.add(
            new Problem(
                "TIER_FAILING",
                1,
                Problem.DEGRADED,
                tier + " fails: " + each.error(),
                coded
                    ? "restart or add chunkservers; until then, new chunks stay replicated and lost"
                        + " fragments may not be rebuilt"
                    : "check the object store, its lifecycle rules, and the chunkservers'"
                        + " credentials for it; appends and reads of replicated chunks"
                        + " continue"));
      }
      if (each.damaged() > 0) {
        problems.add(
            new Problem(
                "TIER_DAMAGED",
                each.damaged(),
                Problem.UNHEALTHY,
                tier
                    + " has "
                    + Counted.of(
                        each.damaged(), coded ? "unreadable stripe" : "damaged or missing object")
                    + (each.damage().isEmpty() ? "" : "; for example, " + each.damage()),
                (coded
                        ? "restart the chunkservers that held their fragments"
                        : "restore the objects in the bucket")
                    + ", or delete their files; to find them: oncefs fsck /"));
      }
      if (!each.refusedDeletion().isEmpty()) {
        problems.add(
            new Problem(
                "TIER_KEEPS_OBJECTS",
                1,
                Problem.DEGRADED,
                tier
                    + " cannot delete some of its unused objects; for example, "
                    + each.refusedDeletion(),
                "remove the objects' locks, or permit the credentials to delete; the deletions are"
                    + " retried"));
      }
    }
    status.keys().forEach(each -> problems.addAll(ofKey(each)));
    status.keys().stream()
        .map(KeyStatus::warning)
        .filter(each -> !each.isEmpty())
        .findFirst()
        .ifPresent(warning ->
            problems.add(
                new Problem(
                    "KEY_TOKEN_EXPIRING",
                    1,
                    Problem.DEGRADED,
                    warning,
                    "put a new token into that file on every chunkserver, or encrypted chunks"
                        + " will be unreadable; a periodic token can be renewed without end")));
    return problems;
  }

  private static List<Problem> ofKey(KeyStatus key) {
    if (!key.error().isEmpty()) {
      return List.of(
          new Problem(
              "KEY_UNAVAILABLE",
              1,
              Problem.DEGRADED,
              key.error() + "; it encrypts " + Counted.of(key.chunks(), "chunk"),
              remedy(key.cause()) + "; appends and reads of other chunks continue"));
    }
    return key.state() == KeyStatus.State.DESTROYED && key.chunks() > 0
        ? List.of(
            new Problem(
                "KEY_DESTROYED",
                key.chunks(),
                Problem.DEGRADED,
                key.key()
                    + " was destroyed, and still encrypts "
                    + Counted.of(key.chunks(), "chunk"),
                "delete their files, also from the trash and from snapshots; `oncefs du --tiers"
                    + " PATH` shows the keys"))
        : List.of();
  }

  private static String remedy(KeyStatus.Cause cause) {
    return switch (cause) {
      case UNKNOWN -> "restore the key file or the key server";
      case REFUSED ->
          "access is refused, which does not mean that the key is lost: replace the chunkserver's"
              + " Vault token if it has expired or was revoked, or correct its policy";
      case LOST ->
          "the key is missing or was replaced: check the mount and the namespace, or restore Vault"
              + " or the key file from a backup, because a new key cannot read the chunks";
      case OUTAGE ->
          "the key server is out of service: start or unseal Vault, or repair the connection to it";
    };
  }

  private static List<Problem> ofRestore(MasterReply.Tiers status, String confirmAdvice) {
    List<Problem> problems = new ArrayList<>();
    if (status.hasPausedBuckets()) {
      problems.add(
          new Problem(
              "RESTORE_UNCONFIRMED",
              1,
              Problem.DEGRADED,
              "the masters were restored, so nothing is uploaded to or deleted from a bucket",
              confirmAdvice));
    }
    status.awaitedLocations().forEach(each -> problems.add(missingLocation(each)));
    List<String> unlocated = new ArrayList<>(status.awaitedTiers());
    status.awaitedLocations().forEach(each -> unlocated.remove(each.name()));
    for (String each : unlocated) {
      problems.add(
          new Problem(
              "TIER_UNDEFINED",
              1,
              Problem.UNHEALTHY,
              "the end of a recovered file may be in "
                  + (each.isEmpty()
                      ? "a tier that the backup lacks, because a chunkserver cannot list its tiers"
                      : "the tier " + Printable.of(each) + ", which the backup lacks")
                  + "; recovered files cannot be written meanwhile, and some cannot be read",
              each.isEmpty()
                  ? "the leading master's log names the chunkserver and the cause; correct its"
                      + " file tier-credentials or tier-uploads"
                  : "define the tier again with `oncefs tier set`, or, if it was never used, remove"
                      + " its section from every chunkserver's tier-credentials file"));
    }
    return problems;
  }

  private static Problem missingLocation(Tier tier) {
    return new Problem(
        "TIER_UNDEFINED",
        1,
        Problem.UNHEALTHY,
        "the tier "
            + tier.name()
            + " was in "
            + tier.url()
            + (tier.endpoint().isEmpty() ? "" : " at " + tier.endpoint())
            + " after the backup, and no tier has that location now; recovered files cannot be"
            + " written meanwhile, and some cannot be read",
        "run `oncefs tier set "
            + tier.name()
            + " "
            + tier.url()
            + (tier.endpoint().isEmpty() ? "" : " --endpoint " + tier.endpoint())
            + " --region "
            + tier.region()
            + " --min-size "
            + tier.minChunkBytes()
            + "`; if that is refused, see the manual's page reference/recovery.md");
  }
}
