package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.ops.http.health.Problem;
import java.util.HashSet;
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
        merged.withArray("problems").add(each);
        if (merged.path("health").asText().equals(Problem.HEALTHY)) {
          merged.put("health", Problem.DEGRADED);
        }
      }
    }
  }

  String status() {
    return document.path("health").asText();
  }

  boolean isHealthy() {
    return status().equals(Problem.HEALTHY);
  }
}
