package io.oncefs.ops.cli;

import io.oncefs.ops.cli.command.ErrorReport;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.StandardOutput;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** The command line's entry point: parses, runs one command, and exits with its code. */
@Command(
    name = "oncefs",
    description = "A distributed file system with exactly-once append.",
    footer = {"oncefs quickstart", "oncefs help append"},
    mixinStandardHelpOptions = true,
    versionProvider = Version.class)
public final class Main {
  private static final char REPLACEMENT = '\uFFFD';

  private Main() {}

  /** Runs the command that the arguments name. */
  public static void main(String[] args) {
    // What gRPC has to say goes past our logging; a command speaks for itself.
    Logger.getLogger("").setLevel(Level.SEVERE);
    Thread.currentThread().setUncaughtExceptionHandler(Main::exitAfterCrash);
    System.exit(run(new StandardOutput(), args));
  }

  /** Without this, threads that a crashed command started would keep the process alive. */
  private static void exitAfterCrash(Thread main, Throwable crash) {
    try {
      main.getThreadGroup().uncaughtException(main, crash);
    } finally {
      System.exit(ExitCode.FAILED.number());
    }
  }

  /** A command whose result did not get out has failed, whatever it came to. */
  static int run(StandardOutput out, String... args) {
    CommandLine line = commandLine(Commands.in(args)).setOut(out.printer());
    int exit = line.execute(args);
    line.getOut().flush();
    return out.failure()
        .filter(lost -> exit == ExitCode.OK.number())
        .map(lost -> new ErrorReport().report(lost, line))
        .orElse(exit);
  }

  /**
   * Java reads bytes that are no UTF-8 as U+FFFD, all as the same one: two names of files would
   * become one.
   */
  private static int runUnlessGarbled(ParseResult parsed) {
    for (String each : parsed.originalArgs()) {
      if (each.indexOf(REPLACEMENT) >= 0) {
        throw new ParameterException(
            parsed.commandSpec().commandLine(),
            "an argument is not valid UTF-8 where U+FFFD is shown: '" + each + "'");
      }
    }
    return new RunLast().execute(parsed);
  }

  /** Understands these commands; tests run it with their own streams. */
  static CommandLine commandLine(List<Class<?>> commands) {
    ErrorReport errors = new ErrorReport();
    CommandLine line = new CommandLine(new Main());
    commands.forEach(line::addSubcommand);
    shareVersion(line);
    HelpLayout.apply(line);
    return line.setExecutionExceptionHandler(errors)
        .setParameterExceptionHandler(errors)
        .setExecutionStrategy(Main::runUnlessGarbled)
        // A file or a writer may be called @name.
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  /** Without a provider, a subcommand's {@code --version} prints nothing. */
  private static void shareVersion(CommandLine line) {
    line.getCommandSpec().versionProvider(new Version());
    line.getSubcommands().values().forEach(Main::shareVersion);
  }
}
