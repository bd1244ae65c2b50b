package io.oncefs.ops.cli.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.InvalidArgument;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.ShellQuote;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * Expands {@code *}, {@code ?}, {@code [a-z]} and <code>{a,b}</code> in cluster paths as a shell
 * does. A name that exists literally is never a pattern, and a wildcard does not match a leading
 * dot. A pattern without a match stays as it is, so that the command reports it as not found.
 */
public final class Globs {
  private static final Pattern SPECIAL = Pattern.compile("[*?\\[{\\\\]");

  private static final Pattern ALTERNATIVES = Pattern.compile("(?<!\\\\)\\{([^{}]*,[^{}]*)}");

  /** An escaped character, a bracket expression, or a brace that opens no list. */
  private static final Pattern SYNTAX =
      Pattern.compile("\\\\.|\\[([!^]?+)(]?+(?:\\[:\\w+:]|[^]])*+)]|\\{(?![^{}]*,[^{}]*})");

  private static final Pattern CLASS = Pattern.compile("\\[:(\\w+):]");
  private static final Map<String, String> CLASSES =
      Map.of(
          "alnum", "0-9A-Za-z",
          "alpha", "A-Za-z",
          "blank", " ",
          "digit", "0-9",
          "lower", "a-z",
          "space", " ",
          "upper", "A-Z",
          "xdigit", "0-9A-Fa-f");

  private Globs() {}

  /**
   * Returns the matches of each pattern: alternatives in their order, and wildcards sorted by name.
   */
  public static List<String> expand(OnceFs fs, List<String> patterns) throws OnceFsException {
    List<String> paths = new ArrayList<>();
    for (String pattern : patterns) {
      boolean literal = !pattern.startsWith("/") || !isPattern(pattern);
      List<String> alternatives = literal ? List.of() : alternatives(fs, pattern);
      if (!alternatives.isEmpty()) {
        paths.addAll(expand(fs, alternatives));
        continue;
      }
      List<String> found = literal ? List.of() : matches(fs, pattern);
      paths.addAll(found.isEmpty() ? List.of(pattern) : found);
    }
    return paths;
  }

  /**
   * Expands the first list in braces that is not part of an existing name; empty if there is none.
   */
  private static List<String> alternatives(OnceFs fs, String pattern) throws OnceFsException {
    for (MatchResult list : ALTERNATIVES.matcher(pattern).results().toList()) {
      int slash = pattern.indexOf('/', list.end());
      if (!existsLiterally(fs, slash < 0 ? pattern : pattern.substring(0, slash))) {
        return Stream.of(list.group(1).split(",", -1))
            .map(each -> pattern.substring(0, list.start()) + each + pattern.substring(list.end()))
            .toList();
      }
    }
    return List.of();
  }

  private static boolean existsLiterally(OnceFs fs, String path) throws OnceFsException {
    try {
      return fs.exists(path);
    } catch (InvalidArgument | NotADirectory noSuchPath) {
      return false;
    }
  }

  /** Expands the pattern of a command that takes one path. */
  public static String one(OnceFs fs, String pattern) throws OnceFsException, CommandFailure {
    List<String> paths = expand(fs, List.of(pattern));
    if (paths.size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          pattern + " matches " + paths.size() + " paths, but this command takes one",
          "oncefs ls -d " + ShellQuote.of(pattern));
    }
    return paths.get(0);
  }

  /**
   * Returns a test for names.
   *
   * @throws PatternSyntaxException if the pattern is malformed
   */
  public static Predicate<String> matcher(String pattern) {
    String glob =
        SYNTAX.matcher(pattern).replaceAll(each -> Matcher.quoteReplacement(respell(each)));
    PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + glob);
    return name -> matcher.matches(Path.of(name));
  }

  /** Respells what Java's globs read differently from a shell. In Java, {@code [^a]} matches a. */
  private static String respell(MatchResult syntax) {
    String members = syntax.group(2);
    if (members == null) {
      return syntax.group().equals("{") ? "\\{" : syntax.group();
    }
    String ranges =
        CLASS.matcher(members).replaceAll(each -> CLASSES.getOrDefault(each.group(1), "]"));
    if (ranges.contains("]")) {
      throw new PatternSyntaxException("Unsupported bracket expression", syntax.group(), -1);
    }
    return (syntax.group(1).isEmpty() ? "[" : "[!") + ranges + "]";
  }

  /** Whether the text has a character with a special meaning in a pattern. */
  public static boolean isPattern(String text) {
    return SPECIAL.matcher(text).find();
  }

  private static List<String> matches(OnceFs fs, String pattern) throws OnceFsException {
    List<String> found = List.of("/");
    for (String component : pattern.substring(1).split("/", -1)) {
      List<String> below = new ArrayList<>();
      for (String directory : found) {
        try {
          addMatches(fs, directory, component, below);
        } catch (NotFound | NotADirectory noMatch) {
          // A path that leads nowhere has no matches.
        }
      }
      found = below;
    }
    return found;
  }

  private static void addMatches(OnceFs fs, String directory, String pattern, List<String> found)
      throws OnceFsException {
    String literal = ClusterPath.child(directory, pattern);
    // A list of alternatives may be longer than any name.
    if (pattern.getBytes(UTF_8).length <= Limits.NAME_BYTES_MAX && fs.exists(literal)) {
      found.add(literal);
    } else if (isPattern(pattern)) {
      Predicate<String> matcher;
      try {
        matcher = matcher(pattern);
      } catch (PatternSyntaxException noPattern) {
        return;
      }
      fs.forEachEntry(
          directory,
          each -> {
            boolean hidden = each.name().startsWith(".") && !pattern.startsWith(".");
            if (!hidden && matcher.test(each.name())) {
              found.add(each.path());
            }
          });
    }
  }
}
