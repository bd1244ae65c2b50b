package io.oncefs.ops.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A server as a child process, with the signals that tests and operators send. It is killed when
 * this process exits.
 */
public final class ServerProcess implements AutoCloseable {
  private static final int GRACE_SECONDS = 10;

  private final String name;
  private final List<String> command;
  private final Path log;
  private @Nullable Process process;

  /**
   * Describes the process without starting it.
   *
   * @param log the file to which its output is appended
   */
  public ServerProcess(String name, List<String> command, Path log) {
    this.name = name;
    this.command = List.copyOf(command);
    this.log = log;
  }

  public String name() {
    return name;
  }

  public Path log() {
    return log;
  }

  /** Starts or restarts the process. */
  public void start() throws IOException {
    Path directory = log.getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    JavaCommand.removeClusterVariables(builder.environment());
    process = ChildProcesses.OF_THIS_PROCESS.start(builder);
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Returns the process id. The process must have been started. */
  public long pid() {
    return running().pid();
  }

  /** Sends {@code kill -9}, and waits until the process has exited. */
  public void kill() throws InterruptedException {
    running().destroyForcibly().waitFor();
  }

  /** Sends {@code kill -STOP}, which acts like a long garbage collection pause. */
  public void pause() throws IOException, InterruptedException {
    signal("-STOP");
  }

  /** Sends {@code kill -CONT}. */
  public void resume() throws IOException, InterruptedException {
    signal("-CONT");
  }

  /**
   * Asks the process to stop, and kills it after a grace period. Does nothing if it is not running.
   */
  @Override
  public void close() {
    Process current = process;
    if (current == null || !current.isAlive()) {
      return;
    }
    current.destroy();
    try {
      if (!current.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
        current.destroyForcibly().waitFor();
      }
    } catch (InterruptedException interrupted) {
      current.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /** Kills the process if it is running, and waits uninterruptibly until it has exited. */
  public void killIfRunning() {
    Process current = process;
    if (current != null && current.isAlive()) {
      current.destroyForcibly();
      current.onExit().join();
    }
  }

  private void signal(String signal) throws IOException, InterruptedException {
    int exit =
        new ProcessBuilder("kill", signal, Long.toString(pid())).inheritIO().start().waitFor();
    if (exit != 0) {
      throw new IOException("kill " + signal + " " + pid() + " of " + name + " failed: " + exit);
    }
  }

  private Process running() {
    if (process == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return process;
  }
}
