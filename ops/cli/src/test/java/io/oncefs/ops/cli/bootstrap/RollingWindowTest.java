package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.http.ServerVersion;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class RollingWindowTest {
  private static final int NEWEST = FeatureLevel.LATEST.number();
  private static final int FLOOR = FeatureLevel.FLOOR.number();

  private static ServerVersion master(Integer newest, Integer level) {
    return new ServerVersion("m:1", "master", "", "", newest, 4, level);
  }

  private static void assertRefused(String words, ServerVersion... masters) {
    String message =
        assertThrows(
                CommandFailure.class, () -> RollingRestartCommand.requireWindow(List.of(masters)))
            .getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  void aReleaseBeforeThePreviousOneNeedsAStop() {
    assertRefused("stop all servers", master(NEWEST, FLOOR - 1), master(FLOOR - 1, FLOOR - 1));
    assertRefused("stop all servers", master(null, null));
  }

  @Test
  void thePreviousReleaseMustBeAtItsNewestLevel() {
    assertRefused("raise the feature level", master(NEWEST, FLOOR - 1), master(FLOOR, FLOOR - 1));
    assertDoesNotThrow(
        () -> RollingRestartCommand.requireWindow(List.of(master(FLOOR, FLOOR), master(FLOOR, 1))));
  }

  @Test
  void aNewClusterNeedNotHaveReportedItsLevel() {
    assertDoesNotThrow(() -> RollingRestartCommand.requireWindow(List.of(master(NEWEST, 1))));
  }
}
