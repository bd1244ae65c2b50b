package io.oncefs.ops.testbed;

import static org.awaitility.Awaitility.await;

import io.oncefs.ops.cli.CommandResult;
import java.time.Duration;
import java.util.List;

/** Checks the replicas of files that a test has just written. */
public final class Fsck {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private Fsck() {}

  /**
   * Returns the first result of {@code fsck} that has no problem. A new chunk can miss a
   * chunkserver that has just started, until it is re-replicated. So this waits while that is the
   * only problem, and prints the chunks that it waits for. Any other problem fails at once.
   *
   * @param cluster the option that names the cluster, as one argument
   */
  public static CommandResult awaitClean(String path, String cluster) {
    return await("the re-replication of " + path)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(PATIENCE)
        .until(
            () -> CommandResult.run("fsck", path, "--output=plain", cluster),
            result -> !isExcused(result))
        .exits(0);
  }

  private static boolean isExcused(CommandResult result) {
    List<String> problems = result.out().lines().toList();
    boolean excused =
        result.exit() == 10
            && !problems.isEmpty()
            && problems.stream().allMatch(each -> each.contains("\tUNDER_GOAL\t"));
    if (excused) {
      System.out.println("waiting for " + problems.size() + " chunks: " + problems);
    }
    return excused;
  }
}
