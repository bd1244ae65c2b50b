package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.oncefs.common.config.MasterList;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.FailureMapper;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.http.ServerVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Asks every master of a cluster for the same page. */
public final class Masters {
  private static final int OK = 200;

  private final AdminClient client = new AdminClient();
  private final List<String> addresses;

  /**
   * Nobody is asked yet.
   *
   * @param masters host:port of their gRPC services, comma separated
   */
  public Masters(String masters) {
    this.addresses = MasterList.parse(masters);
  }

  public List<String> addresses() {
    return addresses;
  }

  /**
   * What each said, by gRPC address in the order they were given; those that are down are left out.
   *
   * @throws CommandFailure if nobody answers
   */
  public Map<String, JsonNode> ask(String path) throws CommandFailure, InterruptedException {
    Map<String, JsonNode> answers = new LinkedHashMap<>();
    IOException last = null;
    String denial = null;
    for (String each : addresses) {
      try {
        AdminClient.Reply reply = client.get(MasterPorts.http(each), path);
        if (reply.status() == 401 || reply.status() == 403) {
          denial = each + ": " + reply.json().at("/error/message").asText();
        } else if (reply.body().startsWith("{") || reply.status() == OK) {
          answers.put(each, reply.json());
        }
      } catch (AdminClient.TlsRefused refused) {
        denial = refused.getMessage();
      } catch (IOException down) {
        last = down;
      }
    }
    if (answers.isEmpty() && denial != null) {
      throw new CommandFailure(ExitCode.DENIED, denial, "oncefs whoami");
    }
    if (answers.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          "no master answers at " + String.join(", ", addresses) + tlsHint(last),
          FailureMapper.START_SOME,
          last);
    }
    return answers;
  }

  private static String tlsHint(@Nullable IOException last) {
    String message = last == null ? "" : String.valueOf(last.getMessage());
    return message.contains(TlsSettings.DIRECTORY) ? ": " + message : "";
  }

  /** How the whole cluster is, as all that answer know it together. */
  JointHealth health() throws CommandFailure, InterruptedException {
    return JointHealth.of(ask("/v1/cluster/health"));
  }

  /** The chunkservers as the leader sees them, or as another master does if there is no leader. */
  JsonNode servers() throws CommandFailure, InterruptedException {
    Map<String, JsonNode> roles = ask("/raft/status");
    Map<String, JsonNode> answers = ask("/v1/servers");
    return answers.entrySet().stream()
        .filter(each -> isLeaders(roles.getOrDefault(each.getKey(), MissingNode.getInstance())))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(() -> answers.values().iterator().next());
  }

  /** Returns the version of every master, and of every chunkserver that has not left. */
  public List<ServerVersion> versions() throws CommandFailure, InterruptedException {
    List<String> ports = new ArrayList<>(addresses.stream().map(MasterPorts::http).toList());
    servers()
        .valueStream()
        .filter(each -> !each.path("duty").asText().equals("LEFT"))
        .map(each -> each.path("http").asText())
        .sorted()
        .forEach(ports::add);
    return ServerVersion.collect(client, ports);
  }

  /** The answer of the leader, or of anybody if there is none. */
  public static JsonNode preferLeader(Map<String, JsonNode> answers) {
    return answers.values().stream()
        .filter(Masters::isLeaders)
        .findFirst()
        .orElseGet(() -> answers.values().iterator().next());
  }

  /** Whether who gave this answer leads. */
  static boolean isLeaders(JsonNode answer) {
    return answer.path("role").asText().equals("LEADER");
  }
}
