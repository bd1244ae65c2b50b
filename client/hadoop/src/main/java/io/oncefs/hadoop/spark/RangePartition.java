package io.oncefs.hadoop.spark;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRange;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.connector.read.InputPartition;

/**
 * The ranges that one task reads.
 *
 * @param files the ranges of each file, in the order in which they were planned
 */
record RangePartition(List<List<Range>> files) implements InputPartition {
  /** An {@link InputRange} that can be sent to an executor. */
  record Range(String path, String from, String to, long bytes) implements Serializable {
    static Range of(InputRange range) {
      return new Range(
          range.path(),
          range.from().toString(),
          range.to().toString(),
          range.to().offset() - range.from().offset());
    }

    InputRange parse() {
      return new InputRange(path, InputPosition.parse(from), InputPosition.parse(to));
    }
  }

  /** Divides a batch among tasks. One task reads all ranges of a file, so they stay in order. */
  static InputPartition[] plan(List<InputRange> ranges, int tasks) {
    Map<String, List<Range>> byFile = new LinkedHashMap<>();
    for (InputRange each : ranges) {
      byFile.computeIfAbsent(each.from().fileKey(), key -> new ArrayList<>()).add(Range.of(each));
    }
    List<List<Range>> files = new ArrayList<>(byFile.values());
    files.sort(Comparator.comparingLong(file -> -file.stream().mapToLong(Range::bytes).sum()));
    List<List<List<Range>>> shares = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      if (i < tasks) {
        shares.add(new ArrayList<>());
      }
      shares.get(i % tasks).add(files.get(i));
    }
    return shares.stream().map(RangePartition::new).toArray(InputPartition[]::new);
  }
}
