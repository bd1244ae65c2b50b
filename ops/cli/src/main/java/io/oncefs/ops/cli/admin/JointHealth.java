package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.ops.http.health.Problem;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * How the cluster is, by what its masters say. Only the leader knows how the chunks stand: without
 * its answer the cluster is never healthy, at best it is not known how it is. And only each master
 * knows that its disk is full.
 *
 * @param document in the form of {@code /v1/cluster/health}
 */
record JointHealth(JsonNode document) {
  private static final String UNKNOWN = "UNKNOWN";

  /** From the answers of at least one master. */
  static JointHealth of(Map<String, JsonNode> answers) {
    ObjectNode joint = Masters.preferLeader(answers).deepCopy();
    answers.values().forEach(each -> addOwn(joint, each));
    if (!Masters.isLeaders(joint) && !joint.path("health").asText().equals(Problem.UNHEALTHY)) {
      joint.put("health", UNKNOWN);
    }
    return new JointHealth(joint);
  }

  /** What this master says of itself. */
  private static void addOwn(ObjectNode joint, JsonNode answer) {
    Set<JsonNode> known = new HashSet<>();
    joint.path("problems").forEach(known::add);
    for (JsonNode each : answer.path("problems")) {
      if (each.path("code").asText().equals(Problem.MASTER_DISK_FULL) && known.add(each)) {
        joint.withArray("problems").add(each);
        if (joint.path("health").asText().equals(Problem.HEALTHY)) {
          joint.put("health", Problem.DEGRADED);
        }
      }
    }
  }

  String inOneWord() {
    return document.path("health").asText();
  }

  boolean isHealthy() {
    return inOneWord().equals(Problem.HEALTHY);
  }
}
