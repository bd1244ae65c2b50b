package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command here gets as far as opening a port or a connection. */
class PlaintextChoiceTest {
  private static final String REMOTE = "203.0.113.1:9640";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"master", "chunkserver", "gateway"})
  void beyondLoopbackAServerNeedsTlsOrTheSetting(String kind) throws CommandFailure {
    String bind = "oncefs." + kind + ".bind";
    Settings defaults = ConfigOptions.of(null, Section.SHARED, Map.of());
    Settings everywhere = ConfigOptions.of(null, Section.SHARED, Map.of(bind, "0.0.0.0"));
    Settings chosen =
        ConfigOptions.of(null, Section.SHARED, Map.of(bind, "0.0.0.0", "oncefs.plaintext", "true"));

    defaults.requireProtection(kind, "127.0.0.1:9640");
    assertThrows(CommandFailure.class, () -> defaults.requireProtection(kind, REMOTE));
    assertThrows(CommandFailure.class, () -> everywhere.requireProtection(kind, "127.0.0.1:9640"));
    chosen.requireProtection(kind, REMOTE);
  }

  private CommandResult bootstrap(String first, String second) {
    return CommandResult.run(
        "bootstrap-quorum", "--cluster=t", "--timeout=0", "--dir=" + directory, first, second);
  }

  /** The command then fails, because the other host could not reach this one on loopback. */
  @Test
  void theFirstHostMakesTheCertificatesAndKeepsItsCa() throws IOException {
    assertTrue(bootstrap("127.0.0.1:9640", REMOTE).err().contains("pki/hosts/203.0.113.1"));
    byte[] authority = Files.readAllBytes(directory.resolve("pki/ca/ca.crt"));
    Files.delete(directory.resolve("tls"));

    bootstrap("127.0.0.1:9640", REMOTE);

    assertArrayEquals(authority, Files.readAllBytes(directory.resolve("tls/master/ca.crt")));
    assertArrayEquals(
        authority, Files.readAllBytes(directory.resolve("pki/hosts/203.0.113.1/master/ca.crt")));
  }

  @Test
  void anotherHostAsksForItsCertificates() {
    CommandResult refused = bootstrap(REMOTE, "127.0.0.1:9640");

    assertEquals(2, refused.exit(), refused.toString());
    assertTrue(
        refused.err().contains("--tls-dir") && refused.err().contains("--plaintext"),
        refused.toString());
    assertFalse(Files.exists(directory.resolve("pki")));
  }

  @Test
  void theChoiceOfPlaintextIsStored() throws IOException, CommandFailure {
    Path file = directory.resolve("oncefs.conf");
    new BootstrapRequest("t", List.of(REMOTE), true).writeTo(file, new ClusterId(new Id128(1, 2)));

    assertTrue(ConfigOptions.of(file, Section.SHARED).allowsPlaintext());
  }
}
