package io.oncefs.ops.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher tells nobody if it fails: every process would only start more slowly. */
@Tag("long")
class RehearsalTest {
  @Test
  void itComesToItsEnd(@TempDir Path directory) throws Exception {
    Command rehearsal = Command.run(directory, "512m", "rehearse");
    assertEquals(0, rehearsal.exit(), rehearsal::toString);
  }
}
