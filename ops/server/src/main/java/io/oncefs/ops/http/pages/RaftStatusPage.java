package io.oncefs.ops.http.pages;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.master.log.LogStatus;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.health.Fixes;
import io.oncefs.ops.http.health.QuorumStatus;
import io.oncefs.ops.http.health.QuorumStatus.Silent;
import io.oncefs.ops.http.health.RaftStatus;
import io.oncefs.ops.http.view.MasterView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * {@code /raft/status}: this master's own view; with {@code scope=cluster} what all of them say,
 * asked at the same time and waited for one second at most, by few threads at once, so that the
 * other pages go on.
 */
final class RaftStatusPage implements Page {
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final int AT_ONCE_MAX = 2;
  private static final int OK = 200;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final MasterView master;
  private final AdminClient peers;
  private final Semaphore asking = new Semaphore(AT_ONCE_MAX);

  RaftStatusPage(MasterView master) {
    this.master = master;
    this.peers = master.adminClient();
  }

  @Override
  public HttpResponse get(Map<String, String> query) {
    String scope = query.getOrDefault("scope", "local");
    return switch (scope) {
      case "local" -> HttpResponse.json(OK, RaftStatus.of(master.log(), master));
      case "cluster" -> cluster();
      default ->
          HttpResponse.failure(
              400, "BAD_SCOPE", "scope must be local or cluster, not '" + scope + "'");
    };
  }

  private HttpResponse cluster() {
    if (!asking.tryAcquire()) {
      return HttpResponse.failure(
          503, "BUSY", "too many requests with scope=cluster are running; try again");
    }
    try {
      return HttpResponse.json(OK, askAll());
    } finally {
      asking.release();
    }
  }

  private QuorumStatus askAll() {
    LogStatus log = master.log();
    Map<LogStatus.Peer, AdminClient.Asked> asked = new LinkedHashMap<>();
    for (LogStatus.Peer each : log.peers()) {
      asked.put(
          each, peers.ask(master.httpAddressOf(each.id()), Route.RAFT_STATUS.path(), PATIENCE));
    }
    Map<String, JsonNode> answers = new HashMap<>();
    answers.put(log.node().value(), JSON.valueToTree(RaftStatus.of(log, master)));
    List<Silent> silent = new ArrayList<>();
    asked.forEach(
        (peer, question) -> {
          try {
            answers.put(peer.id().value(), question.reply().json());
          } catch (IOException | IllegalArgumentException unheard) {
            silent.add(silent(peer, unheard));
          } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            silent.add(silent(peer, closing));
          }
        });
    return QuorumStatus.of(
        master.clusterId(), log.node().value(), answers, silent, new Fixes(master));
  }

  private Silent silent(LogStatus.Peer peer, Exception why) {
    return new Silent(peer.id().value(), master.httpAddressOf(peer.id()), String.valueOf(why));
  }
}
