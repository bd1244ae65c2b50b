package io.oncefs.ops.docs;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The words that one test can pass to the product: those in the string literals of a Java file, or
 * outside the comments of a script.
 *
 * @param statements the same words, for each statement or line of a script
 */
record TestSource(Set<String> words, List<Set<String>> statements) {
  /** The scripts that CI runs as tests. The other scripts are tools, or part of the product. */
  private static final List<String> SCRIPTS =
      List.of(
          ".ci/full",
          "ops/bench/compare",
          "ops/testing/compat/upgrade-check",
          "ops/deploy/check-containers",
          "ops/deploy/helm/check",
          "ops/junit/check");

  /** Matches a comment, a text block, a string, a character or the end of a statement. */
  private static final Pattern JAVA_TOKEN =
      Pattern.compile(
          ";|//[^\\n]*|/\\*.*?\\*/|\"\"\".*?(?<!\\\\)\"\"\""
              + "|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'",
          Pattern.DOTALL);

  private static final Pattern SCRIPT_COMMENT = Pattern.compile("(?m)(^|\\s)#.*");
  private static final Pattern WORD = Pattern.compile("[\\w.-]+");

  static TestSource ofJava(String source) {
    return of(
        JAVA_TOKEN
            .matcher(source)
            .results()
            .map(MatchResult::group)
            .filter(each -> each.startsWith("\"") || each.equals(";"))
            .map(each -> each.equals(";") ? "\n" : each.replaceAll("\\\\.", " "))
            .collect(Collectors.joining(" ")));
  }

  static TestSource ofScript(String source) {
    return of(SCRIPT_COMMENT.matcher(source).replaceAll("$1").replace("\\\n", " "));
  }

  private static TestSource of(String text) {
    return new TestSource(wordsOf(text), text.lines().map(TestSource::wordsOf).toList());
  }

  private static Set<String> wordsOf(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  /** Reads the scripts and the Java tests of a checkout, except for the file with one name. */
  static List<TestSource> readAll(Path root, String except) throws IOException {
    List<TestSource> all = new ArrayList<>();
    for (String each : SCRIPTS) {
      all.add(ofScript(Files.readString(root.resolve(each))));
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes unused) {
            return directory.endsWith("target") || directory.endsWith(".git")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes unused)
              throws IOException {
            if (root.relativize(file).toString().matches(".*/src/test/.*\\.java")
                && !file.endsWith(except)) {
              all.add(ofJava(Files.readString(file)));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return all;
  }

  /** Returns whether the test has the key's full name, or its environment variable. */
  boolean usesKey(String key) {
    return words.contains(key)
        || words.contains("-D" + key)
        || words.contains(key.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT));
  }

  /**
   * Returns whether the test has all words of a command, and a statement with one of a flag's
   * names. Many tests add the command in a helper method, so that statement need not name it. It
   * must not name only other commands.
   */
  boolean usesFlag(List<String> command, List<String> names, Set<String> allCommands) {
    return words.containsAll(command)
        && statements.stream()
            .filter(each -> !Collections.disjoint(each, names))
            .anyMatch(each ->
                !Collections.disjoint(each, command) || Collections.disjoint(each, allCommands));
  }
}
