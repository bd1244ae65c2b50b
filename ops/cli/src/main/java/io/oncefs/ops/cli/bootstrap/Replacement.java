package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a master that lost its state with an empty one.
 *
 * <p>The new master has a new id, so the votes and acknowledgements of the lost one do not count as
 * its own. It starts as a non-voter. Once it has caught up, one configuration change swaps the two.
 * Every step first checks the current state, so an interrupted run can be repeated.
 */
final class Replacement {
  private final MasterLocation location;
  private final QuorumChanges changes;
  private final OutputOptions options;
  private final AdminClient admin;

  Replacement(MasterLocation location, String adminToken, OutputOptions options) {
    this.location = location;
    Masters masters = new Masters(location.quorum().masterList(), location.credentials());
    this.admin = masters.client();
    this.changes = new QuorumChanges(masters, adminToken);
    this.options = options;
  }

  /**
   * The result of a replacement.
   *
   * @param former the id of the removed voter; null if it had been removed already
   * @param quarantined where the old data was moved; null if there was none
   */
  record Result(
      String id,
      @Nullable String former,
      int voters,
      @Nullable Path quarantined,
      boolean changed) {}

  Result run() throws IOException, InterruptedException, CommandFailure {
    JsonNode leader = changes.leader();
    requireSameCluster(leader);
    Map<String, String> voters = QuorumChanges.voters(leader);
    Optional<String> running = runningId(leader);
    if (running.isPresent() && voters.containsKey(running.get())) {
      return new Result(running.get(), null, voters.size(), null, false);
    }
    Path quarantined = null;
    if (running.isEmpty()) {
      location.requireStopped();
      if (!isUnfinishedReplacement(leader, voters) || !tryStartExisting()) {
        quarantined = location.quarantine();
        format(leader);
        location.start();
      }
    }
    String id = runningId(leader).orElseThrow(this::unreachable);
    String former = formerVoter(voters, id);
    options.say("adding " + id + " as a voter" + (former == null ? "" : " in place of " + former));
    changes.change(former, id, MasterPorts.raft(location.master()));
    int count = QuorumChanges.voters(changes.leader()).size();
    return new Result(id, former, count, quarantined, true);
  }

  private CommandFailure unreachable() {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        "the new master does not answer on " + admin.url(MasterPorts.http(location.master())),
        "tail " + ShellQuote.of(location.log()));
  }

  private void requireSameCluster(JsonNode leader) throws CommandFailure {
    String found = leader.path("clusterId").asText();
    if (!found.equals(location.quorum().cluster().toString())) {
      throw new CommandFailure(
          ExitCode.DENIED,
          "the masters at "
              + location.quorum().masterList()
              + " belong to another cluster (expected "
              + location.quorum().cluster()
              + ", found "
              + found
              + ")",
          "name the right file with --config");
    }
  }

  /**
   * Returns the id of the master that runs at the address, if any. Fails if it belongs to another
   * quorum.
   */
  private Optional<String> runningId(JsonNode leader) throws InterruptedException, CommandFailure {
    JsonNode status;
    try {
      status = admin.get(MasterPorts.http(location.master()), "/raft/status").json();
    } catch (IOException down) {
      return Optional.empty();
    }
    String expected = leader.path("groupId").asText();
    String found = status.path("groupId").asText();
    if (!found.equals(expected)) {
      throw new CommandFailure(
          ExitCode.DENIED,
          "a master of another quorum runs at "
              + location.master()
              + " (expected "
              + expected
              + ", found "
              + found
              + ")",
          "oncefs stop --dir "
              + ShellQuote.of(location.home().directory())
              + " "
              + location.name()
              + "; then repeat this command");
    }
    return Optional.of(status.at("/node/id").asText());
  }

  /** Returns the id of the lost voter that is still registered at this address, or null. */
  private @Nullable String formerVoter(Map<String, String> voters, String self) {
    String raft = MasterPorts.raft(location.master());
    return voters.entrySet().stream()
        .filter(each -> each.getValue().equals(raft) && !each.getKey().equals(self))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns whether an earlier run formatted the directory for this quorum, and it never became a
   * voter. A voter that was removed may not know that, and would start elections.
   */
  private boolean isUnfinishedReplacement(JsonNode leader, Map<String, String> voters) {
    try {
      return MasterStorage.identityIn(location.data())
              .filter(found -> found.origin() == MasterIdentity.Origin.JOINER)
              .filter(found -> found.group().toString().equals(leader.path("groupId").asText()))
              .filter(found -> !voters.containsKey(found.node().value()))
              .isPresent()
          && !MasterStorage.wasVoter(location.data());
    } catch (IOException damaged) {
      options.say(
          damaged.getMessage() == null
              ? location.data() + " cannot be read"
              : damaged.getMessage());
      return false;
    }
  }

  /**
   * Tries to start the directory of an earlier run, and returns false if it is damaged. It never
   * held a vote, so it can safely be formatted again.
   */
  private boolean tryStartExisting() throws IOException, InterruptedException, CommandFailure {
    try {
      location.start();
      return true;
    } catch (CommandFailure refused) {
      String message = String.valueOf(refused.getMessage());
      if (!message.contains("replace-master --dir")) {
        throw refused;
      }
      options.say(message);
      return false;
    }
  }

  private void format(JsonNode leader) throws IOException {
    MasterIdentity identity =
        MasterStorage.formatJoiner(
            location.data(),
            ClusterId.parse(leader.path("clusterId").asText()),
            Id128.parse(leader.path("groupId").asText()),
            MasterPorts.raft(location.master()),
            new RealHost(new HaltOnFault()).entropy().nextId());
    options.say(
        "formatted " + location.data() + " for " + identity.node() + ", which is not a voter yet");
  }
}
