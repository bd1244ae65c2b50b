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
    // gRPC logs through java.util.logging. Silence it, because commands report their own errors.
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

  /** Runs a command and returns its exit code. It fails if its output could not be written. */
  static int run(StandardOutput out, String... args) {
    CommandLine line = commandLine(Commands.neededFor(args)).setOut(out.printer());
    int exit = line.execute(args);
    line.getOut().flush();
    return out.failure()
        .filter(writeFailure -> exit == ExitCode.OK.number())
        .map(writeFailure -> new ErrorReport().report(writeFailure, line))
        .orElse(exit);
  }

  /**
   * Rejects arguments that are not valid UTF-8. Java decodes every invalid byte as U+FFFD, so two
   * different file names could become the same.
   */
  private static int runIfValidUtf8(ParseResult parsed) {
    for (String each : parsed.originalArgs()) {
      if (each.indexOf(REPLACEMENT) >= 0) {
        throw new ParameterException(
            parsed.commandSpec().commandLine(),
            "an argument is not valid UTF-8 where U+FFFD is shown: '" + each + "'");
      }
    }
    return new RunLast().execute(parsed);
  }

  /** Builds a parser for these commands. Tests run it with their own streams. */
  static CommandLine commandLine(List<Class<?>> commands) {
    ErrorReport errors = new ErrorReport();
    CommandLine line = new CommandLine(new Main());
    commands.forEach(line::addSubcommand);
    shareVersion(line);
    HelpLayout.apply(line);
    return line.setExecutionExceptionHandler(errors)
        .setParameterExceptionHandler(errors)
        .setExecutionStrategy(Main::runIfValidUtf8)
        // The name of a file or a writer may start with @.
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  /** Without a provider, a subcommand's {@code --version} prints nothing. */
  private static void shareVersion(CommandLine line) {
    line.getCommandSpec().versionProvider(new Version());
    line.getSubcommands().values().forEach(Main::shareVersion);
  }
}
