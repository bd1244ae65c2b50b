package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.command.CommandFailure;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class IndependentStepsTest {
  @Test
  void aDiskThatIsFullForOneServerKeepsNoOtherFromStarting() throws Exception {
    IndependentSteps attempts = new IndependentSteps();
    assertFalse(
        attempts.tryRun(
            () -> {
              throw new FileSystemException("a.pid", null, "No space left on device");
            }));
    assertTrue(attempts.tryRun(() -> {}));
    CommandFailure told = assertThrows(CommandFailure.class, attempts::throwIfAnyFailed);
    assertEquals("local file a.pid: No space left on device", told.getMessage());
  }
}
