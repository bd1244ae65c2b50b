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
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests running {@code bootstrap-quorum} again on a host that has lost all its data. */
class LostHostTest {
  private static final ClusterId RUNNING = new ClusterId(new Id128(1, 2));
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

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

  /**
   * Asserts that the master is not started, and that the suggested command finds its cluster file.
   */
  private void assertSuggestsReplacement(
      BootstrapRequest request, LocalMasters local, EarlierQuorum earlier) throws Exception {
    IndependentSteps steps = new IndependentSteps();
    earlier.restoreClusterFile(home(), request);
    local.markLost(earlier, steps);
    assertTrue(local.areAllLost());
    CommandFailure failure = assertThrows(CommandFailure.class, steps::throwIfAnyFailed);
    Path data = home().data(Bootstrap.name(lost));
    assertTrue(
        String.valueOf(failure.next()).endsWith("replace-master --dir " + data), failure::next);
    MasterLocation location = MasterLocation.of(data, null, null, new OutputOptions());
    assertEquals(lost, location.master());
    assertEquals(RUNNING, location.quorum().cluster());
  }

  @Test
  void recoversTheClusterIdFromARunningMaster() throws Exception {
    try (MasterProbe masters = new MasterProbe(Credentials.PLAINTEXT);
        FakeRemoteMaster running = new FakeRemoteMaster(other, RUNNING)) {
      BootstrapRequest request =
          new BootstrapRequest("logs", List.of(lost, running.address()), false);
      assertSuggestsReplacement(
          request, local(), EarlierQuorum.find(home(), request, masters).orElseThrow());
    }
  }

  /** The other master starts to answer only after the first check. */
  private void assertDetectsTheRunningQuorum(List<String> addresses) throws Exception {
    BootstrapRequest request = new BootstrapRequest("logs", addresses, false);
    LocalMasters local = local();
    try (MasterProbe masters = new MasterProbe(Credentials.PLAINTEXT)) {
      assertEquals(Optional.empty(), EarlierQuorum.find(home(), request, masters));
      try (FakeRemoteMaster running = new FakeRemoteMaster(other, RUNNING)) {
        List<String> others = List.of(running.address());
        NewQuorum quorum = new NewQuorum(home(), request, others, masters, TIMEOUT, message -> {});
        assertSuggestsReplacement(request, local, quorum.format(local).orElseThrow());
        // A second run does not start the needlessly formatted directory either.
        assertSuggestsReplacement(
            request, local(), EarlierQuorum.find(home(), request, masters).orElseThrow());
      }
    }
  }

  @Test
  void theFirstHostDoesNotCreateASecondCluster() throws Exception {
    assertDetectsTheRunningQuorum(List.of(lost, other));
  }

  @Test
  void anotherHostDoesNotWaitForAnIdThatNoHostWillChoose() throws Exception {
    assertDetectsTheRunningQuorum(List.of(other, lost));
  }
}
