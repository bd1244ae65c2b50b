package io.oncefs.client.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The committed state of a consumer, and its text in the cursor file.
 *
 * <p>The file is a log. Each commit appends the positions that have changed, so its cost does not
 * depend on the number of files. Now and then a commit appends a checkpoint with all positions, and
 * a reader needs nothing that precedes it. ops/docs/reference/formats.md has the grammar.
 *
 * @param sequence the number of the last commit
 * @param committedMillis when that was made, by its client's clock
 * @param checkpointBytes the approximate size of the last checkpoint
 * @param changeBytes the approximate size of the commits after it
 */
record Cursor(
    Header header,
    List<Position> positions,
    long sequence,
    long committedMillis,
    long checkpointBytes,
    long changeBytes) {

  static final String MAGIC = "oncefs-cursor ";

  private static final String VERSION = "1";

  /** More than fit a checkpoint. */
  private static final int POSITIONS_MAX = 1 << 20;

  /**
   * What does not change from one commit to the next.
   *
   * @param stem the start of the name of the consumer's transactions
   * @param input the path of the input, relative to the directory of the cursor file, so that it is
   *     right in a mirror too
   */
  record Header(Framing framing, String stem, String input) {}

  /** The positions that one commit sets and drops. */
  record Changes(List<Position> moved, List<Position.Key> dropped) {}

  static byte[] checkpoint(Header header, List<Position> positions, long sequence, long millis) {
    StringBuilder text = new StringBuilder();
    text.append(MAGIC).append(VERSION).append(' ').append(header.framing().text()).append('\n');
    text.append("name ").append(header.stem()).append('\n');
    text.append("input ").append(header.input()).append('\n');
    return commit(text, new Changes(positions, List.of()), sequence, millis);
  }

  static byte[] changes(Changes changes, long sequence, long millis) {
    return commit(new StringBuilder(), changes, sequence, millis);
  }

  private static byte[] commit(StringBuilder text, Changes changes, long sequence, long millis) {
    changes.dropped().forEach(each -> text.append("drop ").append(each.text()).append('\n'));
    changes.moved().forEach(each -> text.append("at ").append(each.text()).append('\n'));
    text.append("commit ").append(sequence).append(' ').append(millis).append('\n');
    return text.toString().getBytes(UTF_8);
  }

  /** Returns the state after the last commit, or null if the bytes are not those of a cursor. */
  static @Nullable Cursor parse(byte[] bytes) {
    Lines lines = new Lines(bytes);
    String magic = lines.next();
    Framing framing =
        Arrays.stream(Framing.values())
            .filter(each -> magic.equals(MAGIC + VERSION + " " + each.text()))
            .findAny()
            .orElse(null);
    String name = lines.next();
    String input = lines.next();
    if (framing == null || !name.startsWith("name ") || !input.startsWith("input ")) {
      return null;
    }
    Map<Position.Key, Position> positions = new LinkedHashMap<>();
    long checkpointBytes = 0;
    long seenBytes = 0;
    String line = "";
    try {
      while (lines.hasNext()) {
        line = lines.next();
        seenBytes += line.length() + 1;
        if (line.startsWith("commit ")) {
          checkpointBytes = checkpointBytes == 0 ? seenBytes : checkpointBytes;
        } else if (!apply(line, positions) || positions.size() > POSITIONS_MAX) {
          return null;
        }
      }
      String[] commit = line.split(" ", -1);
      return !line.startsWith("commit ") || commit.length != 3
          ? null
          : new Cursor(
              new Header(framing, afterKeyword(name), afterKeyword(input)),
              List.copyOf(positions.values()),
              Long.parseLong(commit[1]),
              Long.parseLong(commit[2]),
              checkpointBytes,
              seenBytes - checkpointBytes);
    } catch (NumberFormatException malformed) {
      return null;
    }
  }

  /**
   * Reads the lines from the last checkpoint on, one at a time, because anybody's file may be given
   * as a cursor.
   */
  private static final class Lines {
    private static final int LINE_BYTES_MAX = 16 << 10;
    private static final byte[] START = ("\n" + MAGIC).getBytes(UTF_8);

    private final byte[] bytes;
    private int at;

    Lines(byte[] bytes) {
      this.bytes = bytes;
      int start = bytes.length - START.length;
      while (start >= 0
          && (bytes[start] != '\n'
              || !Arrays.equals(bytes, start, start + START.length, START, 0, START.length))) {
        start--;
      }
      this.at = Math.max(0, start + 1);
    }

    boolean hasNext() {
      return at < bytes.length;
    }

    /** Returns the empty text for a line that is too long or has no end. */
    String next() {
      int start = at;
      while (hasNext() && bytes[at] != '\n') {
        at++;
      }
      boolean valid = hasNext() && at - start <= LINE_BYTES_MAX;
      return valid ? new String(bytes, start, at++ - start, UTF_8) : "";
    }
  }

  private static boolean apply(String line, Map<Position.Key, Position> positions) {
    if (line.startsWith("drop ")) {
      String[] fields = line.split(" ", -1);
      if (fields.length == 3) {
        positions.remove(Position.Key.parse(fields[1], fields[2]));
      }
      return fields.length == 3;
    }
    Position position = line.startsWith("at ") ? Position.parse(afterKeyword(line)) : null;
    if (position != null) {
      positions.put(position.key(), position);
    }
    return position != null;
  }

  private static String afterKeyword(String line) {
    return line.substring(line.indexOf(' ') + 1);
  }
}
