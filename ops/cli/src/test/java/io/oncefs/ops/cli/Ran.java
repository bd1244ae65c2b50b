package io.oncefs.ops.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/**
 * What a command printed and how it ended, run in this process: no Java has to be started for it.
 */
public record Ran(int exit, String out, String err) {

  /** The command line with all its commands. */
  public static CommandLine allCommands() {
    return Main.commandLine(Commands.neededFor());
  }

  /** Parses the output. */
  public JsonNode json() throws IOException {
    return new ObjectMapper().readTree(out);
  }

  /** Runs the command line. */
  public static Ran command(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line =
        Main.commandLine(Commands.neededFor(arguments))
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err));
    int exit = line.execute(arguments);
    return new Ran(exit, out.toString(), err.toString());
  }
}
