package io.oncefs.client;

/**
 * A difference between a mirror and its source, which {@link MirrorPair#verify} has found.
 *
 * @param path on the target cluster
 * @param detail says what each side has
 */
public record MirrorDifference(String path, Kind kind, String detail) {
  /** The kinds of differences. */
  public enum Kind {
    /** Only the source has the file or directory. */
    MISSING,
    /** Only the target has it. */
    EXTRA,
    /** The two files begin or end at different offsets. */
    LENGTH,
    /** The two files have different bytes at the same offset, or one cannot be read. */
    CONTENT,
    /**
     * Their types, permissions, attributes, replication, retentions, quotas or storage policies
     * differ.
     */
    PROPERTIES
  }
}
