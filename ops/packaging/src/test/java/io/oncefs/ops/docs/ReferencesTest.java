package io.oncefs.ops.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.metrics.MetricDescriptions;
import io.oncefs.ops.text.Hints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Generates the pages of {@code ops/docs/reference}, and fails if a checked-in page differs. */
class ReferencesTest {
  private static final String RECORD = "oncefs.record";

  /** Matches an argument of a help text, with the lines that continue its description. */
  private static final Pattern ARGUMENT = Pattern.compile("(?m)^ {2,6}\\S.*\\n(?: {7,}\\S.*\\n)*");

  private static final Pattern SHARED_OPTION = Pattern.compile(" +(--config=|-D=|-m, |-o, )");

  @Test
  void commands() throws IOException {
    CommandLine all = CommandResult.allCommands();
    String shared =
        ARGUMENT
            .matcher(helpOf(all.getSubcommands().get("undelete")))
            .results()
            .map(MatchResult::group)
            .filter(each -> SHARED_OPTION.matcher(each).lookingAt())
            .collect(Collectors.joining());
    StringBuilder page =
        new StringBuilder(
            """
            # Command reference

            This is the output of `--help` for every command. All commands also take `-h` (`--help`) and `-V` (`--version`).
            [The command line](../cli.md) explains output formats and exit codes.

            Many commands share the following options, which this page describes only here. The usage of a command shows which of
            them it takes.

            ```text
            %s```
            """
                .formatted(shared));
    describe(all, shared, page);
    assertCurrent("cli.md", page);
  }

  private static String helpOf(CommandLine command) {
    return command
        .getUsageMessage(Ansi.OFF)
        .replace(Hints.here().launcher(), "oncefs")
        .lines()
        .filter(line -> !line.matches(" +(-h, --help|-V, --version) .*"))
        .map(line -> line.stripTrailing() + "\n")
        .collect(Collectors.joining());
  }

  /** Removes the options that have the shared descriptions, however their lines are wrapped. */
  private static String without(String shared, String help) {
    if (help.contains("[OPTIONS]")) {
      // This usage does not show which of them the command takes.
      return help;
    }
    Set<String> options =
        ARGUMENT
            .matcher(shared)
            .results()
            .map(each -> each.group().replaceAll("\\s", ""))
            .collect(Collectors.toSet());
    return ARGUMENT
        .matcher(help)
        .replaceAll(each -> options.contains(each.group().replaceAll("\\s", "")) ? "" : "$0");
  }

  private static void describe(CommandLine command, String shared, StringBuilder page) {
    if (command.getCommandSpec().usageMessage().hidden()) {
      return;
    }
    String help = without(shared, helpOf(command)).replaceAll("\n{3,}", "\n\n").strip();
    String level =
        command.getParent() == null || command.getParent().getParent() == null ? "##" : "###";
    page.append(
        "\n%s %s\n\n```text\n%s\n```\n"
            .formatted(level, command.getCommandSpec().qualifiedName(), help));
    // An alias is a second entry for the same command.
    new LinkedHashSet<>(command.getSubcommands().values())
        .forEach(each -> describe(each, shared, page));
  }

  @Test
  void configuration() throws IOException {
    // Unlike defaultReference(), this leaves out system properties.
    Config reference = ConfigFactory.parseResources("reference.conf").withOnlyPath("oncefs");
    Map<String, ConfigValue> keys = new TreeMap<>();
    reference.resolve().entrySet().forEach(each -> keys.put(each.getKey(), each.getValue()));
    StringBuilder page =
        new StringBuilder(
            """
            # Configuration reference

            The configuration file is [HOCON](https://github.com/lightbend/config/blob/main/HOCON.md). For commands and servers,
            an environment variable overrides the file, and `-DKEY=VALUE` overrides both. The variable is the key in upper case,
            with `_` for each dot and hyphen: `ONCEFS_CLIENT_READ_AHEAD` sets `oncefs.client.read-ahead`.
            `oncefs config print` shows the effective values.
            """);
    for (String section : List.of("Cluster", "Master", "Chunkserver", "Gateway", "Client")) {
      table(page, section, "Key", "Default", "Description");
      keys.forEach((key, value) -> {
        if (sectionOf(key).equals(section)) {
          row(
              page,
              code(key),
              code(value.render(ConfigRenderOptions.concise()).replaceAll("^\"(.+)\"$", "$1")),
              value.origin().comments().stream()
                  .map(String::strip)
                  .collect(Collectors.joining(" ")));
        }
      });
    }
    assertCurrent("configuration.md", page);
  }

  private static String sectionOf(String key) {
    return switch (key.split("\\.", -1)[1]) {
      case "master" -> "Master";
      case "chunkserver" -> "Chunkserver";
      case "gateway" -> "Gateway";
      case "client" -> "Client";
      default -> "Cluster";
    };
  }

  @Test
  void httpRoutes() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
            # HTTP reference

            Every server has an admin HTTP port, two above its gRPC or S3 port. GET routes also answer HEAD, and need no token.
            Responses are JSON unless the route is a probe or says otherwise. An error is
            `{"error": {"code": "...", "message": "..."}}`. While the masters elect a leader, the routes that read metadata return
            503. Try again after a few seconds.

            POST routes need the header `Authorization: Bearer TOKEN` with the value of `oncefs.admin-token`. If no token is
            configured, the header is still required, and the request must come from a master's host. A POST returns:

            | Status | Meaning |
            |---|---|
            | 200 | The change is complete. |
            | 202 | The change is in progress, or waits for another one. `/raft/status` shows when it is complete. |
            | 400 | A parameter is missing or the change is invalid. |
            | 401, 403 | The header is missing, or the token or the host is not accepted. |
            | 409 | This master is not the leader. |
            | 503 | The change failed, or the server is shutting down. |
            """);
    for (Route.Kind kind : Route.Kind.values()) {
      String heading =
          switch (kind) {
            case PAGE -> "All servers";
            case MASTER_PAGE -> "Masters";
            case ACTION -> "Changes on any server";
            case MASTER_ACTION -> "Quorum changes";
          };
      table(page, heading, "Route", "Description");
      String method =
          kind == Route.Kind.MASTER_ACTION || kind == Route.Kind.ACTION ? "POST " : "GET ";
      for (Route route : Route.values()) {
        if (route.kind() == kind) {
          row(page, code(method + route.path()), route.description());
        }
      }
    }
    assertCurrent("http.md", page);
  }

  @Test
  void metrics() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
            # Metrics reference

            Every server exports these metrics at `/metrics`, together with the Prometheus client's `jvm_` and `process_` metrics.
            [Monitoring](../monitoring.md) has alerts and dashboards.

            * Histograms can be added up across servers. A summary has the quantiles 0.5, 0.9, 0.99 and 0.999 of one server and a
              `_count`, but no `_sum`. A counter, histogram or summary may be absent until its first event.
            * "Leader only" gauges appear on the leader once `oncefs_master_counted` is 1.
            * A chunkserver with several disks adds the label `disk`. The `oncefs_store_` metrics come from the default chunk store.
            """);
    String component = "";
    for (var each : MetricDescriptions.FAMILIES.entrySet()) {
      String next = each.getKey().split("_", -1)[1];
      if (!next.equals(component)) {
        component = next;
        String heading = Character.toUpperCase(next.charAt(0)) + next.substring(1);
        table(page, heading, "Metric", "Type", "Description");
      }
      row(page, code(each.getKey()), each.getValue().type(), each.getValue().help());
    }
    assertCurrent("metrics.md", page);
  }

  private static void table(StringBuilder page, String heading, String... columns) {
    page.append("\n## ").append(heading).append("\n\n");
    row(page, columns);
    page.append("|---".repeat(columns.length)).append("|\n");
  }

  private static void row(StringBuilder page, String... cells) {
    for (String cell : cells) {
      page.append("| ").append(cell.replace("|", "\\|")).append(' ');
    }
    page.append("|\n");
  }

  private static String code(String text) {
    return "`" + text + "`";
  }

  private static void assertCurrent(String name, CharSequence page) throws IOException {
    Path file = Path.of("..", "docs", "reference", name);
    String expected = "<!-- Generated from the code by ReferencesTest. Do not edit. -->\n" + page;
    if (Boolean.getBoolean(RECORD)) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, expected);
    }
    assertEquals(
        expected,
        Files.exists(file) ? Files.readString(file) : "",
        file + " is stale. To rewrite it, run this test with -D" + RECORD + "=true.");
  }
}
