package io.oncefs.master.archive;

/**
 * Says how current the archive is. Only the leader knows more than its location.
 *
 * @param location empty if this master has no archive
 * @param index the last entry that can be restored from it; -1 if that is not known yet
 * @param lagMillis for how long the oldest entry that it lacks has been applied, at most
 * @param paused whether nothing is stored because a restore is not confirmed
 * @param error why the last step has failed; empty if it has not
 */
public record ArchiveStatus(
    String location, long index, long lagMillis, boolean paused, String error) {
  public static final ArchiveStatus NONE = idle("");

  static ArchiveStatus idle(String location) {
    return new ArchiveStatus(location, -1, 0, false, "");
  }
}
