package io.oncefs.ops.cli.file.follow;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.file.Globs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the local logs that a path or a glob names.
 *
 * <p>Each file must belong to one log, or its lines would be shipped twice. So a rotated copy
 * stands for its log, and a link to a file that is found too is left out.
 */
public final class LogGlob {
  /** Matches a name such as {@code app.1.log}; the groups spell {@code app.log}. */
  private static final Pattern NUMBERED = Pattern.compile("(.+)\\.\\d{1,5}(\\.[^.]+)");

  /** Matches a name such as {@code syslog.1} or {@code node.1}, but no IP address. */
  private static final Pattern NUMBER_AS_EXTENSION = Pattern.compile("(.*[^\\d.]\\d*)\\.\\d{1,5}");

  private static final Pattern WITH_EXTENSION = Pattern.compile(".+\\.\\p{Alpha}[^.]*");
  private static final Pattern NUMBER_STAMP = Pattern.compile("[._-]\\d+");
  private static final Pattern OTHER_STAMP =
      Pattern.compile("[._-](19|20)\\d\\d[._-]?\\d\\d[\\dT:._-]*|\\.old|\\.tmp");

  private final Path typed;
  private final List<Path> rotatedDirectories;

  /** The directory before the first wildcard. */
  private final Path root;

  /** A test for each name below the root; none for a plain path. */
  private final List<Predicate<String>> components = new ArrayList<>();

  /** Tells whether a log that does not exist now has been followed. */
  interface History {
    boolean knows(Path log) throws IOException;
  }

  /**
   * The result of a search.
   *
   * @param ambiguous files that could be either logs or renamed logs, and are not followed
   */
  record Matches(Set<Path> logs, Set<Path> ambiguous) {}

  /**
   * Parses the argument of {@code --follow}. A name that exists literally is not a pattern.
   *
   * @param rotatedDirectories further directories with rotated copies
   */
  public LogGlob(Path typed, List<Path> rotatedDirectories) throws IOException, CommandFailure {
    this.typed = typed;
    this.rotatedDirectories = List.copyOf(rotatedDirectories);
    if (typed.toString().isEmpty() || (Files.exists(typed) && !Files.isRegularFile(typed))) {
      throw new CommandFailure(ExitCode.USAGE, "local " + typed + " is not a regular file");
    }
    boolean literal = exists();
    Path fixed = typed.isAbsolute() ? typed.getRoot() : Path.of(".");
    for (Path each : typed) {
      boolean plain = !Globs.isPattern(each.toString()) || Files.exists(fixed.resolve(each));
      if (literal || (components.isEmpty() && plain)) {
        fixed = fixed.resolve(each);
      } else {
        components.add(matcher(each.toString()));
      }
    }
    this.root = fixed;
    if (components.size() > 1 && !rotatedDirectories.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--rotated-dir cannot hold the copies of several directories, as in " + typed);
    }
  }

  private Predicate<String> matcher(String component) throws CommandFailure {
    if (component.contains("**")) {
      throw new CommandFailure(
          ExitCode.USAGE, typed + " is not supported: write */ for each level instead of **");
    }
    try {
      Predicate<String> matcher = Globs.matcher(component);
      return name -> (component.startsWith(".") || !name.startsWith(".")) && matcher.test(name);
    } catch (PatternSyntaxException malformed) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'" + typed + "' is not a valid pattern: " + malformed.getDescription(),
          null,
          malformed);
    }
  }

  /** After logrotate's nocreate, a log has only copies until the program writes again. */
  private boolean exists() throws IOException {
    return Files.exists(typed) || directoryOf(typed).hasCopies();
  }

  /** Whether there is anything to follow now. */
  public boolean matchesAnything() throws IOException {
    return isPattern() ? !find(log -> false).logs().isEmpty() : exists();
  }

  Path typed() {
    return typed;
  }

  boolean isPattern() {
    return !components.isEmpty();
  }

  /** Returns the part of a log's path from the first wildcard on. */
  Path relativize(Path log) {
    return log.subpath(log.getNameCount() - components.size(), log.getNameCount());
  }

  private LogDirectory directoryOf(Path log) {
    return new LogDirectory(log, rotatedDirectories);
  }

  /** Returns a log with its copies, which exclude the files that are logs themselves. */
  LogDirectory directoryOf(Path log, History history) {
    return new LogDirectory(log, rotatedDirectories, file -> isSeparateLog(file, history));
  }

  /** Whether this is a pattern that matches the name of the file. */
  boolean matchesName(Path file) {
    return isPattern()
        && components.get(components.size() - 1).test(String.valueOf(file.getFileName()));
  }

  /** Searches the directories. A plain path is found as soon as its directory exists. */
  Matches find(History history) throws IOException {
    Matches matches = new Matches(new TreeSet<>(), new TreeSet<>());
    if (!isPattern()) {
      if (Files.isDirectory(typed.resolveSibling("."))) {
        matches.logs().add(typed);
      }
      return matches;
    }
    Map<Path, Path> logsByRealPath = new HashMap<>();
    for (Path file : files()) {
      Path log = logOf(file, history);
      if (log == null) {
        continue;
      }
      List<Path> chain = LogLinks.chainOf(file);
      List<Path> chainOfLog = log.equals(file) ? chain : LogLinks.chainOf(log);
      if (chain.isEmpty() || chainOfLog.isEmpty()) {
        // The next search finds it under its new name.
        continue;
      }
      Path real = chain.get(chain.size() - 1);
      Path owner = logsByRealPath.getOrDefault(real, log);
      // A second link must not take a file from the link that has shipped it so far.
      if (!owner.equals(log) && passesLink(owner) && history.knows(log) && !history.knows(owner)) {
        matches.logs().remove(owner);
        owner = log;
      }
      if (owner.equals(log)) {
        logsByRealPath.put(real, log);
        logsByRealPath.putIfAbsent(chainOfLog.get(chainOfLog.size() - 1), log);
        (isAmbiguous(log, history) ? matches.ambiguous() : matches.logs()).add(log);
      }
    }
    return matches;
  }

  /**
   * Returns the files of the matching directories. Those that are reached through a link come last.
   */
  private List<Path> files() throws IOException {
    List<Path> entries = list(root);
    for (Predicate<String> component : components.subList(0, components.size() - 1)) {
      List<Path> below = new ArrayList<>();
      for (Path each : entries) {
        // As in a shell, a wildcard passes over the directories that cannot be read.
        if (component.test(String.valueOf(each.getFileName()))
            && Files.isDirectory(each)
            && Files.isReadable(each)) {
          below.addAll(list(each));
        }
      }
      entries = below;
    }
    Set<Path> directories = new HashSet<>();
    for (Path each : entries.stream().map(Path::getParent).distinct().toList()) {
      try {
        directories.add(each.toRealPath());
      } catch (NoSuchFileException removed) {
        // Nothing leads into it any more.
      }
    }
    List<Path> files = new ArrayList<>();
    for (Path each : entries) {
      if ((Files.isRegularFile(each) || isLinkToRotatedLog(each))
          && !isLinkInto(directories, each)) {
        files.add(each);
      }
    }
    Map<Boolean, List<Path>> byLink =
        files.stream().sorted().collect(Collectors.partitioningBy(this::passesLink));
    return Stream.of(false, true)
        .flatMap(each -> byLink.getOrDefault(each, List.of()).stream())
        .toList();
  }

  /** Whether the pattern matches what a link leads to, even if that is being rotated just now. */
  private boolean isLinkInto(Set<Path> directories, Path path) throws IOException {
    List<Path> chain = Files.isSymbolicLink(path) ? LogLinks.chainOf(path) : List.of();
    Path file = chain.size() > 1 ? chain.get(chain.size() - 1) : null;
    return file != null && matchesName(file) && directories.contains(file.getParent());
  }

  /** After logrotate's nocreate, a link leads nowhere until the program writes again. */
  private boolean isLinkToRotatedLog(Path path) throws IOException {
    try {
      return matchesName(path)
          && Files.isSymbolicLink(path)
          && Files.notExists(path)
          && directoryOf(path).hasCopies();
    } catch (AccessDeniedException unreadable) {
      return false;
    }
  }

  private boolean passesLink(Path file) {
    return Stream.iterate(file, Objects::nonNull, Path::getParent)
        .limit(components.size())
        .anyMatch(Files::isSymbolicLink);
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.toList();
    } catch (NoSuchFileException | NotDirectoryException absent) {
      return List.of();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  /** Returns the matching log that a file is, or is a copy of; null if there is none. */
  private @Nullable Path logOf(Path file, History history) throws IOException {
    String name = String.valueOf(file.getFileName());
    Compression compression = Compression.of(name);
    String plain = compression == null ? name : compression.stripExtension(name);
    if (isSeparateLog(file.resolveSibling(plain), history)) {
      return compression == null ? file : null;
    }
    for (String candidate : LogDirectory.logNamesOf(plain)) {
      Path log = file.resolveSibling(candidate);
      if (matchesName(log) && (isCertainCopy(plain, candidate) || isLog(log, history))) {
        return logOf(log, history);
      }
    }
    return compression == null && matchesName(file) ? file : null;
  }

  /** Whether a file that is named like a copy has been followed as a log, and so stays one. */
  private boolean isSeparateLog(Path file, History history) throws IOException {
    String name = String.valueOf(file.getFileName());
    List<String> logs = LogDirectory.logNamesOf(name);
    return matchesName(file)
        && !logs.isEmpty()
        && logs.stream().noneMatch(log -> isCertainCopy(name, log))
        && history.knows(file);
  }

  /**
   * Whether a name shows that the file is a copy, even if its log was never seen. Unlike {@code
   * app.log.1}, a file such as {@code app-2027-01-31.log}, {@code node.1} or {@code 10.0.0.1} can
   * be a log itself.
   */
  private static boolean isCertainCopy(String name, String log) {
    if (!name.startsWith(log)) {
      return false;
    }
    String stamp = name.substring(log.length());
    return WITH_EXTENSION.matcher(log).matches()
        ? NUMBER_STAMP.matcher(stamp).matches() || OTHER_STAMP.matcher(stamp).matches()
        : stamp.startsWith(".") && OTHER_STAMP.matcher(stamp).matches();
  }

  private boolean isAmbiguous(Path log, History history) throws IOException {
    Matcher bare = NUMBER_AS_EXTENSION.matcher(String.valueOf(log.getFileName()));
    if (bare.matches()) {
      return matchesName(log.resolveSibling(bare.group(1))) && !history.knows(log);
    }
    Matcher numbered = NUMBERED.matcher(String.valueOf(log.getFileName()));
    if (!numbered.matches()) {
      return false;
    }
    Path original = log.resolveSibling(numbered.group(1) + numbered.group(2));
    return matchesName(original) && isLog(original, history);
  }

  private static boolean isLog(Path path, History history) throws IOException {
    return Files.isRegularFile(path) || history.knows(path);
  }
}
