package io.oncefs.ops.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every link within the manual leads to a file, and to a heading if it names one. ArchiveIT checks
 * the same for the manual in the release archive.
 */
class LinksTest {
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");

  @Test
  void noLinkIsBroken() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(Path.of("../../README.md")));
    try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
      files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    List<String> broken = new ArrayList<>();
    int links = 0;
    for (Path page : pages) {
      String prose = Files.readString(page).replaceAll("(?ms)^```.*?^```", "");
      for (Matcher link = LINK.matcher(prose); link.find(); links++) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(target)
            || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
          broken.add(page + ": " + link.group());
        }
      }
    }
    assertEquals(List.of(), broken);
    assertTrue(links > 20, "only " + links + " links were found");
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path manual = Path.of("../docs");
    String index = Files.readString(manual.resolve("README.md"));
    try (Stream<Path> files = Files.walk(manual)) {
      assertEquals(
          List.of("README.md"),
          files
              .map(file -> manual.relativize(file).toString())
              .filter(page -> page.endsWith(".md") && !index.contains("](" + page + ")"))
              .toList());
    }
  }

  private static List<String> anchors(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.startsWith("#"))
        .map(line -> line.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 -]", "").strip())
        .map(heading -> heading.replace(' ', '-'))
        .toList();
  }
}
