package io.oncefs.ops.http.pages;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.common.UserLoad;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.ops.http.view.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Shows who uses a server. The leader's page covers the whole cluster. */
final class LoadPage implements Page {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * The users of each kind of server.
   *
   * @param role a master's role, and otherwise empty
   * @param silent the chunkservers that did not answer
   */
  record Load(String role, Map<String, List<UserLoad>> users, List<String> silent) {}

  private final NodeView node;
  private final @Nullable AdminClient client;

  /**
   * @param client for a master, the client with which it asks the chunkservers
   */
  LoadPage(NodeView node, @Nullable AdminClient client) {
    this.node = node;
    this.client = client;
  }

  @Override
  public HttpResponse get(Map<String, String> query) {
    Map<String, List<UserLoad>> users = new LinkedHashMap<>(Map.of(node.kind(), node.loads()));
    Set<String> silent = new TreeSet<>();
    String role = "";
    if (node instanceof MasterView master) {
      role = master.log().role().name();
      if (master.log().leaderReady() && client != null) {
        master.servers().stream()
            .filter(each -> each.live() && !each.httpAddress().isEmpty())
            .forEach(each -> silent.add(each.httpAddress()));
        users.put("chunkserver", ask(client, silent));
        users.put(
            "gateway",
            UserLoad.sum(master.gateways().stream().flatMap(each -> each.users().stream())));
      }
    }
    return HttpResponse.json(200, new Load(role, users, List.copyOf(silent)));
  }

  /** Removes the chunkservers that answer from the set. */
  private static List<UserLoad> ask(AdminClient client, Set<String> chunkservers) {
    List<UserLoad> all = new ArrayList<>();
    client
        .getAll(chunkservers, Route.LOAD.path(), TIMEOUT)
        .forEach((address, reply) -> {
          try {
            if (reply.status() == 200) {
              all.addAll(
                  List.of(
                      JSON.treeToValue(
                          reply.json().path("users").required("chunkserver"), UserLoad[].class)));
              chunkservers.remove(address);
            }
          } catch (IOException | IllegalArgumentException malformed) {
            // It is reported as silent.
          }
        });
    return UserLoad.sum(all.stream());
  }
}
