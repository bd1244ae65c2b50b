package io.oncefs.kafka;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The offsets from {@code start} up to, but not including, {@code end}. It is never empty. */
record OffsetRange(long start, long end) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

  /** Reads what {@link #format} wrote. */
  static List<OffsetRange> parse(String text) {
    List<OffsetRange> ranges = new ArrayList<>();
    for (Matcher each = TEXT.matcher(text); each.find(); ) {
      ranges.add(new OffsetRange(Long.parseLong(each.group(1)), Long.parseLong(each.group(2)) + 1));
    }
    return ranges;
  }

  static String format(List<OffsetRange> ranges) {
    return ranges.stream().map(OffsetRange::toString).collect(Collectors.joining(" "));
  }

  /** Returns the offsets of this and other ranges, as ascending ranges that do not touch. */
  List<OffsetRange> union(List<OffsetRange> others) {
    List<OffsetRange> all = new ArrayList<>(others);
    all.add(this);
    all.sort(Comparator.comparingLong(OffsetRange::start));
    List<OffsetRange> merged = new ArrayList<>();
    for (OffsetRange each : all) {
      int last = merged.size() - 1;
      if (last >= 0 && each.start <= merged.get(last).end) {
        OffsetRange before = merged.get(last);
        merged.set(last, new OffsetRange(before.start, Math.max(before.end, each.end)));
      } else {
        merged.add(each);
      }
    }
    return merged;
  }

  /** Returns the first and the last offset, such as {@code 10-19}. */
  @Override
  public String toString() {
    return start + "-" + (end - 1);
  }
}
