package io.oncefs.hadoop.spark;

import io.oncefs.client.InputPosition;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.spark.sql.connector.read.InputPartition;

/** The ranges of files that one task reads. */
record RangePartition(List<Range> ranges) implements InputPartition {
  /**
   * The records of one file in a batch.
   *
   * @param from the text of the position at which they begin
   */
  record Range(String from, long endOffset, long bytes) implements Serializable {}

  /**
   * Divides a batch among tasks. A file's range is not split, so its records stay in order.
   *
   * @param mayGoBack whether a file may have been cut, and read again from there
   */
  static InputPartition[] plan(StreamOffset start, StreamOffset end, int tasks, boolean mayGoBack) {
    Map<String, InputPosition> starts =
        start.files().stream()
            .collect(Collectors.toMap(InputPosition::fileKey, Function.identity()));
    List<Range> ranges = new ArrayList<>();
    end.ends()
        .forEach(
            last -> {
              InputPosition first = starts.getOrDefault(last.fileKey(), last.atFileStart());
              long bytes = last.offset() - first.offset();
              if (bytes > 0 || (mayGoBack && !first.equals(last) && last.offset() > 0)) {
                ranges.add(new Range(first.toString(), last.offset(), bytes));
              }
            });
    ranges.sort(Comparator.comparingLong(Range::bytes).reversed());
    List<List<Range>> shares = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      if (i < tasks) {
        shares.add(new ArrayList<>());
      }
      shares.get(i % tasks).add(ranges.get(i));
    }
    return shares.stream().map(RangePartition::new).toArray(InputPartition[]::new);
  }
}
