package io.oncefs.client;

import io.oncefs.protocol.security.Permission;

/**
 * The owner, group and mode of a file or directory.
 *
 * @param owner empty if it was created without an identity; then only administrators own it
 * @param group empty if it has none
 * @param mode the POSIX permission bits and the sticky bit, such as {@code 0644} or {@code 01777}
 */
public record FilePermissions(String owner, String group, int mode) {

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
    Permission bound = new Permission(limit.owner, limit.group, limit.mode);
    return withMode(new Permission(owner, group, mode).limitedBy(bound).mode());
  }
}
