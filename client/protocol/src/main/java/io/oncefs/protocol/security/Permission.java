package io.oncefs.protocol.security;

/**
 * The owner, group and mode of a file or directory.
 *
 * @param owner empty if it was created without an identity; then only administrators own it
 * @param mode the POSIX permission bits and the sticky bit
 */
public record Permission(String owner, String group, int mode) {
  public static final int READ = 4;
  public static final int WRITE = 2;
  public static final int TRAVERSE = 1;
  public static final int STICKY = 0x200;
  public static final int MODE_MAX = 0x3ff;

  /** All permissions of the group and of others. */
  public static final int UMASK_MAX = 0b111_111;

  private static final int CLASS_BITS = 3;
  private static final int CLASS_MASK = 7;

  private static final int NEW_FILE = 0b110_100_100;
  private static final int NEW_DIRECTORY = 0b111_101_101;

  /** The permission of a new file (mode 644) or directory (mode 755). */
  public static Permission ofNew(String owner, String group, boolean directory) {
    return new Permission(owner, group, directory ? NEW_DIRECTORY : NEW_FILE);
  }

  public boolean isOwnedBy(User user) {
    return user.superuser() || owner.equals(user.name());
  }

  /** Whether the user has all of these bits. Only the first class that it belongs to counts. */
  public boolean allows(User user, int bits) {
    int shift = owner.equals(user.name()) ? 6 : user.groups().contains(group) ? 3 : 0;
    return user.superuser() || ((mode >> shift) & bits) == bits;
  }

  /**
   * Removes from the group and from others whatever would give a user more than {@code limit} does.
   * If the groups differ, that leaves what the limit grants to both its group and others.
   */
  public Permission limitedBy(Permission limit) {
    int forOthers = limit.mode & CLASS_MASK;
    int forGroup = (limit.mode >> CLASS_BITS) & CLASS_MASK;
    if (!group.equals(limit.group)) {
      forOthers &= limit.group.isEmpty() ? CLASS_MASK : forGroup;
      forGroup = forOthers;
    }
    return new Permission(owner, group, mode & (~UMASK_MAX | forGroup << CLASS_BITS | forOthers));
  }

  /** Returns this permission without some bits of its mode. */
  public Permission without(int umask) {
    return new Permission(owner, group, mode & ~umask);
  }

  public boolean isSticky() {
    return (mode & STICKY) != 0;
  }

  @Override
  public String toString() {
    return (owner.isEmpty() ? "no owner" : "owner " + owner)
        + (group.isEmpty() ? "" : ", group " + group)
        + ", mode "
        + Integer.toOctalString(mode);
  }

  /** Returns whether a user has these bits both within the group and outside it. */
  public boolean allowsInAnyGroup(String user, int bits) {
    int granted =
        owner.equals(user)
            ? mode >> (2 * CLASS_BITS)
            : group.isEmpty() ? mode : mode & (mode >> CLASS_BITS);
    return (granted & bits) == bits;
  }
}
