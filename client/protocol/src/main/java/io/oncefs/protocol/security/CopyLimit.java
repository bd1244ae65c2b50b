package io.oncefs.protocol.security;

import java.util.ArrayList;
import java.util.List;

/**
 * The rule for everything that is made from another file or directory: it gives no more access than
 * its source gave. The directories above the source count too, unless the copy lies below one that
 * is at least as strict.
 */
public final class CopyLimit {
  private static final int GROUP = 0b000_111_000;
  private static final int OTHERS = 0b000_000_111;
  private static final int GROUP_READ = Permission.READ << 3;
  private static final int GROUP_TRAVERSE = Permission.TRAVERSE << 3;

  private CopyLimit() {}

  /**
   * Returns the widest permission that a copy may have. It has no owner if the directories keep the
   * source's owner out, whatever that user's groups are.
   *
   * @param above the directories above the source
   * @param aboveCopy the directories above the copy
   * @param copier the user who makes the copy, and so can pass all of {@code above}
   */
  public static Permission of(
      Permission source, List<Permission> above, List<Permission> aboveCopy, String copier) {
    Permission limit = source;
    for (Permission directory : above) {
      if (!isOpen(directory)
          && aboveCopy.stream().noneMatch(guard -> isAsStrict(guard, directory, copier))) {
        String owner = keepsOut(directory, limit.owner(), copier) ? "" : limit.owner();
        limit = new Permission(owner, limit.group(), limit.mode()).limitedBy(passage(directory));
      }
    }
    return limit;
  }

  /** Returns the paths of the directories above a path, beginning with the root. */
  public static List<String> directoriesAbove(String path) {
    List<String> directories = new ArrayList<>();
    for (int slash = path.equals("/") ? -1 : 0; slash >= 0; slash = path.indexOf('/', slash + 1)) {
      directories.add(path.substring(0, Math.max(1, slash)));
    }
    return directories;
  }

  /**
   * Returns the umask for a copy of something with this mode. The group and others each lose all
   * permissions if they cannot read the file or enter the directory.
   */
  public static int umaskOf(int mode, boolean directory) {
    int needed = directory ? Permission.TRAVERSE : Permission.READ;
    int unlisted = directory ? ~mode & (GROUP_READ | Permission.READ) : 0;
    return ((mode & (needed << 3)) == 0 ? GROUP : 0)
        | ((mode & needed) == 0 ? OTHERS : 0)
        | unlisted;
  }

  /** Returns whether every user can pass a directory. */
  public static boolean isOpen(Permission directory) {
    return (directory.mode() & Permission.TRAVERSE) != 0
        && (directory.group().isEmpty() || (directory.mode() & GROUP_TRAVERSE) != 0);
  }

  /** Returns a permission that grants everything to those who can pass a directory. */
  private static Permission passage(Permission directory) {
    int mode =
        ((directory.mode() & GROUP_TRAVERSE) != 0 ? GROUP : 0)
            | ((directory.mode() & Permission.TRAVERSE) != 0 ? OTHERS : 0);
    return new Permission(directory.owner(), directory.group(), mode);
  }

  /** Returns whether every user who can pass a guard can pass a directory too. */
  private static boolean isAsStrict(Permission guard, Permission directory, String copier) {
    Permission admitted = passage(guard);
    int classes = guard.group().isEmpty() ? OTHERS : GROUP | OTHERS;
    return ((admitted.mode() ^ admitted.limitedBy(passage(directory)).mode()) & classes) == 0
        && (alwaysPasses(guard.owner(), directory, copier)
            || directory.allowsInAnyGroup(guard.owner(), Permission.TRAVERSE));
  }

  private static boolean keepsOut(Permission directory, String user, String copier) {
    int classes = directory.group().isEmpty() ? OTHERS : GROUP | OTHERS;
    return !alwaysPasses(user, directory, copier) && (passage(directory).mode() & classes) == 0;
  }

  /** Returns whether a user can pass a directory whatever its mode is. */
  private static boolean alwaysPasses(String user, Permission directory, String copier) {
    return user.isEmpty()
        || user.equals(copier)
        || user.equals(directory.owner())
        || User.namesAdministrator(user);
  }
}
