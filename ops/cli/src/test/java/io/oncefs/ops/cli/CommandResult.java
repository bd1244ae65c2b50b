package io.oncefs.ops.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** The exit code and output of a command that ran in this process, which avoids starting a JVM. */
public record CommandResult(int exit, String out, String err) {

  /** Returns a parser with all commands registered. */
  public static CommandLine allCommands() {
    return Main.commandLine(Commands.neededFor());
  }

  /** Parses the output. */
  public JsonNode json() throws IOException {
    return new ObjectMapper().readTree(out);
  }

  /** Runs a command line. */
  public static CommandResult run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line =
        Main.commandLine(Commands.neededFor(arguments))
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err));
    int exit = line.execute(arguments);
    return new CommandResult(exit, out.toString(), err.toString());
  }
}
