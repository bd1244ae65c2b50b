package io.oncefs.storage.rocksdb.disk;

import io.oncefs.common.DataDirectory;
import io.oncefs.common.ShellWord;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Builds the commands that error messages suggest. None of them deletes anything or moves a mount
 * point.
 */
public final class RecoveryHints {

  private RecoveryHints() {}

  static String format(Object cluster, Path directory) {
    return "`" + formatCommand(cluster, directory) + "`";
  }

  /** Returns the advice for a store that fails to open with this exception. */
  public static String after(Exception failed, Object cluster, Path directory) {
    return DiskFullErrors.isCauseOf(failed)
        ? "Make room on that disk, or within the quota of this user, and start again"
        : "If the disk is sound: " + quarantine(cluster, directory);
  }

  /** Returns the advice for a store that can no longer be trusted. */
  public static String quarantine(Object cluster, Path directory) {
    return "Set it aside and format an empty one; its chunks are re-replicated from other servers:"
        + " `"
        + moveCommand(directory, ".damaged")
        + " && "
        + formatCommand(cluster, directory)
        + "`";
  }

  /** Returns the command that moves an old store out of the way of a new one. */
  public static String setAside(Path directory) {
    return "`" + moveCommand(directory, ".old") + "`";
  }

  private static String formatCommand(Object cluster, Path directory) {
    return "oncefs format chunkserver --cluster " + cluster + " --dir " + quoted(directory);
  }

  private static String moveCommand(Path directory, String suffix) {
    if (DataDirectory.isPinned(directory)) {
      String inside = quoted(DataDirectory.nextQuarantine(directory));
      return ("mkdir -p " + inside)
          + (" && find -H " + quoted(directory) + " -mindepth 1 -maxdepth 1")
          + (" ! -name " + DataDirectory.LOST_AND_FOUND + " ! -name " + DataDirectory.QUARANTINE)
          + (" -exec mv {} " + inside + " ';'");
    }
    Path aside = Path.of(directory + suffix);
    for (int number = 2; Files.exists(aside, LinkOption.NOFOLLOW_LINKS); number++) {
      aside = Path.of(directory + suffix + "-" + number);
    }
    return "mv " + quoted(directory) + " " + quoted(aside);
  }

  /** Returns the path as one shell word that is valid in any working directory. */
  private static String quoted(Path path) {
    return ShellWord.of(path.toAbsolutePath().toString());
  }
}
