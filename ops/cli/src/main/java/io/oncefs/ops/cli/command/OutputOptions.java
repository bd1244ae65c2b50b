package io.oncefs.ops.cli.command;

import io.oncefs.ops.cli.command.Output.Format;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** The option {@code -o}, and the destinations of results and messages. */
public final class OutputOptions {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description =
          "Output format: table, json or plain (tab-separated, no header). Default:"
              + " ${DEFAULT-VALUE}.")
  private Format format = Format.table;

  @Spec(Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  /** Returns the printer of the result. */
  public Output output() {
    return new Output(format, command.commandLine().getOut());
  }

  public boolean wantsJson() {
    return format == Format.json;
  }

  /** Reports a change as a message, and also as a result if a program reads the output. */
  public void confirm(String message, Map<String, ?> fields) {
    say(message);
    if (format != Format.table) {
      output().print(new TreeMap<String, Object>(fields));
    }
  }

  /** Prints a message for the user on standard error. It is never part of the result. */
  public void say(String message) {
    command
        .commandLine()
        .getErr()
        .println(CommandHints.printable(message, command.commandLine().getCommandSpec()));
    command.commandLine().getErr().flush();
  }
}
