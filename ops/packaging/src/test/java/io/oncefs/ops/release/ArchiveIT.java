package io.oncefs.ops.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The release archive works for an ordinary user from a read-only directory. */
class ArchiveIT {
  @AutoClose private static Installation installed;

  @BeforeAll
  static void unpack() throws Exception {
    installed = new Installation();
    assertEquals(1, installed.shell("touch \"$(dirname \"$(command -v oncefs)\")/x\"").exit());
  }

  @Test
  void theQuickstartPasses() throws Exception {
    String out = installed.shell("oncefs quickstart --exit").ok();

    assertTrue(out.contains(installed.work().resolve("oncefs/quickstart").toString()), out);
    assertTrue(out.contains("\ngateway "), out);
  }

  @Test
  void theSampleConfigurationShowsTheDefaults() throws Exception {
    Path sample = installed.directory().resolve("conf/oncefs.conf.sample");

    List<JsonNode> defaults = values("oncefs config print -o json");
    List<JsonNode> sampled = values("oncefs config print -o json --config '" + sample + "'");

    assertFalse(defaults.isEmpty());
    assertEquals(defaults, sampled);
  }

  private static List<JsonNode> values(String line) throws Exception {
    return new ObjectMapper().readTree(installed.shell(line).ok()).findValues("value");
  }

  @Test
  void theNoticeNamesEveryBundledLibrary() throws Exception {
    assertTrue(Files.readString(installed.directory().resolve("LICENSE")).contains("Apache"));
    String notice = Files.readString(installed.directory().resolve("NOTICE"));
    Set<String> words = Set.copyOf(List.of(notice.split("[\\s,]+", -1)));

    try (Stream<Path> files = Files.walk(installed.directory().resolve("lib"))) {
      List<String> missing =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".jar") && !name.startsWith("oncefs-"))
              .map(name -> name.replaceFirst("-\\d.*", ""))
              .filter(name -> !words.contains(name))
              .filter(name -> !words.contains(name.replaceFirst("-.*", "-*")))
              .toList();
      assertEquals(List.of(), missing);
    }
  }
}
