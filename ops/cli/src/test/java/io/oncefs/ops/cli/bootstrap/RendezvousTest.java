package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.DeploymentTls;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.pki.PkiDirectory;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two hosts of one quorum, both on this machine. */
class RendezvousTest {
  private static final ClusterId CHOSEN = new ClusterId(new Id128(1, 2));
  private static final ClusterId OTHER = new ClusterId(new Id128(3, 4));

  private BootstrapRequest request = new BootstrapRequest("logs", List.of(), false);
  private String one = "";
  private String two = "";

  @BeforeEach
  void choosePorts() throws IOException {
    Ports ports = new Ports();
    one = "127.0.0.1:" + ports.freeRange(3);
    two = "127.0.0.1:" + ports.freeRange(3);
    request = new BootstrapRequest("logs", List.of(one, two), false);
  }

  @Test
  void hostsAgreeOnTheFirstHostsClusterId() throws Exception {
    try (MasterProbe masters = new MasterProbe(Credentials.PLAINTEXT);
        Rendezvous first = Rendezvous.open(request, CHOSEN, List.of(one), masters)) {
      assertEquals(List.of(two), first.missing(List.of(two)));
      assertEquals(
          Optional.of(CHOSEN),
          Rendezvous.chosen(request, List.of(two, one), masters.credentials()));
      try (Rendezvous second = Rendezvous.open(request, CHOSEN, List.of(two), masters)) {
        assertEquals(List.of(), first.missing(List.of(two)));
        assertEquals(List.of(), second.missing(List.of(one)));
        first.requireAgreement();
      }
    }
  }

  @Test
  void secureHostsAnswerOnlyOverTls(@TempDir Path directory) throws Exception {
    PkiDirectory pki = new PkiDirectory(directory.resolve("pki"));
    pki.init("logs");
    DeploymentHome home = new DeploymentHome(directory.resolve("home"));
    DeploymentTls.link(
        home, pki.issueHost(List.of("127.0.0.1"), PkiDirectory.LIFETIME), Role.MASTER);
    try (MasterProbe masters = new MasterProbe(DeploymentTls.administrator(home));
        Rendezvous first = Rendezvous.open(request, CHOSEN, List.of(one), masters)) {
      assertEquals(
          Optional.of(CHOSEN), Rendezvous.chosen(request, List.of(one), masters.credentials()));
      assertEquals(List.of(two), first.missing(List.of(two)));
      assertEquals(
          Optional.empty(), Rendezvous.chosen(request, List.of(one), Credentials.PLAINTEXT));
    }
  }

  @Test
  void ignoresAHostWithOtherArguments() throws Exception {
    try (MasterProbe masters = new MasterProbe(Credentials.PLAINTEXT);
        Rendezvous first = Rendezvous.open(request, CHOSEN, List.of(one), masters)) {
      BootstrapRequest other = new BootstrapRequest("events", request.masters(), false);
      assertEquals(Optional.empty(), Rendezvous.chosen(other, List.of(one), masters.credentials()));
      assertFalse(first.hasConflict());
    }
  }

  @Test
  void detectsDirectoriesOfDifferentClusters() throws Exception {
    try (MasterProbe masters = new MasterProbe(Credentials.PLAINTEXT);
        Rendezvous first = Rendezvous.open(request, CHOSEN, List.of(one), masters);
        Rendezvous second = Rendezvous.open(request, OTHER, List.of(two), masters)) {
      assertEquals(List.of(one), second.missing(List.of(one)));
      assertTrue(second.hasConflict());
      CommandFailure refused = assertThrows(CommandFailure.class, second::requireAgreement);
      assertTrue(String.valueOf(refused.getMessage()).contains(CHOSEN.toString()));
      assertEquals(List.of(two), first.missing(List.of(two)));
    }
  }
}
