package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.ops.http.health.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The health of the cluster, merged from the replies of all masters. Only the leader knows the
 * state of the chunks, so without its reply the health is unknown at best. A full disk is known
 * only to the master that owns it.
 *
 * @param document in the format of {@code /v1/cluster/health}
 */
record MergedHealth(JsonNode document) {
  private static final String UNKNOWN = "UNKNOWN";

  /** Merges the replies, of which there must be at least one. */
  static MergedHealth of(Map<String, JsonNode> replies) {
    ObjectNode merged = Masters.preferLeader(replies).deepCopy();
    replies.values().forEach(each -> addLocalProblems(merged, each));
    if (Masters.isFromLeader(merged)) {
      replies.forEach((master, reply) -> compareArchives(merged, master, reply.path("archive")));
    }
    if (!Masters.isFromLeader(merged)
        && !merged.path("health").asText().equals(Problem.UNHEALTHY)) {
      merged.put("health", UNKNOWN);
    }
    return new MergedHealth(merged);
  }

  /** Adds the problems that only this master knows about itself. */
  private static void addLocalProblems(ObjectNode merged, JsonNode reply) {
    Set<JsonNode> known = new HashSet<>();
    merged.path("problems").forEach(known::add);
    for (JsonNode each : reply.path("problems")) {
      if (each.path("code").asText().equals(Problem.MASTER_DISK_FULL) && known.add(each)) {
        addDegraded(merged, each);
      }
    }
  }

  /** Reports a master that could not continue the leader's archive. */
  private static void compareArchives(ObjectNode merged, String master, JsonNode archive) {
    JsonNode leaders = merged.path("archive");
    boolean sameLocation = locationOf(archive).equals(locationOf(leaders));
    if (archive.isMissingNode()
        || leaders.isMissingNode()
        || (sameLocation && archive.path("key").equals(leaders.path("key")))) {
      return;
    }
    String difference =
        !sameLocation
            ? "another value of oncefs.master.archive than the leader"
            : archive.path("key").asText().isEmpty()
                ? "no readable key for the archive"
                : "another key for the archive than the leader";
    String fix =
        sameLocation
            ? "copy the file archive-key that can read the archive to every master"
            : "give every master the same value, and restart those that you change";
    addDegraded(
        merged,
        new ObjectMapper()
            .valueToTree(
                new Problem(
                    "ARCHIVE_MISMATCH",
                    1,
                    Problem.DEGRADED,
                    "the master at " + master + " has " + difference,
                    fix)));
  }

  private static String locationOf(JsonNode archive) {
    return archive.path("location").asText();
  }

  private static void addDegraded(ObjectNode merged, JsonNode problem) {
    merged.withArray("problems").add(problem);
    if (merged.path("health").asText().equals(Problem.HEALTHY)) {
      merged.put("health", Problem.DEGRADED);
    }
  }

  String status() {
    return document.path("health").asText();
  }

  boolean isHealthy() {
    return status().equals(Problem.HEALTHY);
  }

  /**
   * Whether nothing is wrong with the servers or the data. Any user can fill a quota or a feed, or
   * send a bad batch, which must not hold up a restart.
   */
  boolean isHealthyApartFromSizes() {
    List<String> codes = document.path("problems").findValuesAsText("code");
    return isHealthy()
        || (!codes.isEmpty()
            && codes.stream()
                .allMatch(Set.of("QUOTA_FULL", "MIRROR_FEED_SHORT", "INGEST_REFUSED")::contains));
  }
}
