package io.oncefs.ops.http.pages;

import io.oncefs.master.log.LogStatus.Role;
import io.oncefs.ops.http.Action;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.BuildVersion;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.LogLevels;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.ServerVersion;
import io.oncefs.ops.http.health.ClusterHealth;
import io.oncefs.ops.http.health.Problem;
import io.oncefs.ops.http.health.RaftStatus;
import io.oncefs.ops.http.health.SecurityStatus;
import io.oncefs.ops.http.health.ServerCapacity;
import io.oncefs.ops.http.health.ServerRow;
import io.oncefs.ops.http.view.ChunkserverView;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.ops.http.view.NodeView;
import io.oncefs.ops.http.view.ReadinessCheck;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Maps each route to its page or action. */
public final class AdminPages {
  private AdminPages() {}

  /** Returns the pages of a master. */
  public static Map<String, Page> of(MasterView master) {
    Map<String, Page> pages = common(master);
    pages.put(Route.RAFT_STATUS.path(), new RaftStatusPage(master));
    pages.put(Route.RAFT_LEADER.path(), query -> leader(master));
    pages.put(Route.IS_LEADER.path(), query -> isLeader(master));
    pages.put(Route.SERVERS.path(), query -> HttpResponse.json(200, servers(master)));
    pages.put(Route.CHUNKS.path(), query -> HttpResponse.json(200, master.chunks()));
    AdminClient client = master.adminClient();
    DiskCollector healthDisks = new DiskCollector(client);
    pages.put(Route.HEALTH.path(), query -> health(master, healthDisks));
    DiskCollector allDisks = new DiskCollector(client);
    pages.put(
        Route.DISKS.path(),
        query ->
            HttpResponse.json(
                200, allDisks.of(master.servers().stream().filter(ServerInfo::live).toList())));
    pages.put(Route.VERSIONS.path(), query -> HttpResponse.json(200, versions(master, client)));
    pages.put(Route.LOAD.path(), new LoadPage(master, client));
    pages.put(
        Route.GATEWAYS.path(),
        query -> HttpResponse.json(200, Map.of("gateways", master.gateways())));
    pages.put(Route.RECOVERY.path(), new RecoveryPage(master));
    pages.put(Route.HOME.path(), new LivePage(master));
    return pages;
  }

  /** Returns the pages of a chunkserver or gateway. */
  public static Map<String, Page> of(NodeView server) {
    Map<String, Page> pages = common(server);
    pages.put(Route.HOME.path(), new LivePage(server));
    pages.put(Route.LOAD.path(), new LoadPage(server, null));
    pages.put(
        Route.DISKS.path(),
        query ->
            HttpResponse.json(
                200, server instanceof ChunkserverView own ? own.disks() : List.of()));
    return pages;
  }

  /** Returns the actions of a server. */
  public static Map<String, Action> actions(NodeView node) {
    Map<String, Action> actions = new HashMap<>();
    actions.put(Route.SET_LOG_LEVEL.path(), LogLevels::set);
    if (node instanceof MasterView master) {
      actions.putAll(RaftActions.of(master));
      actions.put(Route.END_SALVAGE.path(), query -> RecoveryPage.stopWaiting(master));
    }
    return actions;
  }

  private static Map<String, Page> common(NodeView node) {
    Map<String, Page> pages = new HashMap<>();
    MetricsPage metrics = new MetricsPage(node);
    Clock clock = new RealHost(new HaltOnFault()).clock();
    pages.put(Route.LIVE.path(), query -> HttpResponse.text(200, "ok\n"));
    pages.put(Route.READY.path(), query -> ready(node, query));
    pages.put(Route.METRICS.path(), metrics);
    pages.put(Route.CONFIG.path(), query -> HttpResponse.text(200, node.configuration()));
    pages.put(Route.LOG_LEVELS.path(), query -> LogLevels.list());
    pages.put(Route.THREADS.path(), new ThreadsPage());
    pages.put(Route.VERSION.path(), query -> HttpResponse.json(200, version(node, clock)));
    return pages;
  }

  private static Map<String, Object> version(NodeView node, Clock clock) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("version", BuildVersion.current());
    fields.put("commit", BuildVersion.commit());
    fields.put("masterFormat", BuildVersion.MASTER_FORMAT);
    fields.put("chunkStoreFormat", BuildVersion.CHUNK_STORE_FORMAT);
    if (node instanceof MasterView master) {
      fields.put("featureLevel", master.featureLevel().number());
    }
    fields.put("kind", node.kind());
    fields.put("id", node.id());
    fields.put("clusterId", node.clusterId());
    fields.put("timeMs", clock.wallMillis());
    fields.put("java", Runtime.version().toString());
    fields.put("securityWarning", SecurityStatus.warning(node).orElse(""));
    return fields;
  }

  private static List<ServerVersion> versions(MasterView master, AdminClient client) {
    List<String> addresses = new ArrayList<>(List.of(master.httpAddress()));
    master.log().peers().forEach(each -> addresses.add(master.httpAddressOf(each.id())));
    addresses.sort(null);
    master.servers().stream()
        .filter(each -> each.duty() != AdminState.LEFT)
        .map(ServerInfo::httpAddress)
        .sorted()
        .forEach(addresses::add);
    return ServerVersion.collect(client, addresses);
  }

  private static HttpResponse ready(NodeView node, Map<String, String> query) {
    List<ReadinessCheck> checks = node.readiness();
    boolean ready = checks.stream().allMatch(ReadinessCheck::holds);
    StringBuilder text = new StringBuilder();
    for (ReadinessCheck each : checks) {
      if (query.containsKey("verbose") || !each.holds()) {
        text.append(each.holds() ? "[+] " : "[-] ")
            .append(each.name())
            .append(": ")
            .append(each.detail())
            .append('\n');
      }
    }
    return HttpResponse.text(
        ready ? 200 : 503, text.append(ready ? "ready\n" : "not ready\n").toString());
  }

  private static HttpResponse leader(MasterView master) {
    RaftStatus.Leader leader = RaftStatus.of(master.log(), master).leader();
    return leader == null
        ? HttpResponse.failure(503, "NO_LEADER", "this master knows no leader right now")
        : HttpResponse.json(200, leader);
  }

  /** For load balancers: 200 on the ready leader, 503 if no leader is known, and otherwise 429. */
  private static HttpResponse isLeader(MasterView master) {
    if (master.log().role() == Role.LEADER && master.log().leaderReady()) {
      return HttpResponse.text(200, "leader\n");
    }
    return master.log().leader() == null
        ? HttpResponse.text(503, "no leader\n")
        : HttpResponse.text(429, "not the leader\n");
  }

  private static List<ServerRow> servers(MasterView master) {
    ServerCapacity capacity = new ServerCapacity(master.chunkBytes());
    return master.servers().stream().map(each -> ServerRow.of(each, capacity)).toList();
  }

  private static HttpResponse health(MasterView master, DiskCollector disks) {
    ClusterHealth health = ClusterHealth.of(master, disks::of);
    return HttpResponse.json(health.health().equals(Problem.UNHEALTHY) ? 503 : 200, health);
  }
}
