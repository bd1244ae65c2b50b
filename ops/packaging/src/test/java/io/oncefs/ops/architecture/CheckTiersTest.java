package io.oncefs.ops.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
  private static final Pattern TEST_PLUGIN =
      Pattern.compile("(?s)maven-(surefire|failsafe)-plugin.*?</plugin>");
  private static final String LONG = "@Tag(\"long\")";
  private static final String FULL = "@Tag(\"full\")";
  private static final String FIXED = "@Tag(\"fixed\")";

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
    "ops/testing/system, ProcessClusterTest"
  })
  void everyBuildRuns(String module, String test) throws IOException {
    assertEquals(List.of(), exclusions(source(module, test)));
  }

  @Test
  void everyBuildRunsTheFirstSeedsAndContinuousIntegrationTheOthers() throws IOException {
    String source = source("ops/testing/simulator", "SimulationTest");
    assertEquals(
        List.of(FIXED), exclusions(source.substring(0, source.indexOf("void theFirstSeeds"))));
    assertEquals(List.of(FIXED, LONG, FULL), exclusions(source).stream().distinct().toList());
    assertEquals(1, Collections.frequency(exclusions(source), FULL));
    assertTrue(source.contains(FULL + "\n  void theRemainingSeedsPass("));
    assertTrue(source.contains(FIXED + "\nclass SimulationTest"));
    assertTrue(source.contains("@FieldSource(\"SEEDS\")\n  " + LONG + "\n  void moreSeedsPass("));
  }

  @ParameterizedTest
  @CsvSource({
    "ops/testing/system, ManualIT",
    "ops/testing/system, ReplaceMasterTest",
    "ratis-master, RatisFailureTest",
    "ratis-master, ReplacementTest",
    "ops/testing/interop/kafka, ConnectWorkerTest",
    "ops/testing/interop/flink, FileSinkTest",
    "ops/testing/interop/readers, EveryReaderTest"
  })
  void aStageOfLongTestsRuns(String module, String test) throws IOException {
    assertEquals(
        List.of(),
        exclusions(source(module, test)).stream().filter(each -> !each.equals(LONG)).toList());
  }

  /** Returns the sources of the tests that open the data of a release. */
  private static List<String> storedDataTests() throws IOException {
    List<String> sources = new ArrayList<>();
    for (String module :
        List.of("ops/testing/system", "ops/testing/interop/spark", "ops/testing/interop/flink")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test"))) {
        List<Path> found =
            files
                .filter(each -> each.getFileName().toString().matches("Stored\\w*(IT|Test)\\.java"))
                .toList();
        assertFalse(found.isEmpty(), module);
        for (Path each : found) {
          sources.add(Files.readString(each));
        }
      }
    }
    return sources;
  }

  @Test
  void everyCommitOpensTheDataOfTheReleases() throws IOException {
    for (String each : storedDataTests()) {
      assertEquals(List.of(LONG, FIXED), exclusions(each));
    }
  }

  @Test
  void everyCommitRunsTheLintersAndTheFixedTests() throws IOException {
    assertTrue(
        read(".ci/run")
            .contains("mvn -B clean verify -Plint,fixed,interop,peers -Doncefs.test.tools=true\n"));
  }

  private static List<String> values(String pom, String element) {
    return Pattern.compile("<" + element + "(?:/>|>([^<]*)<)")
        .matcher(pom)
        .results()
        .map(each -> Objects.toString(each.group(1), ""))
        .toList();
  }

  /** Returns the directories of a project and of its modules, in any profile. */
  private static List<Path> modules(Path project) throws IOException {
    List<Path> all = new ArrayList<>(List.of(project));
    for (String each : values(Files.readString(project.resolve("pom.xml")), "module")) {
      // A module may be given by its POM, if that has another name.
      all.addAll(modules(project.resolve(each.replaceAll("/\\w+\\.xml$", ""))));
    }
    return all;
  }

  @Test
  void everyDirectoryWithTestsIsBuilt() throws IOException {
    List<Path> built = modules(ROOT);
    for (String parent :
        List.of("", "client", "ops", "ops/testing", "ops/testing/interop", "ops/bench/peers")) {
      try (Stream<Path> directories = Files.list(ROOT.resolve(parent))) {
        assertEquals(
            List.of(),
            directories
                .filter(each -> Files.isDirectory(each.resolve("src/test/java")))
                .filter(each -> !built.contains(each))
                .toList());
      }
    }
    String pom = read("pom.xml");
    assertEquals(
        List.of("ops/testing/interop", "ops/bench/peers", "ops/sqlite-store/lint.xml"),
        values(pom.substring(pom.indexOf("<profiles>")), "module"));
  }

  @Test
  void onlyTheTagsOfTheTiersLeaveTestsOut() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path each : modules(ROOT)) {
      all.append(Files.readString(each.resolve("pom.xml")));
    }
    String poms = all.toString();
    assertEquals(
        List.of("long,full", "full,long&amp;!fixed", "full", ""), values(poms, "excludedGroups"));
    assertEquals(List.of("fixed"), values(poms, "groups"));
    for (String each : List.of("test", "skipTests", "maven.test.skip")) {
      assertEquals(List.of(), values(poms, each), each);
    }
    assertEquals(List.of("${release.skip}"), values(poms, "skipITs"));
    // Only the profile "quick" skips the tests of the release.
    assertEquals(List.of("false", "true"), values(poms, "release.skip"));
    for (MatchResult each : TEST_PLUGIN.matcher(poms).results().toList()) {
      assertFalse(
          Pattern.compile("<(skip|excludes|includes)>").matcher(each.group()).find(), each.group());
    }
    assertTrue(read("ops/testing/system/pom.xml").contains("<goal>integration-test</goal>"));
  }

  /** ScriptsTest checks the list of stages. */
  @Test
  void theCampaignsLeaveNothingOut() throws IOException {
    String script = read(".ci/full");
    for (String each :
        List.of(
            "upgrade-check \"${releases[-1]}\"",
            "mvn -B \"$@\" -Doncefs.test.tools=true",
            "mvn -B verify -Pfull -Dgroups=full -Doncefs.test.tools=true"
                + " -Dsurefire.excludes='**/procedures/*';",
            "-Dgroups=full -Dtest='**/procedures/*Test' ",
            "--fresh-seed --seeds 1000 ")) {
      assertTrue(script.contains(each), each);
    }
  }

  @Test
  void everyReleaseHasStoredDataAndAnUpgrade() throws IOException {
    String tests = String.join("", storedDataTests());
    String scripts = read(".ci/common.sh");
    try (Stream<Path> fixtures = Files.list(ROOT.resolve("ops/testing/compat/fixtures"))) {
      for (Path each : fixtures.toList()) {
        String release = each.getFileName().toString().replace(".tar.gz", "");
        assertTrue(tests.contains(release) && scripts.contains(release), release);
      }
    }
  }

  @Test
  void theWorkflowRunsTheChecksOfACommitAndTheCampaignsNightly() throws IOException {
    String workflow = read(".github/workflows/ci.yml");
    assertTrue(workflow.contains("pull_request:") && workflow.contains("else echo .ci/run; fi"));
    assertTrue(workflow.contains("cron:") && workflow.contains(".ci/full --list"));
  }
}
