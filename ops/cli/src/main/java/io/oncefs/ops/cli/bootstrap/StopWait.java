package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Waits until {@link StopGate} has nothing against stopping a server. */
final class StopWait {
  /**
   * How long a chunkserver's gate must stay open. The leader's status is up to a second old, it
   * misses a dead server after three, and it looks through the open chunks about once a second.
   */
  private static final Duration STATUS_DELAY = Duration.ofSeconds(4);

  private final Masters masters;
  private final QuorumChanges changes;
  private final Consumer<String> progress;

  /** Says what speaks against stopping a server; empty if nothing does. */
  private interface Objection {
    String now() throws CommandFailure, InterruptedException;
  }

  StopWait(Masters masters, QuorumChanges changes, Consumer<String> progress) {
    this.masters = masters;
    this.changes = changes;
    this.progress = progress;
  }

  /** Waits until a majority of the masters runs without any one of them. */
  void awaitMaster(String name, Duration limit) throws InterruptedException, CommandFailure {
    await(name, limit, Duration.ZERO, () -> StopGate.master(changes.leader()));
  }

  /** Waits until no chunk, old or new, depends on the chunkserver at an address. */
  void awaitChunkserver(String name, String address, Duration limit)
      throws InterruptedException, CommandFailure {
    await(name, limit, STATUS_DELAY, () -> againstStopping(address));
  }

  private String againstStopping(String address) throws CommandFailure, InterruptedException {
    for (Map.Entry<String, JsonNode> each : masters.ask("/v1/chunks/summary").entrySet()) {
      if (each.getValue().path("leader").asBoolean()) {
        JsonNode servers = masters.ask("/v1/servers").get(each.getKey());
        return servers == null
            ? "the leader does not answer"
            : StopGate.chunkserver(each.getValue(), servers, address);
      }
    }
    return "the masters have no leader";
  }

  private void await(String next, Duration limit, Duration steady, Objection objection)
      throws InterruptedException, CommandFailure {
    boolean[] told = {false};
    try {
      Await.untilSteady(
          "the cluster to tolerate a restart of " + next,
          limit,
          steady,
          () -> {
            String why = objection.now();
            if (why.isEmpty()) {
              return true;
            }
            if (!told[0]) {
              told[0] = true;
              progress.accept("waiting to restart " + next + ": " + why);
            }
            throw new Await.NotYet(why);
          });
    } catch (Await.TookTooLong late) {
      throw new CommandFailure(
          ExitCode.UNHEALTHY,
          late.getMessage() + "; it was not restarted",
          "oncefs cluster health",
          late);
    }
  }
}
