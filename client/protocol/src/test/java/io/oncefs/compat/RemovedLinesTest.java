package io.oncefs.compat;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Removes a line of a release from both the code and its listing. */
class RemovedLinesTest {
  private static final List<String> RELEASED =
      List.of(
          "oncefs ls --all",
          "oncefs ls --long",
          "oncefs put --all",
          "io.oncefs.Info new(long)",
          "io.oncefs.Info new(long, int)",
          "io.oncefs.Info size(): long");

  @TempDir private Path root;

  private void remove(int line, String changelog) throws IOException {
    List<String> current = new ArrayList<>(RELEASED);
    current.remove(line);
    Files.write(Files.createDirectories(root.resolve(Listing.DIRECTORY)).resolve("x.txt"), current);
    Files.createDirectories(root.resolve(Listing.CHANGELOG).getParent());
    Files.writeString(root.resolve(Listing.CHANGELOG), changelog.replace("/", "\n"));
    try (FileSystem zip =
        FileSystems.newFileSystem(root.resolve(Listing.RELEASED), Map.of("create", "true"))) {
      Files.write(zip.getPath("x.txt"), RELEASED);
    }
    new Listing(root, "x", (listed, longer) -> false).assertMatches(current);
  }

  @ParameterizedTest
  @CsvSource({"0,ls --all", "1,--long", "3,new Info", "5,Info.size()"})
  void anUpgradeStepThatNamesItAllowsThat(int line, String name) throws IOException {
    remove(line, "/## 2/### Upgrading to 2/`" + name + "` is gone.");
  }

  @ParameterizedTest
  @CsvSource({
    "0,/## 2/### Upgrading to 2/Nothing to do.",
    "0,/## 2/`ls --all` is gone.",
    "0,/## 2/## 1/### Upgrading to 1/`ls --all` is gone.",
    "0,/## 2/### Upgrading to 2/Run `oncefs ls` or `--all`.",
    "3,/## 2/### Upgrading to 2/`Info` has changed.",
    "5,/## 2/### Upgrading to 2/`new Info` has changed."
  })
  void anyOtherChangelogFailsTheBuild(int line, String changelog) {
    String message = assertThrows(AssertionError.class, () -> remove(line, changelog)).getMessage();

    assertTrue(message.contains(RELEASED.get(line)), message);
  }
}
