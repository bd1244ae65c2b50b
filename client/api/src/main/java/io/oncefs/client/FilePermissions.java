package io.oncefs.client;

/**
 * The owner, group and mode of a file or directory.
 *
 * @param owner empty if it was created without an identity; then only administrators own it
 * @param group empty if it has none
 * @param mode the POSIX permission bits and the sticky bit, such as {@code 0644} or {@code 01777}
 */
public record FilePermissions(String owner, String group, int mode) {
  private static final int CLASS_BITS = 3;
  private static final int CLASS_MASK = 7;
  private static final int GROUP_AND_OTHERS = 0b111_111;

  /** Returns the same owner and group with another mode. */
  public FilePermissions withMode(int newMode) {
    return new FilePermissions(owner, group, newMode);
  }

  /**
   * Removes from the group and from others whatever would give a user more than {@code limit} does.
   * If the groups differ, that leaves what the limit grants to both its group and others. The bits
   * of the owner stay, because an owner can change them anyway.
   */
  public FilePermissions limitedBy(FilePermissions limit) {
    int forOthers = limit.mode & CLASS_MASK;
    int forGroup = (limit.mode >> CLASS_BITS) & CLASS_MASK;
    if (!group.equals(limit.group)) {
      forOthers &= limit.group.isEmpty() ? CLASS_MASK : forGroup;
      forGroup = forOthers;
    }
    return withMode(mode & (~GROUP_AND_OTHERS | forGroup << CLASS_BITS | forOthers));
  }
}
