package io.oncefs.ops.system;

import static io.oncefs.ops.system.CommandLines.exits;
import static io.oncefs.ops.system.CommandLines.ok;
import static io.oncefs.ops.system.CommandLines.words;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.ReadOnly;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the flags of the commands that work on both sites of a mirror. */
@Tag("long")
class MirrorFlagsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension private static final TestCluster EAST = new TestCluster(2);
  @RegisterExtension private static final TestCluster WEST = new TestCluster(2);

  private final ExecutorService background = Executors.newSingleThreadExecutor();

  @AfterEach
  void stop() {
    background.shutdownNow();
  }

  private static String between(String source, String target, String path, String command) {
    return "mirror %s --from %s --masters %s %s %s".formatted(command, source, target, path, path);
  }

  private static String toWest(String path, String command) {
    return between(EAST.masters(), WEST.masters(), path, command);
  }

  /** Mirrors a new directory with one log, and then stops the mirror. */
  private static void mirrorOnce(OnceFs target, String path) throws IOException {
    EAST.write(path + "/log", "both");
    Mirror mirror = target.mirrorFrom(EAST.admin, path, path, MirrorOptions.DEFAULT);
    try (mirror) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              target.mirrors().stream()
                  .anyMatch(each ->
                      each.path().equals(path)
                          && each.state() == MirrorInfo.State.FOLLOWING
                          && each.complete()));
    }
  }

  private static boolean isWritable(String path) throws IOException {
    try {
      EAST.admin.setAttribute(path + "/log", "probe", new byte[1]);
      return true;
    } catch (ReadOnly refused) {
      return false;
    }
  }

  /** Interrupts a switchover while it waits for the stopped mirror. */
  private void interruptSwitchover(String target, String path) throws InterruptedException {
    Future<?> _ =
        background.submit(() ->
            CommandResult.run(
                words(between(EAST.masters(), target, path, "switchover --timeout 10m"))));
    await().atMost(PATIENCE).until(() -> !isWritable(path));
    background.shutdownNow();
    assertTrue(background.awaitTermination(2, TimeUnit.MINUTES));
  }

  @Test
  void aQuickVerificationReadsNoBytes() throws IOException {
    mirrorOnce(WEST.admin, "/verified");
    WEST.admin.promoteMirror("/verified", false);
    EAST.write("/verified/log", "east");
    WEST.write("/verified/log", "west");
    assertTrue(exits(10, toWest("/verified", "verify")).out().contains("the bytes differ"));
    ok(toWest("/verified", "verify --quick"));
  }

  /** The limit makes the copy take at least some seconds, however fast the machine is. */
  @Test
  void aReversalKeepsToItsBandwidth() throws IOException {
    mirrorOnce(WEST.admin, "/reversed");
    WEST.admin.promoteMirror("/reversed", false);
    WEST.admin.append("/reversed/log", new byte[5 << 20]);
    long start = System.nanoTime();
    ok(between(WEST.masters(), EAST.masters(), "/reversed", "reverse --bandwidth 1M"));
    Duration taken = Duration.ofNanos(System.nanoTime() - start);
    assertTrue(taken.toSeconds() >= 3, taken::toString);
    assertEquals(WEST.admin.length("/reversed/log"), EAST.admin.length("/reversed/log"));
  }

  @Test
  void aSwitchoverGivesUpAtItsTimeout() throws IOException {
    mirrorOnce(WEST.admin, "/late");
    EAST.write("/late/log", "only here");
    long start = System.nanoTime();
    CommandResult late = exits(11, toWest("/late", "switchover --timeout 2s"));
    Duration taken = Duration.ofNanos(System.nanoTime() - start);
    // The default is a minute.
    assertTrue(taken.toSeconds() >= 2 && taken.toMinutes() < 1, taken::toString);
    assertTrue(late.err().contains("the switchover is cancelled"), late.err());
    assertTrue(isWritable("/late"));
  }

  @Test
  void anInterruptedSwitchoverIsCancelled() throws Exception {
    mirrorOnce(WEST.admin, "/cancelled");
    interruptSwitchover(WEST.masters(), "/cancelled");
    assertFalse(isWritable("/cancelled"));
    ok(toWest("/cancelled", "switchover --cancel"));
    assertTrue(isWritable("/cancelled"));
  }

  @Test
  void cancellingNeedsForceIfTheTargetIsLost(@TempDir Path directory) throws Exception {
    String lost;
    try (LocalCluster target = TestCluster.start(new DeploymentHome(directory), 1, 2);
        OnceFs fs = target.connect()) {
      lost = target.masters();
      mirrorOnce(fs, "/forced");
      interruptSwitchover(lost, "/forced");
    }
    String cancel =
        between(EAST.masters(), lost, "/forced", "switchover --cancel")
            + " -Doncefs.client.request-timeout=3s";
    exits(11, cancel);
    assertFalse(isWritable("/forced"));
    ok(cancel + " --force");
    assertTrue(isWritable("/forced"));
  }

  @Test
  void aMirrorWhoseSourceRunsIsPromotedOnlyIfItsWritersHaveStopped() throws IOException {
    mirrorOnce(WEST.admin, "/live");
    String promote = "mirror promote --masters " + WEST.masters() + " /live";

    assertTrue(exits(5, promote).err().contains("switchover"));
    exits(5, promote + " --dry-run");
    ok(promote + " --writers-stopped");
  }

  @Test
  void theLibraryRefusesAMirrorThatHearsFromItsSource() throws IOException {
    EAST.write("/heard/log", "both");
    try (Mirror _ = WEST.admin.mirrorFrom(EAST.admin, "/heard", "/heard", MirrorOptions.DEFAULT)) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              WEST.admin.mirrors().stream()
                  .anyMatch(each ->
                      each.path().equals("/heard") && each.state() == MirrorInfo.State.FOLLOWING));

      assertThrows(PreconditionFailed.class, () -> WEST.admin.promoteMirror("/heard", false));
      WEST.admin.promoteMirrorOfStoppedWriters("/heard");
    }
  }
}
