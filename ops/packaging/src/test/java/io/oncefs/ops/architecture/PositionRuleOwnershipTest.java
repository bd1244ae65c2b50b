package io.oncefs.ops.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Keeps the tests of gaps in {@code IdGaps}, and the judgement of positions in {@code
 * PositionRule}. It reads the sources, because constants and comparisons are not in the classes'
 * structure.
 */
class PositionRuleOwnershipTest {
  private static final List<String> MODULES =
      List.of("client", "ratis-master", "chunkserver", "ops/gateway", "ops/cli", "ops/server");

  private static final String NUMBER =
      "(?:\\bid|Id|[nN]umber|[rR]evision|attempt|later|newest|latest)(?:\\(\\))?";

  /** A difference of ids that is compared with a constant, or a constant for one. */
  private static final Pattern GAP =
      Pattern.compile(
          NUMBER
              + "\\s+-\\s+[\\w.()]+\\s+[<>]=?\\s+(?:[A-Z_]{4,}|[\\w.]*[A-Z]{3}_|1L?"
              + " <<)|\\b(?:ID|RESTORE|PROMOTION)_GAP|\\b1L <<"
              + " 31\\b|IdGaps\\.RESTORE_MIN\\s*[/<>]\\s*\\d");

  /** A comparison of the revision at an offset with anything but 0. */
  private static final Pattern REVISION =
      Pattern.compile(
          "[rR]evisions(?:\\(\\))?\\s*\\.at\\((?:[^()]|\\([^()]*\\))*\\)(?:\\.number\\(\\))?\\s+[=!<>]=?\\s+[^0\\s]"
              + "|\\.revision\\(\\)\\s+[=!<>]=?\\s+[^0\\s]");

  @Test
  void onlyOneClassKnowsTheGapsInIds() throws IOException {
    assertEquals(Set.of(), sourcesWith(GAP, "IdGaps"));
  }

  @Test
  void onlyOneClassJudgesAPosition() throws IOException {
    // These compare two files, and a cursor's last commit with the cursor's latest revision.
    assertEquals(Set.of("CursorCheck", "TreeComparison"), sourcesWith(REVISION, "PositionRule"));
  }

  @Test
  void thePatternsFindWhatTheyForbid() {
    for (String each :
        List.of(
            "later.id - id >= WIDE_MIN",
            "found.number() - probe.revision() <= 1L << 30",
            "x > RESTORE_GAP_MIN")) {
      assertTrue(GAP.matcher(each).find(), each);
    }
    for (String each :
        List.of(
            "now.revisions().at(size) == revision",
            "revisions.at(end.offset()).number() != read",
            "known.revision() != offsets.at(end).revision()")) {
      assertTrue(REVISION.matcher(each).find(), each);
    }
  }

  private static Set<String> sourcesWith(Pattern pattern, String owner) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String each : MODULES) {
      try (Stream<Path> files = Files.walk(Path.of("../..", each))) {
        files
            .filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
            .forEach(sources::add);
      }
    }
    Set<String> names = new TreeSet<>();
    for (Path each : sources) {
      if (pattern.matcher(Files.readString(each)).find()) {
        names.add(each.getFileName().toString().replace(".java", ""));
      }
    }
    names.remove(owner);
    return names;
  }
}
