package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.FilePermissions;
import io.oncefs.protocol.security.CopyLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Collectors;

/** Says which permissions a copy between the local disk and the cluster must not have. */
public final class Umasks {
  /** No group of the cluster has such a name. */
  private static final String LOCAL_GROUP = "(local)";

  private Umasks() {}

  /**
   * Returns the umask for a copy of a local file or directory. As for {@code cp}, only its own mode
   * counts. The mode of a pipe or a device says nothing about its data.
   */
  public static int ofLocal(Path source) throws IOException {
    PosixFileAttributes file = Files.readAttributes(source, PosixFileAttributes.class);
    return file.isOther() ? 0 : CopyLimit.umaskOf(modeOf(file.permissions()), file.isDirectory());
  }

  /** Like {@link #ofLocal(Path)}, for an operand that may stand for standard input. */
  public static int ofLocal(String typed) throws IOException {
    return typed.equals(Streams.STANDARD) ? 0 : ofLocal(Path.of(typed));
  }

  /**
   * Returns the umask for a local copy of something in the cluster. The cluster's groups mean
   * nothing on the local machine, so the copy is private unless every user can read the source.
   *
   * @param limit the permissions of the source, or those for a copy of it
   */
  public static int ofCluster(FilePermissions limit, boolean directory) {
    int mode = new FilePermissions("", LOCAL_GROUP, limit.mode()).limitedBy(limit).mode();
    return CopyLimit.umaskOf(mode, directory);
  }

  /** Returns the mode that has these permissions. */
  public static int modeOf(Set<PosixFilePermission> permissions) {
    String letters = PosixFilePermissions.toString(permissions);
    return Integer.parseInt(letters.replaceAll("[rwx]", "1").replace('-', '0'), 2);
  }

  /** Returns the permissions that remain under a umask. */
  public static Set<PosixFilePermission> apply(int umask, Set<PosixFilePermission> permissions) {
    return permissions.stream()
        .filter(each -> (modeOf(Set.of(each)) & umask) == 0)
        .collect(Collectors.toSet());
  }
}
