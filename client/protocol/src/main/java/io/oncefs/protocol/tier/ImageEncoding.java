package io.oncefs.protocol.tier;

import org.jspecify.annotations.Nullable;

/**
 * Says how an image is stored.
 *
 * @param known false for an image that restored masters have found, until its index has been read
 * @param key null unless it is encrypted
 */
public record ImageEncoding(boolean known, boolean compressed, @Nullable KeyVersion key) {
  public static final ImageEncoding PLAIN = of(false, null);
  public static final ImageEncoding UNKNOWN = new ImageEncoding(false, false, null);

  public static ImageEncoding of(boolean compressed, @Nullable KeyVersion key) {
    return new ImageEncoding(true, compressed, key);
  }

  /** Whether the image is known to have format 1, which begins with the chunk's own bytes. */
  public boolean isPlain() {
    return equals(PLAIN);
  }

  /** Returns the name of the key, or an empty string if there is none. */
  public String keyName() {
    return key == null ? "" : key.name();
  }
}
