package io.oncefs.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UserHomeTest {
  private static final Path ACCOUNT_HOME = Path.of(System.getProperty("user.home"));

  @Test
  void prefersTheHomeVariableUnlessOnlyTheAccountsHomeHasTheFile() {
    Map<String, String> missingHome = Map.of("HOME", "/no/such/home");

    assertEquals(
        Path.of("/no/such/home/data"), UserHome.resolve(missingHome, "data", "no-such-entry"));
    assertEquals(
        ACCOUNT_HOME.resolve("data"),
        UserHome.resolve(Map.of("HOME", "relative"), "data", "entry"));
    assertEquals(
        Files.exists(ACCOUNT_HOME) ? ACCOUNT_HOME : Path.of("/no/such/home"),
        UserHome.resolve(missingHome, "", "."));
  }
}
