package io.oncefs.protocol.feed;

/**
 * The part of a directory that the reader of a change feed has yet to list. The directory is named
 * by its id, because it may be renamed meanwhile.
 *
 * @param directory the id of a directory in the watched tree, or {@link #WATCHED}
 * @param startAfter the last name that was listed; empty at the start
 */
public record FeedListing(long directory, String startAfter) {
  /** Stands for the directory at the watched path. */
  public static final long WATCHED = 0;
}
