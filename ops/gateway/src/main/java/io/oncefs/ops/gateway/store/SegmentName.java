package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names a fixed range of a file's bytes. The name alone identifies those bytes, on every gateway
 * and site. Offsets have 19 digits, so names sort by their start.
 *
 * <pre>
 * name = start "-" end "-" file "-" revision "-" ( "sealed" | "open" ) extension
 * </pre>
 *
 * @param end the offset after the last byte; greater than {@code start}
 * @param file the file's original id
 * @param revision the file's revision at {@code end}
 * @param open whether a later listing may have a longer segment with the same start
 * @param extension that of the file, with its dot; empty if it has none
 */
record SegmentName(long start, long end, long file, long revision, boolean open, String extension) {
  private static final int OFFSET_DIGITS = 19;
  private static final Pattern EXTENSION =
      Pattern.compile("\\.\\w{1,16}(\\.(bz2|gz|lz4|xz|zst))?\\z");
  private static final Pattern NAME =
      Pattern.compile("(\\d{19})-(\\d{19})-(\\d{1,19})-(\\d{1,19})-(sealed|open)([.\\w]*)");

  static SegmentName of(FileInfo file, long start, long end, boolean open) {
    Matcher extension = EXTENSION.matcher(file.name());
    return new SegmentName(
        start,
        end,
        file.originalId(),
        file.revisions().at(end),
        open,
        extension.find() ? extension.group() : "");
  }

  /** Returns null if the text is not the name of a segment. */
  static @Nullable SegmentName parse(String text) {
    Matcher fields = NAME.matcher(text);
    if (!fields.matches()) {
      return null;
    }
    try {
      SegmentName name =
          new SegmentName(
              Long.parseLong(fields.group(1)),
              Long.parseLong(fields.group(2)),
              Long.parseLong(fields.group(3)),
              Long.parseLong(fields.group(4)),
              fields.group(5).equals("open"),
              fields.group(6));
      return name.start < name.end && name.text().equals(text) ? name : null;
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  /** Returns the lowest start that a name can have if it sorts at or after a text. */
  static long lowestStartFrom(String text) {
    long low = 0;
    long high = Long.MAX_VALUE;
    while (low < high) {
      long middle = low + (high - low) / 2;
      if (DirectoryCursor.compare(padded(middle) + DirectoryCursor.LAST, text) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static String padded(long offset) {
    String digits = Long.toString(offset);
    return "0".repeat(OFFSET_DIGITS - digits.length()) + digits;
  }

  private String identity() {
    return padded(start) + "-" + padded(end) + "-" + file + "-" + revision;
  }

  String text() {
    return identity() + (open ? "-open" : "-sealed") + extension;
  }

  /**
   * Returns an ETag in the multipart form, so that no client takes it for a digest of the bytes.
   */
  Digests digests() {
    String hash = UUID.nameUUIDFromBytes(identity().getBytes(UTF_8)).toString().replace("-", "");
    return new Digests(hash + "-1", "", "");
  }

  /** Whether the name has the extension that the segments of a file have. */
  boolean hasExtensionOf(FileInfo current) {
    return extension.equals(of(current, start, end, open).extension);
  }

  /** Whether a file's bytes before the end are still those that were named, apart from trims. */
  boolean isUnchangedIn(FileInfo current) {
    return current.originalId() == file
        && current.revisions().proves(end, revision, current.length());
  }
}
