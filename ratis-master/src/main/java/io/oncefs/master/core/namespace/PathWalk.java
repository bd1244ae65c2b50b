package io.oncefs.master.core.namespace;

import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.MasterReply.Failed.Code;
import org.jspecify.annotations.Nullable;

/**
 * Describes how much of a path exists.
 *
 * @param depth the number of leading components that exist
 * @param deepest the row of the last existing component, or the root if there is none
 */
public record PathWalk(FilePath path, int depth, FileRow deepest) {
  /** Returns the row at the path, or null if it does not exist. */
  public @Nullable FileRow found() {
    return depth == path.names().size() ? deepest : null;
  }

  /** Whether all components before the last one exist. */
  public boolean reachesParent() {
    return depth >= path.names().size() - 1;
  }

  /** Whether a component that must be a directory is a file. */
  public boolean isBlocked() {
    return found() == null && !deepest.directory();
  }

  /** Returns the refusal that explains why the path does not exist. */
  public Refused refusal() {
    if (isBlocked()) {
      return new Refused(Code.NOT_A_DIRECTORY, path.prefix(depth) + " is a file, not a directory");
    }
    return depth == path.names().size() - 1
        ? new Refused(Code.NOT_FOUND, "no such file or directory: " + path)
        : new Refused(
            Code.NOT_FOUND,
            "no such directory: " + path.prefix(depth + 1) + ", so there is no " + path);
  }
}
