package io.oncefs.ops.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows the README and the Java guides on an installed copy. It saves each {@code java} block,
 * and runs each command of a {@code console} block. Every line shown must be printed; {@code ...}
 * stands for others.
 */
@Tag("long")
class ManualIT {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(java|console)\n(.*?)^```");
  private static final Pattern CLASS = Pattern.compile("public class (\\w+)");
  private static final Pattern PORT = Pattern.compile("\\b96([45]\\d)\\b");

  @AutoClose private Installation installed;
  private int firstPort;
  private int commands;

  @Test
  void theExamplesWorkAsShown() throws Exception {
    installed = new Installation();
    firstPort = new Ports().freeRange(19);
    for (String page :
        List.of(
            "README.md",
            "ops/docs/java.md",
            "ops/docs/transactions.md",
            "ops/docs/files.md",
            "ops/docs/snapshots.md",
            "ops/docs/quotas.md",
            "ops/docs/uploads.md",
            "ops/docs/cli.md",
            "ops/docs/log-shipping.md",
            "ops/docs/copying.md",
            "ops/docs/managing-files.md",
            "ops/docs/consumers.md")) {
      Matcher block = BLOCK.matcher(Files.readString(installed.directory().resolve(page)));
      while (block.find()) {
        if (block.group(1).equals("java")) {
          save(block.group(2));
        } else {
          for (String example : block.group(2).substring(2).split("(?m)^\\$ ", -1)) {
            run(example.lines().toList());
          }
        }
      }
    }
    assertTrue(commands >= 10, "only " + commands + " commands were found");
  }

  private void save(String source) throws Exception {
    Matcher name = CLASS.matcher(source);
    assertTrue(name.find(), "not a whole program: " + source);
    Path file = installed.work().resolve(name.group(1) + ".java");
    Files.writeString(file, source);
  }

  private void run(List<String> example) {
    commands++;
    String command = onFreePorts(example.get(0));
    // A status may take a moment to settle. Any other command gets one try.
    Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(
            () -> {
              try {
                check(command, example.subList(1, example.size()));
              } catch (AssertionError failed) {
                if (command.contains("status")) {
                  throw failed;
                }
                throw new IllegalStateException(command, failed);
              }
            });
  }

  private void check(String command, List<String> shown) throws Exception {
    String home = "ONCEFS_HOME='" + installed.directory() + "'; PATH=$JAVA_HOME/bin:$PATH; ";
    Installation.Result result = installed.shell(home + command);
    String printed = result.ok() + result.err();
    boolean varies = command.contains("status");
    List<String> lines = printed.lines().map(line -> shape(line, varies)).toList();
    for (String line : shown) {
      assertTrue(
          line.equals("...") || lines.contains(shape(line, varies)),
          command + " did not print: " + line + "\n" + printed);
    }
  }

  /** Ids, terms and times differ from run to run. */
  private static String shape(String line, boolean varies) {
    return varies ? line.replaceAll("m-\\p{XDigit}+|\\d+", "#").replaceAll(" +", " ") : line;
  }

  /** The default ports may be in use by the cluster of whoever runs the tests. */
  private String onFreePorts(String command) {
    String explicit =
        command
            .replaceFirst("^bootstrap-quorum .*", "$0 --port 9640")
            .replaceFirst("^add-chunkserver .*", "$0 --port 9650");
    return PORT.matcher(explicit)
        .replaceAll(port -> String.valueOf(firstPort + Integer.parseInt(port.group(1)) - 40));
  }
}
