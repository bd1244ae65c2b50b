package io.oncefs.ops.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Keeps each check in the tier that ops/docs/contributing.md gives it. SimulationTest counts the
 * seeds.
 */
class CheckTiersTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern EXCLUSION =
      Pattern.compile("@(Arch)?Tag\\([^)]*\\)|@(Disabled|Enabled|ArchIgnore)\\w*");
  private static final String LONG = "@Tag(\"long\")";

  private static String read(String path) throws IOException {
    return Files.readString(ROOT.resolve(path));
  }

  private static String source(String module, String test) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
      return Files.readString(
          files
              .filter(each -> each.endsWith(test + ".java"))
              .findAny()
              .orElseThrow(() -> new AssertionError(module + " has no " + test)));
    }
  }

  private static List<String> exclusions(String source) {
    return EXCLUSION.matcher(source).results().map(MatchResult::group).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "ops/packaging, ArchitectureTest",
    "ops/packaging, ConventionsTest",
    "ops/packaging, PureCoreTest",
    "ops/system, ProcessClusterTest"
  })
  void everyBuildRuns(String module, String test) throws IOException {
    assertEquals(List.of(), exclusions(source(module, test)));
  }

  @Test
  void everyBuildRunsTheFirstSeedsAndContinuousIntegrationTheOthers() throws IOException {
    String source = source("ops/simulator", "SimulationTest");
    assertEquals(List.of(), exclusions(source.substring(0, source.indexOf("void theFirstSeeds"))));
    assertEquals(List.of(LONG), exclusions(source).stream().distinct().toList());
  }

  @ParameterizedTest
  @CsvSource({
    "ops/system, StoredDataIT",
    "ops/system, StoredFeaturesIT",
    "ops/system, ManualIT",
    "ops/system, ReplaceMasterTest",
    "ratis-master, RatisFailureTest",
    "ratis-master, ReplacementTest",
    "ops/interop/kafka, ConnectWorkerTest",
    "ops/interop/flink, FileSinkTest"
  })
  void continuousIntegrationRuns(String module, String test) throws IOException {
    assertEquals(
        List.of(),
        exclusions(source(module, test)).stream().filter(each -> !each.equals(LONG)).toList());
  }

  @Test
  void continuousIntegrationHasItsStages() throws IOException {
    String script = read(".ci/run");
    for (String each :
        List.of(
            "mvn -B clean verify -Plint,long,interop,peers -Doncefs.test.tools=true;",
            "upgrade-check \"${releases[-1]}\"",
            "for each in 0 1 2 3 4; do chosen+=",
            "if stage maven; then\n  stage upgrade || true\n  stage mutants || true\n")) {
      assertTrue(script.contains(each), each);
    }
    assertFalse(Pattern.compile("<exclude>[^<]*(Test|IT)\\b").matcher(read("pom.xml")).find());
  }

  @Test
  void everyReleaseHasStoredDataAndAnUpgrade() throws IOException {
    String tests = source("ops/system", "StoredDataIT") + source("ops/system", "StoredFeaturesIT");
    String scripts = read(".ci/common.sh");
    try (Stream<Path> fixtures = Files.list(ROOT.resolve("ops/compat/fixtures"))) {
      for (Path each : fixtures.toList()) {
        String release = each.getFileName().toString().replace(".tar.gz", "");
        assertTrue(tests.contains(release) && scripts.contains(release), release);
      }
    }
  }

  @Test
  void theWorkflowRunsEveryStageOfTheCampaignsNightly() throws IOException {
    String workflow = read(".github/workflows/ci.yml");
    assertTrue(workflow.contains("cron:") && workflow.contains(".ci/full --list"));
  }
}
