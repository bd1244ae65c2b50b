package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A range that a part was copied from, of the very object that its upload is going to replace.
 * Clients change the metadata of a large object by copying it onto itself in such parts.
 *
 * <pre>
 * attribute = file " " revision " " size " " start " " end " " ( "true" | "false" )
 * </pre>
 *
 * @param size the size of the object that the part was copied from
 * @param revision the file's revision at that size
 * @param sizeKnown whether the client knows that size. Otherwise the file may have grown since the
 *     client chose its ranges, so they leave out its end by accident.
 */
record OwnRange(long file, long revision, long size, long start, long end, boolean sizeKnown) {
  /** The name of the part's attribute, after {@link ObjectInfo#PREFIX}. */
  static final String NAME = "own-range";

  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (true|false)");

  /** Returns null for a part that has other bytes. */
  static @Nullable OwnRange of(byte @Nullable [] attribute) {
    Matcher fields = TEXT.matcher(attribute == null ? "" : new String(attribute, UTF_8));
    return fields.matches()
        ? new OwnRange(
            Long.parseLong(fields.group(1)),
            Long.parseLong(fields.group(2)),
            Long.parseLong(fields.group(3)),
            Long.parseLong(fields.group(4)),
            Long.parseLong(fields.group(5)),
            Boolean.parseBoolean(fields.group(6)))
        : null;
  }

  String text() {
    return file + " " + revision + " " + size + " " + start + " " + end + " " + sizeKnown;
  }

  /** Whether a file is the one that was copied from, and has at most grown. */
  boolean isStillIn(FileInfo now) {
    return now.id() == file && now.revisions().proves(size, revision, now.length());
  }

  /** Whether the client has seen the object at this size. */
  static boolean haveSeen(List<OwnRange> ranges, long size) {
    return ranges.stream().anyMatch(each -> each.sizeKnown && each.size == size);
  }

  /** Whether these ranges, in their order, are a whole version of the object. */
  static boolean areWhole(List<OwnRange> ranges) {
    long end = 0;
    for (OwnRange each : ranges) {
      if (each.start != end) {
        return false;
      }
      end = each.end;
    }
    return haveSeen(ranges, end);
  }
}
