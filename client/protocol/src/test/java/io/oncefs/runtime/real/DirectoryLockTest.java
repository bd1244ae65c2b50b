package io.oncefs.runtime.real;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
  @TempDir private Path directory;

  @Test
  void namesTheHolderAndSucceedsAfterItsRelease() throws Exception {
    DirectoryLock first = DirectoryLock.take(directory, "lock");
    DirectoryInUse refused =
        assertThrows(DirectoryInUse.class, () -> DirectoryLock.take(directory, "lock"));
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains("in use by process " + ProcessHandle.current().pid()), message);
    first.close();
    DirectoryLock.take(directory, "lock").close();
  }

  /** Only another process can see whether the operating system still has the lock. */
  @Test
  void aRefusedAttemptInTheSameProcessKeepsTheLock() throws Exception {
    Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
    DirectoryLock held = DirectoryLock.take(directory, "lock");
    assertThrows(DirectoryInUse.class, () -> DirectoryLock.take(directory, "lock"));
    assertThrows(DirectoryInUse.class, () -> DirectoryLock.take(link, "lock"));

    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                OtherProcess.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    String printed = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    held.close();

    assertTrue(printed.contains("in use by process " + ProcessHandle.current().pid()), printed);
  }

  /** Takes the lock of a directory, or fails. */
  static final class OtherProcess {
    private OtherProcess() {}

    public static void main(String[] arguments) throws IOException {
      DirectoryLock.take(Path.of(arguments[0]), "lock").close();
    }
  }
}
