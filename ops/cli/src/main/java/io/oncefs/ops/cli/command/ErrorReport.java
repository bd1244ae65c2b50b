package io.oncefs.ops.cli.command;

import io.oncefs.common.Printable;
import io.oncefs.ops.text.Hints;
import java.io.PrintWriter;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Reports the exception that ended a command as one line, a suggested next command and an exit
 * code. Its suppressed failures follow in the same form.
 */
public final class ErrorReport implements IExecutionExceptionHandler, IParameterExceptionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorReport.class);

  @Override
  public int handleExecutionException(
      Exception exception, CommandLine command, ParseResult parsed) {
    return report(exception, command);
  }

  /** Prints what ended the command; returns its exit code. */
  public int report(Exception exception, CommandLine command) {
    List<String> paths =
        UriMasters.typedPaths(command.getCommandSpec()).stream()
            .map(ClusterPath::normalize)
            .toList();
    CommandFailure failure = FailureMapper.of(exception, paths);
    LOG.debug("command failed", exception);
    if (exception instanceof OutputClosed) {
      return failure.code().number();
    }
    PrintWriter err = command.getErr();
    print(failure, command);
    if (FailureMapper.NO_MASTER_HINT.equals(failure.next()) && usesDefaultMasters(command)) {
      err.println(
          "  no configuration was given (ONCEFS_CONFIG is unset), so the default master addresses"
              + " were used");
    }
    for (Throwable each : failure.getSuppressed()) {
      if (each instanceof CommandFailure suppressed) {
        print(suppressed, command);
      }
    }
    err.flush();
    return failure.code().number();
  }

  @Override
  public int handleParseException(ParameterException invalid, String[] arguments) {
    CommandLine command = invalid.getCommandLine();
    PrintWriter err = command.getErr();
    err.println("oncefs: " + Printable.of(oneLine(invalid)));
    UnmatchedArgumentException.printSuggestions(invalid, err);
    err.println(
        "  next: " + Hints.here().complete(command.getCommandSpec().qualifiedName() + " --help"));
    err.flush();
    return ExitCode.USAGE.number();
  }

  private static void print(CommandFailure failure, CommandLine command) {
    CommandSpec running = command.getCommandSpec();
    command.getErr().println("oncefs: " + CommandHints.printable(oneLine(failure), running));
    String next = failure.next();
    if (FailureMapper.NO_MASTER_HINT.equals(next) && !usesDefaultMasters(command)) {
      // The masters were named, so advice to start another cluster would mislead.
      next = "check that these masters run and can be reached, and that the timeout is long enough";
    }
    if (next != null) {
      command.getErr().println("  next: " + CommandHints.printable(next, running));
    }
  }

  private static boolean usesDefaultMasters(CommandLine command) {
    return command.getCommandSpec().mixins().values().stream()
        .map(CommandSpec::userObject)
        .anyMatch(each -> each instanceof MastersOrigin origin && origin.isDefault());
  }

  private static String oneLine(Throwable failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank()
        ? failure.getClass().getSimpleName()
        : message.strip().replaceAll("\\s*\\R\\s*", "; ");
  }
}
