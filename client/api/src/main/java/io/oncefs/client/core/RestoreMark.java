package io.oncefs.client.core;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.oncefs.common.Slice;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The attribute that says that a file was restored from a snapshot. Such a file has a new id, so a
 * reader of records would otherwise take it for a new file, and deliver its records again.
 */
public final class RestoreMark {
  public static final String ATTRIBUTE = "oncefs.restored";

  private RestoreMark() {}

  /** Returns the value for a restored file. It does not hold for a clone of that file. */
  public static Slice value(long originalId, long length) {
    return Slice.of((originalId + " " + length).getBytes(US_ASCII));
  }

  /** Returns the length with which a file was restored, or 0 if the value is another file's. */
  public static long restoredLength(Slice value, long originalId) {
    Matcher mark =
        Pattern.compile(originalId + " (\\d{1,18})").matcher(new String(value.toBytes(), US_ASCII));
    return mark.matches() ? Long.parseLong(mark.group(1)) : 0;
  }
}
