package io.oncefs.compat;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names that the upgrade steps of the changelog's newest version have in backquotes.
 *
 * @param names the words of each name
 */
record UpgradeSteps(List<Set<String>> names) {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern WORD = Pattern.compile("[\\w-]+");

  /** A Java method or constructor: its class without the package, and its name. */
  private static final Pattern SIGNATURE = Pattern.compile("[A-Z][\\w$]* (?:static )?\\w+\\(");

  static UpgradeSteps in(String changelog) {
    String newest = changelog.split("(?m)^## ", -1)[1];
    int steps = newest.indexOf("### Upgrading");
    return new UpgradeSteps(
        CODE.matcher(steps < 0 ? "" : newest.substring(steps))
            .results()
            .map(each -> wordsOf(each.group(1)))
            .filter(each -> !each.isEmpty())
            .toList());
  }

  /**
   * Whether a step names what a removed line describes. A name that also fits a current line, such
   * as {@code oncefs}, covers only the removed overloads of exactly that method.
   */
  boolean cover(String removed, Collection<String> current) {
    Set<String> words = wordsOf(removed);
    return names.stream()
        .filter(words::containsAll)
        .anyMatch(name ->
            isMethodOf(removed, name)
                || current.stream().noneMatch(line -> wordsOf(line).containsAll(name)));
  }

  private static boolean isMethodOf(String line, Set<String> name) {
    return SIGNATURE
        .matcher(line)
        .results()
        .anyMatch(each -> name.equals(wordsOf(each.group().replace(" static ", " "))));
  }

  private static Set<String> wordsOf(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }
}
