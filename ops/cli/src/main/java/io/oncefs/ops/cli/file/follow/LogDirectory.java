package io.oncefs.ops.cli.file.follow;

import io.oncefs.ops.cli.file.follow.LogFile.Listed;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rotated copies of a log, and puts them in order.
 *
 * <p>Their names have a number or a date after the log's name, or a date before its extension, as
 * {@code app.log.1} and {@code app-2027-01-31.log} do. A name like {@code app-2.log} may be the log
 * of another process.
 */
final class LogDirectory {
  private static final Pattern ARCHIVE = Pattern.compile("old(dir|logs)?|archive[ds]?|rotated");
  private static final Pattern SUFFIX = Pattern.compile("[._-]\\d[\\dT:._-]*|\\.old|\\.tmp");
  private static final Pattern INFIX =
      Pattern.compile("[._-]\\d{4}[._-]?\\d{2}[._-]?\\d{2}[\\dT:._-]*");
  private static final Pattern NUMBER = Pattern.compile("\\.\\d{1,5}");
  private static final Pattern DATE = Pattern.compile("[._-](19|20)\\d\\d.*");
  private static final Pattern DIGITS = Pattern.compile("\\d+");

  /** logrotate's renamecopy gives the log this suffix until it has made the copy. */
  private static final String IN_TRANSIT = ".tmp";

  private final Path log;
  private final List<Path> others;
  private final Pattern rotated;
  private final LogGlob.History separateLogs;

  /**
   * A rotated copy.
   *
   * @param stamp the number or date in its name, with the separator before it
   */
  record Copy(Listed file, String stamp) {
    long modifiedMillis() {
      return file.modifiedMillis();
    }

    boolean isPlain() {
      return file.compression() == null;
    }

    boolean isInTransit() {
      return stamp.equals(IN_TRANSIT);
    }

    /** Returns -1 if the stamp is not a number. */
    int number() {
      return NUMBER.matcher(stamp).matches() ? Integer.parseInt(stamp.substring(1)) : -1;
    }

    /** Returns the stamp with its numbers padded, so that it sorts as text. */
    private String sortKey() {
      return DIGITS
          .matcher(stamp)
          .replaceAll(each -> "0".repeat(Math.max(0, 20 - each.group().length())) + each.group());
    }
  }

  /**
   * Describes where a log and its copies are.
   *
   * @param others directories with rotated copies. The log's own directory is always searched, and
   *     so is one in it with a name like {@code old} or {@code archive}.
   */
  LogDirectory(Path log, List<Path> others) {
    this(log, others, file -> false);
  }

  /** Also leaves out the files that are named like copies, but are followed as logs. */
  LogDirectory(Path log, List<Path> others, LogGlob.History separateLogs) {
    this.separateLogs = separateLogs;
    this.log = log;
    this.others = List.copyOf(others);
    String name = String.valueOf(log.getFileName());
    int dot = extensionStart(name);
    this.rotated =
        Pattern.compile(
            Pattern.quote(name)
                + "("
                + SUFFIX
                + ")|"
                + Pattern.quote(name.substring(0, dot))
                + "("
                + INFIX
                + ")"
                + Pattern.quote(name.substring(dot)));
  }

  private static int extensionStart(String name) {
    return name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
  }

  /** Returns the names of the logs that an uncompressed file with this name would be a copy of. */
  static List<String> logNamesOf(String copy) {
    List<String> names = new ArrayList<>();
    int dot = extensionStart(copy);
    for (int i = 1; i < copy.length(); i++) {
      if (SUFFIX.matcher(copy).region(i, copy.length()).matches()) {
        names.add(copy.substring(0, i));
      } else if (i < dot && INFIX.matcher(copy).region(i, dot).matches()) {
        names.add(copy.substring(0, i) + copy.substring(dot));
      }
    }
    return names;
  }

  Path path() {
    return log;
  }

  /** Returns null if the log does not exist. */
  @Nullable Listed log() throws IOException {
    return Listed.at(log, null);
  }

  /** Whether the log has any rotated copy. */
  boolean hasCopies() throws IOException {
    return !copies().isEmpty();
  }

  /** Returns the copies, oldest first. A listing during a rotation may miss some. */
  List<Copy> copies() throws IOException {
    if (!Files.isDirectory(log.resolveSibling("."))) {
      return List.of();
    }
    Set<Path> directories = new LinkedHashSet<>();
    List<Copy> copies = new ArrayList<>();
    Path own = log.resolveSibling(".").toRealPath();
    for (Path each : scan(own, copies)) {
      if (Files.isDirectory(each)
          && Files.isReadable(each)
          && Files.notExists(each.resolve(log.getFileName()))) {
        directories.add(each.toRealPath());
      }
    }
    for (Path each : others) {
      // logrotate's createolddir makes it at the first rotation.
      if (Files.exists(each)) {
        directories.add(each.toRealPath());
      }
    }
    directories.remove(own);
    for (Path each : directories) {
      var unused = scan(each, copies);
    }
    // The log may be a link to the current one of its dated files, which is not a copy yet.
    Listed current = log();
    if (current != null) {
      copies.removeIf(each -> each.file().key().equals(current.key()));
    }
    sort(copies);
    return copies;
  }

  /** Adds the copies in a directory, and returns its entries that are named like an archive. */
  private List<Path> scan(Path directory, List<Copy> copies) throws IOException {
    List<Path> archives = new ArrayList<>();
    List<Copy> found = new ArrayList<>();
    Set<String> plain = new HashSet<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
      for (Path each : all) {
        String name = String.valueOf(each.getFileName());
        Compression compression = Compression.of(name);
        String plainName = compression == null ? name : compression.stripExtension(name);
        Matcher match = rotated.matcher(plainName);
        if (match.matches() && !separateLogs.knows(log.resolveSibling(plainName))) {
          String stamp = match.group(match.group(1) == null ? 2 : 1);
          Listed file = Listed.at(each, compression);
          if (file != null) {
            found.add(new Copy(file, stamp));
          }
          if (compression == null) {
            plain.add(stamp);
          }
        } else if (ARCHIVE.matcher(name).matches()) {
          archives.add(each);
        }
      }
    } catch (DirectoryIteratorException failed) {
      throw failed.getCause();
    } catch (NoSuchFileException removed) {
      return archives;
    }
    // A compressed file is incomplete for as long as its original exists.
    found.removeIf(each -> !each.isPlain() && plain.contains(each.stamp()));
    copies.addAll(found);
    return archives;
  }

  /** Sorts by name if all names follow one scheme, because compression may change the times. */
  private static void sort(List<Copy> copies) throws IOException {
    boolean together =
        copies.stream().map(each -> each.file().path().getParent()).distinct().count() == 1;
    copies.sort(Comparator.comparing(Copy::sortKey).thenComparing(each -> each.file().path()));
    if (copies.stream()
        .allMatch(each -> DATE.matcher(each.stamp()).matches() && each.number() < 0)) {
      return;
    }
    if (together && copies.stream().allMatch(each -> each.number() >= 0)) {
      if (!countsUpwards(copies)) {
        copies.sort(Comparator.comparing(Copy::number).reversed());
      }
      return;
    }
    copies.sort(
        Comparator.comparing(Copy::modifiedMillis)
            .thenComparing(Comparator.comparing(Copy::number).reversed()));
  }

  /** Whether the highest number is the newest, as with Log4j, and not the oldest. */
  private static boolean countsUpwards(List<Copy> byNumber) throws IOException {
    List<Copy> filled = byNumber.stream().filter(each -> each.file().size() > 0).toList();
    for (int i = 1; i < filled.size(); i++) {
      Copy lower = filled.get(i - 1);
      Copy higher = filled.get(i);
      if (higher.modifiedMillis() <= lower.modifiedMillis()
          || (lower.isPlain() && !higher.isPlain())) {
        return false;
      }
    }
    // A log that is copied, and then renamed unchanged, is older than its copy.
    return filled.size() > 2 || (filled.size() == 2 && !areEqual(filled.get(0), filled.get(1)));
  }

  private static boolean areEqual(Copy one, Copy other) throws IOException {
    try {
      return one.file().size() == other.file().size()
          && (!one.isPlain() || Files.mismatch(one.file().path(), other.file().path()) < 0);
    } catch (NoSuchFileException rotated) {
      return true;
    }
  }
}
