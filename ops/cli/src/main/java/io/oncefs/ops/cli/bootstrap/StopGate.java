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
 * Whether the cluster can do without one more server, by what its leading master says. Each answer
 * is what speaks against stopping it; empty if nothing does.
 */
final class StopGate {
  /** Three heartbeats: a lease runs on for longer after a server has died. */
  private static final long FRESH_MILLIS_MAX = 3_000;

  /** Leaders of older versions do not say how many a new chunk needs. */
  private static final int MINIMUM_USUAL = 2;

  private StopGate() {}

  /**
   * One of the masters. Where there are one or two, none can be missed: then all have to answer.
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
    List<String> silent = new ArrayList<>();
    for (JsonNode each : status.path("peers")) {
      if (each.path("voter").asBoolean() && !each.path("healthy").asBoolean()) {
        silent.add(each.path("id").asText() + " (" + each.path("address").asText() + ")");
      }
    }
    return "the other masters are needed for a majority, and the leader has no contact with "
        + String.join(", ", silent);
  }

  /**
   * The chunkserver at this address. Where there are no more than a new chunk needs, the others all
   * have to be there.
   *
   * @param summary the leader's {@code /v1/chunks/summary}
   * @param servers its {@code /v1/servers}
   */
  static String chunkserver(JsonNode summary, JsonNode servers, String address) {
    if (!summary.path("counted").asBoolean(true)) {
      return "the leader has not finished its pass over all chunks";
    }
    long atRisk = summary.path("oneReplica").asLong() + summary.path("unavailable").asLong();
    if (atRisk > 0) {
      return Counted.of(atRisk, "chunk has", "chunks have")
          + " at most one good replica: re-replication must finish first";
    }
    long openShort = summary.path("openShort").asLong();
    if (openShort > 0) {
      return Counted.of(openShort, "open chunk needs", "open chunks need")
          + " more replicas first, or appends would stall";
    }
    Set<String> answering = new HashSet<>();
    for (JsonNode each : servers) {
      if (each.path("live").asBoolean()) {
        answering.add(each.path("address").asText());
      }
    }
    // The disks of one chunkserver count once.
    Map<String, String> firstAddresses = new LinkedHashMap<>();
    Set<String> taking = new HashSet<>();
    String own = "";
    for (JsonNode each : servers) {
      String at = each.path("address").asText();
      String http = each.path("http").asText();
      String chunkserver = http.isEmpty() ? at : http;
      boolean replaced = !each.path("live").asBoolean() && answering.contains(at);
      if (at.equals(address)) {
        own = chunkserver;
      } else if (!replaced && !each.path("duty").asText().equals("LEFT")) {
        firstAddresses.putIfAbsent(chunkserver, at);
        if (takesNew(each)) {
          taking.add(chunkserver);
        }
      }
    }
    firstAddresses.remove(own);
    int others = firstAddresses.size();
    firstAddresses.keySet().removeAll(taking);
    List<String> missing = List.copyOf(firstAddresses.values());
    int needed = Math.min(others, summary.path("minimumReplicas").asInt(MINIMUM_USUAL));
    return others - missing.size() >= needed
        ? ""
        : "a new chunk needs "
            + needed
            + " other chunkservers, and none can be placed on "
            + String.join(", ", missing);
  }

  private static boolean takesNew(JsonNode server) {
    long age = server.path("heartbeatAgeMs").asLong();
    return server.path("duty").asText().equals("IN_SERVICE") && age >= 0 && age <= FRESH_MILLIS_MAX;
  }
}
