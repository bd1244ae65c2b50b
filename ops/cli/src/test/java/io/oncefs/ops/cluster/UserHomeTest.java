package io.oncefs.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UserHomeTest {
  private static final Path ACCOUNT = Path.of(System.getProperty("user.home"));

  @Test
  void theVariableWinsUnlessOnlyTheAccountHasTheEntry() {
    Map<String, String> elsewhere = Map.of("HOME", "/no/such/home");

    assertEquals(
        Path.of("/no/such/home/data"), UserHome.resolve(elsewhere, "data", "no-such-entry"));
    assertEquals(
        ACCOUNT.resolve("data"), UserHome.resolve(Map.of("HOME", "relative"), "data", "entry"));
    assertEquals(
        Files.exists(ACCOUNT) ? ACCOUNT : Path.of("/no/such/home"),
        UserHome.resolve(elsewhere, "", "."));
  }
}
