package io.oncefs.ops.cli.command;

import io.oncefs.common.Printable;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.text.Hints;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Prepares a message for the terminal: its hints refer to the cluster of the running command. */
final class CommandHints {
  private CommandHints() {}

  static String printable(String message, CommandSpec running) {
    if (Hints.commandsIn(message).isEmpty()) {
      return Printable.of(message);
    }
    return Printable.of(
        Hints.here().forCluster(config(running), masters(running)).complete(message));
  }

  private static String masters(CommandSpec running) {
    String option = given(running, "--masters");
    if (option.isEmpty()) {
      UriMasters uris = UriMasters.of(running);
      option = uris.mixed() ? "" : uris.first();
    }
    OptionSpec defined = running.findOption("-D");
    if (!option.isEmpty() || defined == null) {
      return option;
    }
    String key = "oncefs.masters=";
    return defined.originalStringValues().stream()
        .filter(each -> each.startsWith(key))
        .reduce("", (earlier, each) -> each.substring(key.length()));
  }

  /** Commands that manage servers name their cluster by its directory, or by a master's. */
  private static String config(CommandSpec running) {
    String file = given(running, "--config");
    if (!file.isEmpty() || running.findOption("--dir") == null) {
      return file;
    }
    try {
      String directory = given(running, "--dir");
      String name = given(running, "--cluster");
      DeploymentHome home =
          directory.isEmpty()
              ? DeploymentHome.inDefaultLocation(name.isEmpty() ? "local" : name, System.getenv())
              : new DeploymentHome(Path.of(directory));
      Path inside = home.configuration();
      Path beside = home.directory().resolveSibling(inside.getFileName());
      if (Files.isRegularFile(inside)) {
        return inside.toString();
      }
      return Files.isRegularFile(beside) ? beside.toString() : "";
    } catch (IllegalArgumentException unusable) {
      return "";
    }
  }

  private static String given(CommandSpec running, String name) {
    OptionSpec option = running.findOption(name);
    List<String> values = option == null ? List.of() : option.originalStringValues();
    return String.join(",", values);
  }
}
