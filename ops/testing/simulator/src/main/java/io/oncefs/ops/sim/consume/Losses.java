package io.oncefs.ops.sim.consume;

import io.oncefs.client.consume.Skip;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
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

  private record Range(String file, long from, long to) {
    boolean contains(String name, long offset) {
      return file.equals(name) && from <= offset && offset < to;
    }
  }

  private final List<Range> trims = new ArrayList<>();

  private final List<Range> doubts = new ArrayList<>();
  private final Set<String> cut = new HashSet<>();
  private final Set<String> removed = new HashSet<>();

  /** Returns the name of the input that a failure is about, or the empty string. */
  static String fileOf(Failure failure) {
    return switch (failure.reason()) {
      case Reason.InputLost lost -> fileIn(lost.path());
      case Reason.InputRenamed renamed -> fileIn(renamed.path());
      case Reason.CommitAborted _, Reason.Plain _ -> "";
    };
  }

  /** Returns the name of the input in a path, or the empty string. */
  static String fileIn(String path) {
    Matcher file = FILE.matcher(path);
    return file.find() ? file.group(1) : "";
  }

  /**
   * Returns the file that a failure asks to rename back, if it really is the missing input. A
   * consumer cannot recognize it, because it has the id of its original.
   */
  static Optional<Reason.InputRenamed> renamedCopyOf(Failure failure) {
    return failure.reason() instanceof Reason.InputRenamed renamed
            && fileIn(renamed.path()).equals(fileIn(renamed.candidate()))
        ? Optional.of(renamed)
        : Optional.empty();
  }

  Losses copy() {
    Losses copy = new Losses();
    copy.trims.addAll(trims);

    copy.doubts.addAll(doubts);
    copy.cut.addAll(cut);
    copy.removed.addAll(removed);
    return copy;
  }

  void add(Skip skip) {
    Range range = new Range(fileIn(skip.path()), skip.offset(), skip.offset() + skip.length());
    switch (skip.cause()) {
      case TRIMMED -> trims.add(range);
      case POSITION_LOST -> {
        cut.add(range.file());
        doubts.add(range);
      }
      case SHORTENED, RESTORED, FILE_LOST, MALFORMED -> removed.add(range.file());
    }
  }

  boolean wasTrimmed(String file, long offset) {
    return trims.stream().anyMatch(each -> each.contains(file, offset));
  }

  boolean wasInDoubt(String file, long offset) {
    return doubts.stream().anyMatch(each -> each.contains(file, offset));
  }

  boolean wasCut(String file) {
    return cut.contains(file);
  }

  boolean wasRemoved(String file) {
    return removed.contains(file);
  }
}
