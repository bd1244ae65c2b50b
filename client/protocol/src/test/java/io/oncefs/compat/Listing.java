package io.oncefs.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A checked-in file with one line for each thing that programs may depend on. A line of the latest
 * release may disappear only if the changelog gives the upgrade step.
 *
 * @param root the checkout
 * @param extendedBy tests whether a listed line, the first argument, lives on in a longer line
 */
public record Listing(Path root, String name, BiPredicate<String, String> extendedBy) {
  static final String DIRECTORY = "ops/testing/compat/listings";
  static final String RELEASED = "ops/testing/compat/released-listings.zip";
  static final String CHANGELOG = "ops/docs/reference/changelog.md";
  private static final String RECORD = "oncefs.record";

  public static Listing named(String name) {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve(DIRECTORY))) {
      root = Objects.requireNonNull(root.getParent(), "the tests need a checkout");
    }
    return new Listing(root, name, (listed, current) -> false);
  }

  /** Returns this listing with a rule by which its lines may grow. */
  public Listing growing(BiPredicate<String, String> rule) {
    return new Listing(root, name, rule);
  }

  private Path file() {
    return root.resolve(DIRECTORY).resolve(name + ".txt");
  }

  public SortedSet<String> lines() throws IOException {
    return linesOf(file());
  }

  private SortedSet<String> releasedLines() throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(root.resolve(RELEASED))) {
      return linesOf(zip.getPath(name + ".txt"));
    }
  }

  private static SortedSet<String> linesOf(Path file) throws IOException {
    return new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : Set.of());
  }

  /** Like {@link #assertNothingRemoved}, and also fails if a line is not listed. */
  public void assertMatches(Collection<String> current) throws IOException {
    assertNothingRemoved(current);
    assertNone(without(current, lines()), "These are new. " + howToRecord());
  }

  /**
   * Fails if a line of the latest release is gone without an upgrade step, or if a listed line is
   * gone. With {@code -Doncefs.record=true}, it lists the current lines instead of the latter.
   */
  public void assertNothingRemoved(Collection<String> current) throws IOException {
    UpgradeSteps steps = UpgradeSteps.in(Files.readString(root.resolve(CHANGELOG)));
    assertNone(
        gone(releasedLines(), current).filter(line -> !steps.cover(line, current)),
        "Programs may depend on these lines of the latest release. Keep them, or name them in the newest upgrade steps of %s."
            .formatted(CHANGELOG));
    if (Boolean.getBoolean(RECORD)) {
      Files.write(file(), new TreeSet<>(current));
    }
    assertNone(gone(lines(), current), "These are gone. " + howToRecord());
    assertFalse(lines().isEmpty(), file() + " is missing or empty");
  }

  private String howToRecord() {
    return "To update %s, run this test with -D%s=true.".formatted(file(), RECORD);
  }

  private Stream<String> gone(Collection<String> listed, Collection<String> current) {
    return without(listed, current)
        .filter(line -> current.stream().noneMatch(each -> extendedBy.test(line, each)));
  }

  private static Stream<String> without(Collection<String> all, Collection<String> some) {
    SortedSet<String> rest = new TreeSet<>(all);
    rest.removeAll(Set.copyOf(some));
    return rest.stream();
  }

  private static void assertNone(Stream<String> lines, String problem) {
    assertEquals("", lines.collect(Collectors.joining("\n")), problem);
  }
}
