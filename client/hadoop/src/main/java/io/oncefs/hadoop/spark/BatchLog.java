package io.oncefs.hadoop.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRange;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the ranges and positions of each batch in the source's checkpoint directory, so that an
 * offset only has to name one entry.
 *
 * <p>An entry is written before Spark logs its offset. Its name includes a hash of its content, so
 * a driver that plans the same batch differently never replaces it.
 *
 * <p>Most entries hold only the positions that have changed. A full entry holds all of them, and is
 * written once the entries since the last one have cost as much. The average size of an entry
 * therefore does not depend on the number of quiet files.
 */
final class BatchLog {
  private static final Pattern NAME = Pattern.compile("batch-(\\d{1,18})-[0-9a-f]{32}");

  /** What an entry costs besides its changes, in positions. It bounds the reads of a restart. */
  private static final int ENTRY_COST = 64;

  /**
   * The positions after a batch.
   *
   * @param entry the name of the batch's entry; empty if the positions are not in the log
   * @param base the number of the last full entry
   * @param cost the cost of the entries after that one, in positions
   * @param positions by file key; never changed
   */
  record State(String entry, long base, long cost, Map<String, InputPosition> positions) {
    static State unlogged(List<InputPosition> positions) {
      return new State("", 0, 0, byKey(positions));
    }

    List<InputPosition> files() {
      return List.copyOf(positions.values());
    }
  }

  private final CheckpointFiles directory;

  BatchLog(CheckpointFiles directory) {
    this.directory = directory;
  }

  static Map<String, InputPosition> byKey(List<InputPosition> positions) {
    Map<String, InputPosition> byKey = new LinkedHashMap<>();
    positions.forEach(each -> byKey.put(each.fileKey(), each));
    return byKey;
  }

  /** Writes the entry of a batch that reads these ranges, and ends at these positions. */
  State append(State before, List<InputPosition> files, List<InputRange> ranges)
      throws IOException {
    Map<String, InputPosition> after = byKey(files);
    BatchEntry changes =
        new BatchEntry(
            before.entry(),
            before.base(),
            files.stream()
                .filter(each -> !each.equals(before.positions().get(each.fileKey())))
                .toList(),
            before.positions().keySet().stream().filter(key -> !after.containsKey(key)).toList(),
            ranges);
    long number = before.entry().isEmpty() ? 0 : numberOf(before.entry()) + 1;
    long cost = before.cost() + costOf(changes);
    boolean full = number == 0 || cost >= files.size();
    BatchEntry entry =
        full ? new BatchEntry(before.entry(), number, files, List.of(), ranges) : changes;
    String json = entry.json();
    String name = nameOf(number, json);
    directory.create(name, json);
    return new State(name, entry.base(), full ? 0 : cost, after);
  }

  private static long costOf(BatchEntry changes) {
    return (long) ENTRY_COST + changes.files().size() + changes.dropped().size();
  }

  /** Reads the positions after the batch of an entry. */
  State load(String name) throws IOException {
    Deque<BatchEntry> changes = new ArrayDeque<>();
    BatchEntry entry = read(name);
    for (long number = numberOf(name); number > entry.base(); number--) {
      changes.addFirst(entry);
      entry = read(entry.previous());
    }
    Map<String, InputPosition> positions = byKey(entry.files());
    for (BatchEntry each : changes) {
      each.dropped().forEach(positions::remove);
      positions.putAll(byKey(each.files()));
    }
    return new State(
        name, entry.base(), changes.stream().mapToLong(BatchLog::costOf).sum(), positions);
  }

  /**
   * Returns the ranges after one entry, up to and including another. With asynchronous progress
   * tracking, Spark logs only some offsets, and repeats the batches between two of them as one.
   *
   * @param start empty for the beginning of the log
   */
  List<InputRange> ranges(String start, String end) throws IOException {
    Deque<List<InputRange>> batches = new ArrayDeque<>();
    String name = end;
    while (!name.equals(start)) {
      if (name.isEmpty()) {
        throw damaged(end, "does not follow " + start);
      }
      BatchEntry entry = read(name);
      batches.addFirst(entry.ranges());
      name = entry.previous();
    }
    return batches.stream().flatMap(List::stream).toList();
  }

  /**
   * Deletes the entries that no batch in Spark's offset log needs. That log is the only reliable
   * account of what Spark retains: it may lag behind the commits, and an operator may delete its
   * newest files to repeat batches. Nothing is deleted unless its oldest file names an entry.
   */
  void deleteUnused(CheckpointFiles offsetLog) throws IOException {
    long oldest =
        offsetLog.list().stream()
            .filter(name -> name.matches("\\d{1,18}"))
            .mapToLong(Long::parseLong)
            .min()
            .orElse(0);
    if (oldest == 0) {
      // The first batch starts at the initial offset, which is not in Spark's log.
      return;
    }
    List<String> names = directory.list();
    long needed = Long.MAX_VALUE;
    Matcher named = NAME.matcher(offsetLog.read(Long.toString(oldest)));
    while (named.find()) {
      // The file also has the offsets of the query's other sources.
      if (names.contains(named.group())) {
        needed = Math.min(needed, read(named.group()).base());
      }
    }
    if (needed == Long.MAX_VALUE) {
      return;
    }
    for (String each : names) {
      if (NAME.matcher(each).lookingAt() && numberOf(each) < needed) {
        directory.delete(each);
      }
    }
  }

  private BatchEntry read(String name) throws IOException {
    long number = numberOf(name);
    String json;
    try {
      json = directory.read(name);
    } catch (FileNotFoundException missing) {
      throw damaged(name, "is missing");
    }
    if (!nameOf(number, json).equals(name)) {
      throw damaged(name, "is damaged");
    }
    return BatchEntry.parse(json);
  }

  private IOException damaged(String name, String problem) {
    return new IOException(
        "the checkpoint's file "
            + directory
            + "/"
            + name
            + " "
            + problem
            + ". Restore the whole checkpoint, or use a new checkpointLocation");
  }

  private long numberOf(String name) throws IOException {
    Matcher matcher = NAME.matcher(name);
    if (!matcher.lookingAt()) {
      throw damaged(name, "is not that of a batch");
    }
    return Long.parseLong(matcher.group(1));
  }

  private static String nameOf(long number, String json) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(json.getBytes(UTF_8));
      return "batch-" + number + "-" + HexFormat.of().formatHex(hash, 0, 16);
    } catch (NoSuchAlgorithmException missing) {
      throw new AssertionError("every JVM has SHA-256", missing);
    }
  }
}
