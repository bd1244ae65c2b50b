package io.oncefs.ops.ci;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code .ci/run} and {@code .ci/full} with fake programs. */
@EnabledOnOs(OS.LINUX)
class ScriptsTest {
  private static final Path ROOT = Path.of("../..");
  private static final List<String> GATE = List.of("tools", "lint", "maven");

  /** Each program says which stage has called it, and fails in the stage FAILING. */
  private static final String FAKES =
      """
      fake() {
        echo "ran $CI_STAGE: $* ${ONCEFS_MASTERS-}"
        [ "$CI_STAGE" != "${FAILING-}" ]
      }
      install_tools() { fake; }
      install_server() { :; }
      unpack_syslog_ng() { :; }
      shellcheck() { fake; }
      actionlint() { :; }
      ops/deploy/lint() { :; }
      mvn() { fake "$@"; }
      find() { echo "Tests run: ${TESTS-1}, Failures: 0, Errors: 0, Skipped: 0"; }
      """;

  @TempDir private Path project;

  private record Run(int exit, String output) {
    List<String> stages() {
      return find("(?m)^ran (\\S+):", output);
    }
  }

  private static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
  }

  @BeforeEach
  void copyScripts() throws IOException {
    Path scripts = Files.createDirectory(project.resolve(".ci"));
    for (String each : List.of("run", "full", "common.sh")) {
      Files.copy(ROOT.resolve(".ci").resolve(each), scripts.resolve(each));
    }
    Files.writeString(scripts.resolve("common.sh"), FAKES, StandardOpenOption.APPEND);
  }

  private Run run(String line) throws IOException, InterruptedException {
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", line).directory(project.toFile());
    shell.environment().keySet().retainAll(Set.of("PATH"));
    // Without a JDK, the script measures no CPU time.
    shell.environment().put("JAVA_HOME", project.toString());
    Process process = shell.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Run(process.waitFor(), output);
  }

  private List<String> listedStages() throws Exception {
    return run("bash .ci/full --list").output().lines().toList();
  }

  /** The project is no Git checkout, so no commit can choose the checks. */
  @Test
  void theGateRunsAllItsStagesAndTakesNoArguments() throws Exception {
    Run run = run("bash .ci/run");
    assertEquals(0, run.exit(), run.output());
    assertEquals(GATE, run.stages());
    assertTrue(run.output().endsWith("\n1 passed, 0 failed, 0 skipped\n"), run.output());
    assertEquals(2, run("bash .ci/run upgrade").exit());
  }

  @ParameterizedTest
  @ValueSource(strings = {"FAILING=tools", "FAILING=lint", "FAILING=maven", "TESTS=0"})
  void theGateFailsIfAStageFailsOrNoTestRuns(String fault) throws Exception {
    Run run = run(fault + " bash .ci/run");
    assertEquals(1, run.exit(), run.output());
    assertEquals(GATE, run.stages());
  }

  @Test
  void theLongTestsShareOneBuildAndIgnoreTheCallersCluster() throws Exception {
    Run run = run("ONCEFS_MASTERS=mine:9640 bash .ci/full modules system-clients encryption");
    assertEquals(0, run.exit(), run.output());
    assertEquals(
        List.of("tools", "modules", "modules", "system-clients", "encryption"), run.stages());
    assertFalse(run.output().contains("mine:9640"), run.output());
  }

  @Test
  void aLongStageThatFailsOrDoesNotExistFailsTheRun() throws Exception {
    assertEquals(1, run("FAILING=modules bash .ci/full modules system-clients").exit());
    assertEquals(2, run("bash .ci/full module").exit());
  }

  @Test
  void aReleaseRunsEveryKindOfCheck() throws Exception {
    String kinds =
        """
        modules system-clients system-security system-procedures system-others release model launcher
        upgrade old_upgrades containers kubernetes tests procedures stores logs ageing engines s3
        shipper peers seeds-swarm mutants-1 mutants-2 mutants-3 mutants-4
        """;
    List<String> missing = new ArrayList<>(find("(\\S+)", kinds));
    try (Stream<Path> modules = Files.list(ROOT.resolve("ops/testing/interop"))) {
      modules
          .filter(each -> Files.isDirectory(each.resolve("src/test")))
          .forEach(each -> missing.add("interop-" + each.getFileName()));
    }
    missing.removeAll(listedStages());
    assertEquals(List.of(), missing);
  }

  @Test
  void theManualSaysWhenToRunEachStageAndNamesNoOther() throws Exception {
    String page = Files.readString(ROOT.resolve("ops/docs/contributing.md"));
    String table = find("(?s)\\| A change to \\|(.*?)\n\n", page).getFirst();
    List<String> named = find("`([^`]+)`", table);
    List<String> accepted =
        find("(\\S+)", find("choose from (.*)", run("bash .ci/full none").output()).getFirst());

    assertEquals(List.of(), named.stream().filter(each -> !accepted.contains(each)).toList());
    assertEquals(
        List.of(),
        listedStages().stream()
            .filter(each -> !named.contains(each) && !each.matches("(seeds|mutants)-.*"))
            .toList());
  }
}
