package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.config.Quorum;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The quorums that the masters of one cluster are of. {@code metadata restore} begins another one,
 * with a Raft group of its own, of which lost masters that come back know nothing: a majority of
 * them would lead the old quorum beside the new one, and chunkservers follow either.
 */
final class KnownQuorums {
  private final List<String> masters;
  private final List<Seen> seen = new ArrayList<>();

  /**
   * A master's quorum.
   *
   * @param where its address, or its directory if it does not run
   */
  private record Seen(String where, String cluster, String group, boolean leads) {}

  private KnownQuorums(List<String> masters) {
    this.masters = masters;
  }

  /** Those of the masters that run, on whatever host. */
  static KnownQuorums of(List<String> masters) throws InterruptedException {
    KnownQuorums known = new KnownQuorums(masters);
    for (Map.Entry<String, JsonNode> each : running(masters).entrySet()) {
      JsonNode status = each.getValue();
      known.seen.add(
          new Seen(
              "the master at " + each.getKey(),
              status.path("clusterId").asText(),
              status.path("groupId").asText(),
              status.path("leaderReady").asBoolean()));
    }
    return known;
  }

  /** What the masters that run say of themselves, by address; none may run. */
  static Map<String, JsonNode> running(List<String> masters) throws InterruptedException {
    try {
      return new Masters(String.join(",", masters)).ask("/raft/status");
    } catch (CommandFailure nobodyAnswers) {
      return Map.of();
    }
  }

  /** One that does not run counts as well: all may be started together. */
  void add(Path data, MasterIdentity found) {
    seen.add(
        new Seen(data.toString(), found.cluster().toString(), found.group().toString(), false));
  }

  /** Why the master of this directory must not be started; empty if it may be. */
  Optional<CommandFailure> refusal(Path data, MasterIdentity found) {
    String replace = "oncefs replace-master --dir " + ShellQuote.of(data);
    if (isFirst(found)) {
      return another(found, each -> true)
          .map(
              each ->
                  new CommandFailure(
                      ExitCode.EXISTS,
                      data
                          + " belongs to the old quorum, which a restore replaced with the quorum"
                          + " of "
                          + each.where()
                          + ": this master must not vote again",
                      replace));
    }
    // Which of two later ones came first nothing says.
    return another(found, Seen::leads)
        .map(
            each ->
                new CommandFailure(
                    ExitCode.EXISTS,
                    data
                        + " belongs to another quorum than "
                        + each.where()
                        + ", which is the leader: one of the two quorums was replaced by a restore",
                    "if the running quorum is the old one, stop its masters and repeat this"
                        + " command; otherwise: "
                        + replace));
  }

  /** Whether its quorum is the one the cluster began with. */
  private boolean isFirst(MasterIdentity found) {
    return new Quorum(found.cluster(), masters).members().group().equals(found.group());
  }

  private Optional<Seen> another(MasterIdentity than, Predicate<Seen> wanted) {
    return seen.stream()
        .filter(each -> each.cluster().equals(than.cluster().toString()))
        .filter(each -> !each.group().equals(than.group().toString()))
        .filter(wanted)
        .findFirst();
  }
}
