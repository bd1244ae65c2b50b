package io.oncefs.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.command.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SectionsTest {
  @TempDir Path directory;

  private Settings load(String text) throws Exception {
    return SettingsLoader.load(
        Files.writeString(directory.resolve("oncefs.conf"), text), Map.of(), Map.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "oncefs {}",
        "oncefs { master {\n # trash = 1h\n } }",
        "common { trash = 1h }\noncefs.master = ${common}"
      })
  void anEmptyOrSubstitutedSectionIsValid(String text) throws Exception {
    load(text).check(Section.MASTER, warning -> {});
  }

  @Test
  void anUnknownSectionIsRefusedEvenIfItIsEmpty() {
    assertThrows(CommandFailure.class, () -> load("oncefs.mastre {}"));
  }

  @Test
  void aDurationThatCouldMeanMonthsIsRefused() {
    CommandFailure refused =
        assertThrows(
            CommandFailure.class,
            () -> load("oncefs.master.trash = 6M").check(Section.MASTER, warning -> {}));
    assertTrue(refused.getMessage().contains("oncefs.master.trash"), refused.getMessage());
  }
}
