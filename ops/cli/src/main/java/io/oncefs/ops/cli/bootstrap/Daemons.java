package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.JavaCommand;
import io.oncefs.ops.cluster.PidFile;
import io.oncefs.ops.cluster.PortOwner;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.http.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Starts servers that outlive this command and ends them again. */
final class Daemons {
  /**
   * For one that goes through much data first, or a busy machine: one that ends is noticed at once.
   */
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private static final int OK = 200;

  private final DeploymentHome home;
  private final AdminClient admin = new AdminClient();

  Daemons(DeploymentHome home) {
    this.home = home;
  }

  boolean isRunning(String name) throws IOException {
    return home.pid(name).running().isPresent();
  }

  /** Its process id; empty if it does not run. */
  Optional<Long> pid(String name) throws IOException {
    return home.pid(name).running().map(ProcessHandle::pid);
  }

  /** Fails if another process has one of the ports, and says which one. */
  static void requireFree(String host, List<Integer> ports) throws CommandFailure {
    OwnAddresses.require(host);
    for (int each : ports) {
      if (!Ports.isFree(host, each)) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            "port "
                + each
                + " of "
                + host
                + " is in use by "
                + PortOwner.of(each).orElse("an unknown process"),
            "ss -ltnp 'sport = :" + each + "'");
      }
    }
  }

  /** One that may not answer yet. */
  private record Starting(LaunchSpec launch, Process process) {}

  /** Starts one, detached from this terminal, and waits until it answers. */
  void start(LaunchSpec launch) throws IOException, InterruptedException, CommandFailure {
    awaitAnswer(begin(launch));
  }

  /**
   * Starts several at once.
   *
   * @return the names of those that answer
   */
  Set<String> start(List<LaunchSpec> launches, IndependentSteps attempts)
      throws InterruptedException {
    List<Starting> begun = new ArrayList<>();
    for (LaunchSpec each : launches) {
      attempts.succeeds(() -> begun.add(begin(each)));
    }
    Set<String> answering = new HashSet<>();
    for (Starting each : begun) {
      if (attempts.succeeds(() -> awaitAnswer(each))) {
        answering.add(each.launch().name());
      }
    }
    return answering;
  }

  private Starting begin(LaunchSpec launch) throws CommandFailure {
    try {
      return run(launch);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          launch.name() + " could not be started: " + e.getMessage(),
          "ls -l " + ShellQuote.of(home.output(launch.name())),
          e);
    }
  }

  private Starting run(LaunchSpec launch) throws IOException {
    String name = launch.name();
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
      command.add("/usr/bin/setsid");
    }
    command.addAll(JavaCommand.installed(launch.flags(), launch.arguments()));
    command.add("-Doncefs.log.file=" + home.log(name));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectInput(Path.of("/dev/null").toFile());
    builder.redirectOutput(ProcessBuilder.Redirect.to(home.output(name).toFile()));
    JavaCommand.clear(builder.environment());
    Starting starting = new Starting(launch, builder.start());
    try {
      note(starting);
    } catch (IOException full) {
      // Where others have filled the disk a chunkserver makes some room, before it answers.
    }
    return starting;
  }

  private void note(Starting starting) throws IOException {
    home.pid(starting.launch().name()).write(starting.process().toHandle());
  }

  private void awaitAnswer(Starting starting)
      throws IOException, InterruptedException, CommandFailure {
    LaunchSpec launch = starting.launch();
    String name = launch.name();
    Process process = starting.process();
    try {
      Await.until(
          name + " to answer on " + launch.http(),
          START_LIMIT,
          () -> !process.isAlive() || admin.get(launch.http(), "/livez").status() == OK);
    } catch (Await.TookTooLong late) {
      noteOrEnd(starting);
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(late.getMessage()),
          "tail " + ShellQuote.of(home.log(name)),
          late);
    }
    if (!process.isAlive()) {
      home.pid(name).delete();
      throw new CommandFailure(
          ExitCode.FAILED,
          name + " exited with " + process.exitValue() + ": " + lastLine(home.output(name)),
          "tail " + ShellQuote.of(home.output(name)) + " " + ShellQuote.of(home.log(name)));
    }
    noteOrEnd(starting);
  }

  private void noteOrEnd(Starting starting) throws IOException {
    if (isRunning(starting.launch().name())) {
      return;
    }
    try {
      note(starting);
    } catch (IOException e) {
      // Nobody could end it later.
      starting.process().destroy();
      throw e;
    }
  }

  /**
   * Ends them all at once, as gently as they let themselves be ended.
   *
   * @return what came of each
   */
  Map<String, String> stop(List<String> names, IndependentSteps attempts)
      throws IOException, InterruptedException {
    Map<String, StoppingServer> endings = new HashMap<>();
    for (String each : names) {
      PidFile noted = home.pid(each);
      noted
          .running()
          .ifPresent(process -> endings.put(each, new StoppingServer(each, process, noted)));
    }
    Map<String, String> done = new HashMap<>();
    for (String each : names) {
      StoppingServer ending = endings.get(each);
      if (ending == null) {
        home.pid(each).delete();
        done.put(each, "was gone already");
      } else {
        done.put(each, attempts.succeeds(ending::await) ? "ended" : "it runs on");
      }
    }
    return done;
  }

  private static String lastLine(Path log) throws IOException {
    List<String> lines = Files.readAllLines(log);
    return lines.stream()
        .filter(each -> each.startsWith("oncefs: "))
        .reduce((first, second) -> second)
        .orElse(lines.isEmpty() ? "it printed nothing" : lines.get(lines.size() - 1));
  }
}
