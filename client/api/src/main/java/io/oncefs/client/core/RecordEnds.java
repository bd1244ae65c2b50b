package io.oncefs.client.core;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.oncefs.common.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The offsets at which an upload or a closed stream has ended within a line. Each of them ends a
 * record, also after the file has grown. They are stored in an attribute of the file.
 *
 * @param ends ascending by offset
 */
public record RecordEnds(List<End> ends) {
  public static final String ATTRIBUTE = "oncefs.record-ends";
  public static final RecordEnds NONE = new RecordEnds(List.of());

  /** How many of its last bytes a writer must pass to {@link #then}, if it wrote that many. */
  public static final int TAIL_BYTES = 32;

  /** Beyond this many ends, the oldest is forgotten. */
  public static final int ENDS_MAX = 1_000;

  private static final Pattern END = Pattern.compile("(\\d{1,18}):(\\d{1,2}):(\\d{1,5})");

  /**
   * One end. It describes the bytes before it instead of the file's id and revision, so that it
   * holds for a copy, but not for other bytes that follow a truncation.
   *
   * @param count how many bytes before the offset the checksum covers. None is a line feed.
   */
  public record End(long offset, int count, int checksum) {
    /** Returns whether these {@link #count} bytes are the ones that were written before the end. */
    public boolean follows(Slice bytes) {
      return checksumOf(bytes) == checksum;
    }
  }

  public RecordEnds {
    ends = List.copyOf(ends);
  }

  /** Attributes are not encrypted, so the checksum is short. */
  private static int checksumOf(Slice bytes) {
    return bytes.crc32c() & 0xffff;
  }

  /**
   * Adds the end of a write, unless the write is empty or ends with a line feed.
   *
   * @param offset the file's length after the write
   * @param tail the last bytes of the write
   */
  public RecordEnds then(long offset, Slice tail) {
    int count = 0;
    while (count < Math.min(TAIL_BYTES, tail.length())
        && tail.at(tail.length() - count - 1) != '\n') {
      count++;
    }
    if (count == 0) {
      return this;
    }
    List<End> all = new ArrayList<>(ends);
    all.removeIf(each -> each.offset() >= offset);
    all.add(new End(offset, count, checksumOf(tail.slice(tail.length() - count, count))));
    return new RecordEnds(all.subList(Math.max(0, all.size() - ENDS_MAX), all.size()));
  }

  /** Returns the value of the attribute. */
  public Slice value() {
    return Slice.of(
        ends.stream()
            .map(each -> each.offset() + ":" + each.count() + ":" + each.checksum())
            .collect(Collectors.joining(" "))
            .getBytes(US_ASCII));
  }

  /**
   * Reads the value of the attribute. Anything that is not an end, or is out of order, is ignored.
   */
  public static RecordEnds parse(Slice value) {
    List<End> ends = new ArrayList<>();
    long last = 0;
    for (String each : new String(value.toBytes(), US_ASCII).split(" ", -1)) {
      Matcher end = END.matcher(each);
      if (end.matches() && Long.parseLong(end.group(1)) > last) {
        last = Long.parseLong(end.group(1));
        ends.add(new End(last, Integer.parseInt(end.group(2)), Integer.parseInt(end.group(3))));
      }
    }
    return new RecordEnds(ends);
  }
}
