package io.oncefs.ops.sim.consume;

import io.oncefs.client.consume.Skip;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the consumer's operator was told when skipping lost positions, by the files' names. */
final class Losses {
  private static final Pattern FILE = Pattern.compile("/(log\\d+|pieces)\\b");
  private static final Pattern RENAMED =
      Pattern.compile("(/\\S+) was read on another cluster, .* If (/\\S+) is its copy");

  private static final Pattern SALVAGED =
      Pattern.compile("was read up to offset (\\d+), .* If a salvage has put back records");

  /** A renamed copy that a consumer cannot recognize, because it has the id of its original. */
  record RenamedCopy(String path, String formerPath) {}

  private record Range(String file, long from, long to) {
    boolean contains(String name, long offset) {
      return file.equals(name) && from <= offset && offset < to;
    }
  }

  private final List<Range> trims = new ArrayList<>();

  private final List<Range> unread = new ArrayList<>();
  private final List<Range> repeated = new ArrayList<>();
  private final Set<String> cut = new HashSet<>();
  private final Set<String> removed = new HashSet<>();

  /** Returns the name of the input that a message is about, or the empty string. */
  static String fileIn(String message) {
    Matcher file = FILE.matcher(message);
    return file.find() ? file.group(1) : "";
  }

  /** Returns the file that a message asks to rename back, if it really is the missing input. */
  static Optional<RenamedCopy> renamedCopyIn(String message) {
    Matcher paths = RENAMED.matcher(message);
    return paths.find() && fileIn(paths.group(1)).equals(fileIn(paths.group(2)))
        ? Optional.of(new RenamedCopy(paths.group(2), paths.group(1)))
        : Optional.empty();
  }

  Losses copy() {
    Losses copy = new Losses();
    copy.trims.addAll(trims);

    copy.unread.addAll(unread);
    copy.repeated.addAll(repeated);
    copy.cut.addAll(cut);
    copy.removed.addAll(removed);
    return copy;
  }

  void add(Skip skip) {
    String message = skip.problem();
    if (message.contains("may have unread records before")) {
      unread.add(new Range(fileIn(message), 0, skip.offset()));
    }
    Matcher salvaged = SALVAGED.matcher(message);
    if (salvaged.find()) {
      repeated.add(new Range(fileIn(message), skip.offset(), Long.parseLong(salvaged.group(1))));
    }
    if (message.contains("were trimmed")) {
      trims.add(new Range(fileIn(message), skip.offset(), skip.offset() + skip.length()));
    } else {
      (message.contains("was truncated") ? cut : removed).add(fileIn(message));
    }
  }

  boolean wasTrimmed(String file, long offset) {
    return trims.stream().anyMatch(each -> each.contains(file, offset));
  }

  boolean mayBeUnread(String file, long offset) {
    return unread.stream().anyMatch(each -> each.contains(file, offset));
  }

  boolean mayBeRepeated(String file, long offset) {
    return repeated.stream().anyMatch(each -> each.contains(file, offset));
  }

  boolean wasCut(String file) {
    return cut.contains(file);
  }

  boolean wasRemoved(String file) {
    return removed.contains(file);
  }
}
