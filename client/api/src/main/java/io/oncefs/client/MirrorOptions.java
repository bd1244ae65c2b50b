package io.oncefs.client;

/**
 * The options of a {@linkplain OnceFs#mirrorFrom mirror}.
 *
 * @param bytesPerSecond the most file content to copy; 0 for no limit
 * @param failback whether the target was the source before, and its later commits are to be
 *     discarded. Without this, a transaction name that is further ahead on the target stops the
 *     mirror.
 */
public record MirrorOptions(long bytesPerSecond, boolean failback) {
  /** No limit, and no failback. */
  public static final MirrorOptions DEFAULT = new MirrorOptions(0, false);
}
