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

  /** Returns a stub whose methods return these values, by method name. */
  private static <T> T stub(Class<T> type, Map<String, Object> values) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, called, arguments) -> values.get(called.getName())));
  }

  @Test
  void keepsThePidFileOfAnotherUsersServer() throws Exception {
    ProcessHandle.Info info = stub(ProcessHandle.Info.class, Map.of("user", Optional.of("alice")));
    ProcessHandle ofAlice =
        stub(
            ProcessHandle.class,
            Map.of(
                "destroy",
                false,
                "destroyForcibly",
                false,
                "isAlive",
                true,
                "pid",
                4711L,
                "info",
                info));
    PidFile pidFile =
        new PidFile(directory.resolve("a.pid"), directory.resolve("a"), directory.resolve("a.log"));
    pidFile.write(ProcessHandle.current());

    StoppingServer stopping = new StoppingServer("master-9640", ofAlice, pidFile);
    CommandFailure denied = assertThrows(CommandFailure.class, stopping::await);
    assertEquals(ExitCode.DENIED, denied.code());
    assertTrue(String.valueOf(denied.getMessage()).endsWith("4711 belongs to alice"));
    assertTrue(pidFile.running().isPresent(), "the pid file must stay");
  }
}
