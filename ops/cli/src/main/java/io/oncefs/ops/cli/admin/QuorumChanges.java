package io.oncefs.ops.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Changes the quorum through its leader, and waits until the change can be seen. */
public final class QuorumChanges {
  /** A new master may have the whole state to fetch. */
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private static final Duration LEADER_LIMIT = Duration.ofSeconds(30);

  /** Each time the master waits for five seconds before it says that it is under way. */
  private static final int SNAPSHOT_ASKS_MAX = 24;

  private static final int OK = 200;
  private static final int UNDER_WAY = 202;
  private static final int BAD_REQUEST = 400;
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_LEADER = 409;

  private final Masters masters;
  private final String token;
  private final AdminClient admin = new AdminClient();

  /**
   * Nobody is asked yet.
   *
   * @param token {@code oncefs.admin-token}
   */
  public QuorumChanges(Masters masters, String token) {
    this.masters = masters;
    this.token = token;
  }

  /** What the leader says of itself and the others; empty if none leads. */
  public Optional<JsonNode> leaderNow() throws CommandFailure, InterruptedException {
    return masters.ask("/raft/status").values().stream()
        .filter(each -> each.path("role").asText().equals("LEADER"))
        .filter(each -> each.path("leaderReady").asBoolean())
        .findFirst();
  }

  /**
   * The same, after an election if need be.
   *
   * @throws CommandFailure if none leads for a while; a lost majority is mended by another command
   */
  public JsonNode leader() throws CommandFailure, InterruptedException {
    try {
      Await.until("a leader", LEADER_LIMIT, () -> leaderNow().isPresent());
    } catch (Await.TookTooLong none) {
      throw noLeader(none);
    }
    return leaderNow().orElseThrow(() -> noLeader(null));
  }

  private CommandFailure noLeader(@Nullable Throwable cause) {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        "no leader among " + String.join(", ", masters.addresses()),
        "start masters until a majority is running; if a majority is permanently lost, see oncefs"
            + " metadata restore --help",
        cause);
  }

  /** The id of a voter that is given by id or by the host:port of its gRPC or Raft service. */
  public String voter(String named) throws CommandFailure, InterruptedException {
    JsonNode leader = leader();
    String raft = named.contains(":") ? MasterPorts.raft(named) : named;
    for (Map.Entry<String, String> each : voters(leader).entrySet()) {
      if (each.getKey().equals(named)
          || each.getValue().equals(raft)
          || each.getValue().equals(named)) {
        return each.getKey();
      }
    }
    throw new CommandFailure(
        ExitCode.NOT_FOUND,
        named + " is not a voter; the voters are " + voters(leader),
        "oncefs raft status");
  }

  /** Log addresses of the voters by id, as that status says. */
  public static Map<String, String> voters(JsonNode status) {
    Map<String, String> voters = new TreeMap<>();
    voters.put(status.at("/node/id").asText(), status.at("/node/address").asText());
    for (JsonNode each : status.path("peers")) {
      if (each.path("voter").asBoolean()) {
        voters.put(each.path("id").asText(), each.path("address").asText());
      }
    }
    return voters;
  }

  /** The voter that lacks least of the log, among those that answer the leader of that status. */
  public static Optional<String> successor(JsonNode status) {
    return StreamSupport.stream(status.path("peers").spliterator(), false)
        .filter(each -> each.path("voter").asBoolean() && each.path("healthy").asBoolean())
        .max(Comparator.comparing((JsonNode each) -> each.path("matchIndex").asLong()))
        .map(each -> each.path("id").asText());
  }

  /** Makes a voter the leader and waits until it leads. */
  public void transfer(String id) throws CommandFailure, InterruptedException {
    post(leader().at("/node/http").asText(), "/v1/raft/transfer?to=" + encoded(id));
    await(
        id + " to become the leader",
        () -> leaderNow().filter(each -> each.at("/node/id").asText().equals(id)).isPresent());
  }

  /** Makes the leader give up, and says who leads then, which may be the same again. */
  public JsonNode stepDown() throws CommandFailure, InterruptedException {
    post(leader().at("/node/http").asText(), "/v1/raft/step-down");
    return leader();
  }

  /** Takes a snapshot on one master and says at which index of the log; -1 if it took none. */
  public long snapshot(String master) throws CommandFailure, InterruptedException {
    for (int asked = 0; asked < SNAPSHOT_ASKS_MAX; asked++) {
      AdminClient.Reply reply = post(MasterPorts.http(master), "/v1/raft/snapshot");
      if (reply.status() == OK) {
        return index(master, reply);
      }
    }
    throw new CommandFailure(
        ExitCode.UNAVAILABLE, master + " did not finish its snapshot", "check its log");
  }

  /** Whether a change failed because the master did not answer at all. */
  public static boolean wasSilent(CommandFailure failure) {
    return failure.code() == ExitCode.UNAVAILABLE && failure.getCause() instanceof IOException;
  }

  private static long index(String master, AdminClient.Reply snapshot) throws CommandFailure {
    try {
      return snapshot.json().path("index").asLong();
    } catch (IOException garbled) {
      throw new CommandFailure(
          ExitCode.FAILED, master + " sent an unexpected response", null, garbled);
    }
  }

  /**
   * Takes one voter out and lets another one in, in one step; either may be missing. Asks until it
   * is done or refused: a leader that is asked again waits for the outcome, and the next leader
   * knows nothing of what the one before was asked.
   *
   * @param address host:port of the log of who joins
   */
  public void change(@Nullable String remove, @Nullable String add, @Nullable String address)
      throws CommandFailure, InterruptedException {
    StringBuilder path = new StringBuilder("/v1/raft/voters?");
    if (remove != null) {
      path.append("remove=").append(encoded(remove)).append('&');
    }
    if (add != null && address != null) {
      path.append("add=").append(encoded(add)).append("&address=").append(encoded(address));
    }
    List<CommandFailure> refusals = new ArrayList<>();
    await(
        "the voters to change",
        () -> {
          try {
            return isDone(path.toString());
          } catch (CommandFailure refused) {
            return refusals.add(refused);
          }
        });
    if (!refusals.isEmpty()) {
      throw refusals.get(0);
    }
  }

  /** Who led a moment ago may lead no more, or not run: that is no refusal. */
  private boolean isDone(String change) throws CommandFailure, IOException, InterruptedException {
    String http = leader().at("/node/http").asText();
    AdminClient.Reply reply = admin.post(http, change, token);
    if (reply.status() != NOT_LEADER) {
      requireTaken(http, reply);
    }
    return reply.status() == OK;
  }

  private static void await(String what, Await.Condition condition)
      throws CommandFailure, InterruptedException {
    try {
      Await.until(what, LIMIT, condition);
    } catch (Await.TookTooLong late) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE, String.valueOf(late.getMessage()), "oncefs raft status", late);
    }
  }

  private AdminClient.Reply post(String http, String path)
      throws CommandFailure, InterruptedException {
    AdminClient.Reply reply;
    try {
      reply = admin.post(http, path, token);
    } catch (IOException silent) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          "http://"
              + http
              + path
              + " does not answer: "
              + Objects.requireNonNullElse(silent.getMessage(), "no connection"),
          "oncefs raft status",
          silent);
    }
    requireTaken(http, reply);
    return reply;
  }

  private static void requireTaken(String http, AdminClient.Reply reply) throws CommandFailure {
    if (reply.status() != OK && reply.status() != UNDER_WAY) {
      throw new CommandFailure(code(reply.status()), message(http, reply), "oncefs raft status");
    }
  }

  private static ExitCode code(int status) {
    if (List.of(UNAUTHORIZED, FORBIDDEN).contains(status)) {
      return ExitCode.DENIED;
    }
    return status == BAD_REQUEST ? ExitCode.USAGE : ExitCode.UNAVAILABLE;
  }

  private static String message(String http, AdminClient.Reply reply) {
    try {
      return "the master at "
          + AdminClient.url(http)
          + ": "
          + reply.json().at("/error/message").asText();
    } catch (IOException notOurs) {
      return AdminClient.url(http) + " answers " + reply.status() + ": " + reply.body();
    }
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, UTF_8);
  }
}
