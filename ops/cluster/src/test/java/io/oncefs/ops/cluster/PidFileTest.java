package io.oncefs.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.oncefs.master.tables.DurableFiles;
import java.io.BufferedReader;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PidFileTest {
  @TempDir private Path directory;

  private PidFile file(String name) {
    return new PidFile(
        directory.resolve(name), directory.resolve("data"), directory.resolve("a.log"));
  }

  @Test
  void findsTheRecordedProcess() throws Exception {
    PidFile file = file("a.pid");
    assertTrue(file.running().isEmpty());
    file.write(ProcessHandle.current());
    assertEquals(ProcessHandle.current().pid(), file.running().orElseThrow().pid());
  }

  @Test
  void ignoresAProcessThatReusesTheId() throws Exception {
    Path path = directory.resolve("a.pid");
    Files.writeString(path, ProcessHandle.current().pid() + " 1000\n");
    assertTrue(file("a.pid").running().isEmpty());
  }

  @Test
  void findsTheProcessAfterAClockStep() throws Exception {
    assumeTrue(Files.isReadable(Path.of("/proc/self/stat")), "there is no /proc here");
    PidFile file = file("a.pid");
    file.write(inAnHour(ProcessHandle.current()));
    assertTrue(file.running().isPresent());
  }

  /** Returns the process as it appears after the clock has stepped forward by an hour. */
  private static ProcessHandle inAnHour(ProcessHandle process) {
    Instant started = process.info().startInstant().orElseThrow().plus(Duration.ofHours(1));
    ProcessHandle.Info ahead =
        proxy(ProcessHandle.Info.class, process.info(), "startInstant", Optional.of(started));
    return proxy(ProcessHandle.class, process, "info", ahead);
  }

  /** Wraps an object, and overrides the result of one method. */
  private static <T> T proxy(Class<T> type, T object, String method, Object returned) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, called, arguments) ->
                called.getName().equals(method) ? returned : called.invoke(object, arguments)));
  }

  @Test
  void readsTheOlderFormat() throws Exception {
    Path path = directory.resolve("a.pid");
    ProcessHandle process = ProcessHandle.current();
    long started = process.info().startInstant().orElseThrow().toEpochMilli();
    Files.writeString(path, process.pid() + " " + started + "\n");
    assertTrue(file("a.pid").running().isPresent());
  }

  @Test
  void ignoresATruncatedFile() throws Exception {
    Path path = directory.resolve("a.pid");
    for (String content : List.of("", "\0\0\0\0", "123")) {
      Files.writeString(path, content);
      assertTrue(file("a.pid").running().isEmpty());
    }
  }

  @Test
  void aZombieIsNotRunning() throws Exception {
    // The shell is replaced by a process that never reaps its child.
    Process parent = new ProcessBuilder("sh", "-c", "sleep 1 & echo $!; exec sleep 60").start();
    try (BufferedReader lines = parent.inputReader()) {
      ProcessHandle child = ProcessHandle.of(Long.parseLong(lines.readLine())).orElseThrow();
      PidFile pids = file("child.pid");
      pids.write(child);
      assertTrue(pids.running().isPresent());
      Await.until("the child to end", Duration.ofSeconds(20), () -> pids.running().isEmpty());
      assertTrue(child.isAlive(), "its id is still there");
    } finally {
      parent.destroyForcibly();
    }
  }

  @Test
  void aServerBelongsToItsDirectoryAndNotToACopy() throws Exception {
    String name = "master-9640";
    DeploymentHome home = new DeploymentHome(directory.resolve("home"));
    DeploymentHome copy = new DeploymentHome(directory.resolve("copy"));
    DeploymentHome moved = new DeploymentHome(directory.resolve("moved"));
    String data = "-Doncefs.master.dir=" + home.data(name);
    // The shell waits for a line that never comes.
    Process server = new ProcessBuilder("sh", "-c", "read line", "server", data).start();
    try {
      Files.createDirectories(home.data(name));
      home.prepare();
      home.pid(name).write(server.toHandle());
      DurableFiles.copyTree(home.directory(), copy.directory());
      assertTrue(home.pid(name).running().isPresent());
      assertTrue(copy.pid(name).running().isEmpty(), "stop would end the servers of another home");

      Files.move(home.directory(), moved.directory());
      assertTrue(moved.pid(name).running().isPresent());
    } finally {
      server.destroyForcibly();
    }
  }

  /** {@code replace-master} takes a directory of any name. */
  @Test
  void recognizesARunningServerWithAnUnusualName() throws Exception {
    DeploymentHome home = new DeploymentHome(directory);
    home.prepare();
    home.pid("m1").write(ProcessHandle.current());
    Files.writeString(directory.resolve("run/other.pid"), ProcessHandle.current().pid() + "\n");
    assertEquals(List.of("m1"), home.started());
  }

  @Test
  void findsAServerWhosePidFileIsEmptyOrMissing() throws Exception {
    String name = "master-9640";
    DeploymentHome home = new DeploymentHome(directory.resolve("home"));
    DeploymentHome copy = new DeploymentHome(directory.resolve("copy"));
    home.prepare();
    Files.createFile(home.log(name));
    DurableFiles.copyTree(home.directory(), copy.directory());
    String log = "-Doncefs.log.file=" + home.log(name);
    Process server = new ProcessBuilder("sh", "-c", "read line", JavaCommand.MAIN, log).start();
    try {
      assertEquals(List.of(name), home.started());
      assertEquals(List.of(), copy.started());
      Files.createFile(home.lock().resolveSibling(name + ".pid"));
      assertEquals(server.pid(), home.pid(name).running().orElseThrow().pid());
      assertTrue(home.pid("master-9643").running().isEmpty());
    } finally {
      server.destroyForcibly();
    }
  }
}
