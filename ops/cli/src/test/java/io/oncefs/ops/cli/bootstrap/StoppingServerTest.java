package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.PidFile;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoppingServerTest {
  @TempDir private Path directory;

  /** An object that answers so, whatever it is asked with. */
  private static <T> T answering(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, called, arguments) -> answers.get(called.getName())));
  }

  @Test
  void theServerOfAnotherUserRunsOnAndIsNotForgotten() throws Exception {
    ProcessHandle.Info info =
        answering(ProcessHandle.Info.class, Map.of("user", Optional.of("alice")));
    ProcessHandle ofAlice =
        answering(
            ProcessHandle.class,
            Map.of("destroy", false, "destroyForcibly", false, "pid", 4711L, "info", info));
    PidFile noted = new PidFile(directory.resolve("a.pid"), directory.resolve("a"));
    noted.write(ProcessHandle.current());

    StoppingServer ending = new StoppingServer("master-9640", ofAlice, noted);
    CommandFailure denied = assertThrows(CommandFailure.class, ending::await);
    assertEquals(ExitCode.DENIED, denied.code());
    assertTrue(String.valueOf(denied.getMessage()).endsWith("4711 belongs to alice"));
    assertTrue(noted.running().isPresent(), "nobody could end it later");
  }
}
