package io.oncefs.ops.sim.consume;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the consumer's operator was told when skipping lost positions, by the files' names. */
final class Losses {
  private static final Pattern FILE = Pattern.compile("/(log\\d+|pieces)\\b");
  private static final Pattern RANGE = Pattern.compile("from offset (\\d+) to (\\d+) were trimmed");

  private record Trim(String file, long from, long to) {}

  private final List<Trim> trims = new ArrayList<>();
  private final Set<String> cut = new HashSet<>();
  private final Set<String> removed = new HashSet<>();

  /** Returns the name of the input that a message is about, or the empty string. */
  static String fileIn(String message) {
    Matcher file = FILE.matcher(message);
    return file.find() ? file.group(1) : "";
  }

  Losses copy() {
    Losses copy = new Losses();
    copy.trims.addAll(trims);
    copy.cut.addAll(cut);
    copy.removed.addAll(removed);
    return copy;
  }

  void add(String message) {
    Matcher range = RANGE.matcher(message);
    if (range.find()) {
      trims.add(
          new Trim(
              fileIn(message), Long.parseLong(range.group(1)), Long.parseLong(range.group(2))));
    } else {
      (message.contains("was truncated") ? cut : removed).add(fileIn(message));
    }
  }

  boolean wasTrimmed(String file, long offset) {
    return trims.stream()
        .anyMatch(each -> each.file().equals(file) && each.from() <= offset && offset < each.to());
  }

  boolean wasCut(String file) {
    return cut.contains(file);
  }

  boolean wasRemoved(String file) {
    return removed.contains(file);
  }
}
