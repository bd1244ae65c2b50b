package io.oncefs.master.archive;

import java.util.List;

/**
 * Says how current the archive is. Only the leader knows more than its location and its key.
 *
 * @param location empty if this master has no archive
 * @param index the last entry that can be restored from it; -1 if that is not known yet
 * @param lagMillis for how long the oldest entry that it lacks has been applied, at most
 * @param paused whether nothing is stored because a restore is not confirmed
 * @param error why the last step has failed; empty if it has not
 * @param key the fingerprint of this master's key; empty if it has no usable one
 * @param verifiedMillis when this leader last finished reading all that a restore needs; 0 if it
 *     has not
 * @param warnings the settings of the store that may harm the archive
 */
public record ArchiveStatus(
    String location,
    long index,
    long lagMillis,
    boolean paused,
    String error,
    String key,
    long verifiedMillis,
    List<String> warnings) {
  public static final ArchiveStatus NONE = idle("", "");

  static ArchiveStatus idle(String location, String key) {
    return new ArchiveStatus(location, -1, 0, false, "", key, 0, List.of());
  }

  /** Whether this master has shown that its key restores the entries up to {@link #index}. */
  public boolean isRestorable() {
    return index >= 0 && error.isEmpty();
  }
}
