package io.oncefs.protocol.tier;

import io.oncefs.common.ChunkId;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one object that holds the image of a sealed chunk.
 *
 * @param attempt the number of the upload. It is never reused, so a late delete cannot hit a newer
 *     object. For an erasure-coded image, it is the chunk id of the first fragment.
 */
public record ImageId(ChunkId chunk, long attempt) {
  private static final Pattern NAME = Pattern.compile("([0-7][0-9a-f]{15})-([0-7][0-9a-f]{15})");

  /** Returns the last part of the object's key. Names sort by chunk, and then by attempt. */
  public String name() {
    return String.format(Locale.ROOT, "%016x-%016x", chunk.value(), attempt);
  }

  /** Returns the id with this {@link #name}, or null if the name is not that of an image. */
  public static @Nullable ImageId parse(String name) {
    Matcher parts = NAME.matcher(name);
    long chunk = parts.matches() ? Long.parseLong(parts.group(1), 16) : 0;
    return chunk == 0 ? null : new ImageId(new ChunkId(chunk), Long.parseLong(parts.group(2), 16));
  }
}
