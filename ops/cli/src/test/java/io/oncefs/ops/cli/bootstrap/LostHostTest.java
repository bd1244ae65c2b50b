package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One host of a quorum lost everything, and the line it was made with is run there again. */
class LostHostTest {
  private static final ClusterId RUNNING = new ClusterId(new Id128(1, 2));
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private String lost = "";
  private String other = "";

  @BeforeEach
  void choosePorts() throws IOException {
    Ports ports = new Ports();
    lost = "127.0.0.1:" + ports.freeRange(MasterPorts.COUNT);
    other = "127.0.0.1:" + ports.freeRange(MasterPorts.COUNT);
  }

  private DeploymentHome home() {
    return new DeploymentHome(directory);
  }

  private LocalMasters local() throws IOException {
    return new LocalMasters(home(), List.of(lost), new OutputOptions());
  }

  /** The master is not started, and the command that is named instead finds what it needs. */
  private void assertIsReplaced(
      BootstrapRequest invitation, LocalMasters local, EarlierQuorum earlier) throws Exception {
    IndependentSteps attempts = new IndependentSteps();
    earlier.restoreClusterFile(home(), invitation);
    local.markLost(earlier, attempts);
    assertTrue(local.areAllLost());
    CommandFailure told = assertThrows(CommandFailure.class, attempts::throwIfAnyFailed);
    Path data = home().data(Bootstrap.name(lost));
    assertTrue(String.valueOf(told.next()).endsWith("replace-master --dir " + data), told::next);
    MasterLocation place = MasterLocation.of(data, null, null, new OutputOptions());
    assertEquals(lost, place.master());
    assertEquals(RUNNING, place.quorum().cluster());
  }

  @Test
  void itsMasterIsReplacedWithWhatTheOthersSayOfTheCluster() throws Exception {
    try (MasterProbe masters = new MasterProbe();
        MasterElsewhere running = new MasterElsewhere(other, RUNNING)) {
      BootstrapRequest invitation = new BootstrapRequest("logs", List.of(lost, running.address()));
      assertIsReplaced(
          invitation, local(), EarlierQuorum.find(home(), invitation, masters).orElseThrow());
    }
  }

  /** The others did not answer when it looked for them first. */
  private void assertNoticesTheOthers(List<String> line) throws Exception {
    BootstrapRequest invitation = new BootstrapRequest("logs", line);
    LocalMasters local = local();
    try (MasterProbe masters = new MasterProbe()) {
      assertEquals(Optional.empty(), EarlierQuorum.find(home(), invitation, masters));
      try (MasterElsewhere running = new MasterElsewhere(other, RUNNING)) {
        List<String> others = List.of(running.address());
        NewQuorum quorum = new NewQuorum(home(), invitation, others, masters, PATIENCE, said -> {});
        assertIsReplaced(invitation, local, quorum.format(local).orElseThrow());
        // Run again it does not start what it made in vain either.
        assertIsReplaced(
            invitation, local(), EarlierQuorum.find(home(), invitation, masters).orElseThrow());
      }
    }
  }

  @Test
  void theHostThatChoosesTheClustersIdBeginsNoOther() throws Exception {
    assertNoticesTheOthers(List.of(lost, other));
  }

  @Test
  void anotherHostDoesNotWaitForAnIdThatNobodyChooses() throws Exception {
    assertNoticesTheOthers(List.of(other, lost));
  }
}
