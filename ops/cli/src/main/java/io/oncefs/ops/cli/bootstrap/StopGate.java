package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.ops.text.Counted;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides from the leader's status whether the cluster can tolerate stopping one more server. Each
 * method returns the reason against it, or an empty string if there is none.
 */
final class StopGate {
  /** Three heartbeat intervals. The lease of a dead server lasts longer, so it is not used here. */
  private static final long FRESH_MILLIS_MAX = 3_000;

  private StopGate() {}

  /**
   * Checks whether a master may stop. A quorum of one or two tolerates no failure, so then all of
   * them must be healthy.
   *
   * @param status the leader's {@code /raft/status}
   */
  static String master(JsonNode status) {
    JsonNode quorum = status.path("quorum");
    int voters = quorum.path("voters").asInt();
    int required = quorum.path("required").asInt();
    if (quorum.path("failureTolerance").asInt() >= Math.min(1, voters - required)) {
      return "";
    }
    List<String> unreachable = new ArrayList<>();
    for (JsonNode each : status.path("peers")) {
      if (each.path("voter").asBoolean() && !each.path("healthy").asBoolean()) {
        unreachable.add(each.path("id").asText() + " (" + each.path("address").asText() + ")");
      }
    }
    return "the other masters are needed for a majority, and the leader has no contact with "
        + String.join(", ", unreachable);
  }

  /**
   * Checks whether the chunkserver at this address may stop. If the cluster has no more
   * chunkservers than a new chunk needs, all the others must be available.
   *
   * @param summary the leader's {@code /v1/chunks/summary}
   * @param servers the leader's {@code /v1/servers}
   */
  static String chunkserver(JsonNode summary, JsonNode servers, String address) {
    if (!summary.path("counted").asBoolean()) {
      return "the leader has not counted the chunks yet";
    }
    long atRisk = summary.path("oneReplica").asLong() + summary.path("unavailable").asLong();
    if (atRisk > 0) {
      return Counted.of(atRisk, "chunk has", "chunks have")
          + " at most one good replica, or no fragment to spare: the repair must finish first";
    }
    if (summary.path("silentStores").asLong() > 0) {
      return "a chunkserver has just stopped answering, and the leader has not yet counted the"
          + " chunks that this puts at risk";
    }
    long openShort = summary.path("openShort").asLong();
    if (openShort > 0) {
      return Counted.of(openShort, "open chunk needs", "open chunks need")
          + " more replicas first, or appends would stall";
    }
    Set<String> liveAddresses = new HashSet<>();
    for (JsonNode each : servers) {
      if (each.path("live").asBoolean()) {
        liveAddresses.add(each.path("address").asText());
      }
    }
    // The disks of one chunkserver count once.
    Map<String, String> firstAddresses = new LinkedHashMap<>();
    Set<String> accepting = new HashSet<>();
    String own = "";
    for (JsonNode each : servers) {
      String storeAddress = each.path("address").asText();
      String http = each.path("http").asText();
      String chunkserver = http.isEmpty() ? storeAddress : http;
      boolean replaced = !each.path("live").asBoolean() && liveAddresses.contains(storeAddress);
      if (storeAddress.equals(address)) {
        own = chunkserver;
      } else if (!replaced && !each.path("duty").asText().equals("LEFT")) {
        firstAddresses.putIfAbsent(chunkserver, storeAddress);
        if (acceptsNewChunks(each)) {
          accepting.add(chunkserver);
        }
      }
    }
    firstAddresses.remove(own);
    int others = firstAddresses.size();
    firstAddresses.keySet().removeAll(accepting);
    List<String> missing = List.copyOf(firstAddresses.values());
    int needed = Math.min(others, summary.path("minimumReplicas").asInt());
    return others - missing.size() >= needed
        ? ""
        : "a new chunk needs "
            + needed
            + " other chunkservers, and none can be placed on "
            + String.join(", ", missing);
  }

  private static boolean acceptsNewChunks(JsonNode server) {
    long age = server.path("heartbeatAgeMs").asLong();
    return server.path("duty").asText().equals("IN_SERVICE") && age >= 0 && age <= FRESH_MILLIS_MAX;
  }
}
