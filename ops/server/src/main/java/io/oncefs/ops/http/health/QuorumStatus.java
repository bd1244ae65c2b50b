package io.oncefs.ops.http.health;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The document behind {@code /raft/status?scope=cluster}: the status of every master, and where
 * they disagree. Field names are a published interface; a change raises {@code schema}.
 *
 * @param asked the master that queried the others
 * @param masters the {@code /raft/status} of each master that answered, ordered by id
 * @param silent the masters that did not answer
 */
public record QuorumStatus(
    int schema,
    String clusterId,
    String asked,
    List<JsonNode> masters,
    List<Silent> silent,
    String health,
    List<Problem> problems) {

  private static final int SCHEMA = 1;

  /** A master that did not answer, with the error. */
  public record Silent(String id, String http, String message) {}

  public static QuorumStatus of(
      String clusterId,
      String asked,
      Map<String, JsonNode> answers,
      List<Silent> silent,
      Fixes fixes) {
    Map<String, JsonNode> byId = new TreeMap<>(answers);
    List<Problem> problems = new ArrayList<>();
    if (!silent.isEmpty()) {
      problems.add(
          new Problem(
              "MASTER_SILENT",
              silent.size(),
              Problem.DEGRADED,
              "no answer from " + silent.stream().map(each -> each.id()).toList(),
              fixes.startMasters()));
    }
    Set<String> leaders = leadersNamedIn(byId);
    if (leaders.isEmpty()) {
      problems.add(
          new Problem(
              "NO_LEADER",
              1,
              Problem.UNHEALTHY,
              "no master that answers knows a leader",
              "a majority of the masters must reach each other; " + fixes.startMasters()));
    } else if (leaders.size() > 1) {
      problems.add(
          new Problem(
              "LEADERS_DIFFER",
              leaders.size(),
              Problem.DEGRADED,
              "the masters name different leaders: " + leaders,
              "try again in a second; if this persists, check for a network partition between"
                  + " them"));
    }
    return new QuorumStatus(
        SCHEMA,
        clusterId,
        asked,
        List.copyOf(byId.values()),
        List.copyOf(silent),
        Problem.worst(problems),
        fixes.complete(problems));
  }

  private static Set<String> leadersNamedIn(Map<String, JsonNode> answers) {
    Set<String> leaders = new TreeSet<>();
    for (JsonNode each : answers.values()) {
      String leader = each.at("/leader/id").asText();
      if (!leader.isEmpty()) {
        leaders.add(leader);
      }
    }
    return leaders;
  }
}
