package io.oncefs.ops.cli.tier;

import io.oncefs.client.InvalidArgument;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.ClusterPath;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/**
 * Warns if a command ends the encryption of a path. The command creates it before the change, and
 * calls {@link #check} afterwards.
 */
public final class KeyWarning {
  private static final String NO_KEY = "";

  private final OnceFs fs;

  /** The name of the key before the change; empty if there was none, or it was unknown. */
  private final String key;

  /** Notes the key that a path has before the command changes anything. */
  public KeyWarning(OnceFs fs, String path) throws OnceFsException {
    this(fs, List.of(path));
  }

  /** Notes the first key that one of these paths has. */
  public KeyWarning(OnceFs fs, List<String> paths) throws OnceFsException {
    String found = "";
    for (int i = 0; i < paths.size() && found.isEmpty(); i++) {
      found = keyOf(fs, paths.get(i)).orElse("");
    }
    this.fs = fs;
    this.key = found;
  }

  /** Warns if the entry, which is now at this path, had a key and has none. */
  public void check(String path, PrintWriter errors) throws OnceFsException {
    if (!key.isEmpty() && keyOf(fs, path).equals(Optional.of(NO_KEY))) {
      errors.println(
          "warning: "
              + Printable.of(path)
              + " is no longer encrypted with the key "
              + key
              + "; its chunks will be stored in clear text");
      errors.flush();
    }
  }

  /** Returns the name of the path's key or {@link #NO_KEY}. Returns nothing if that is unknown. */
  private static Optional<String> keyOf(OnceFs fs, String path) throws OnceFsException {
    try {
      return Optional.of(fs.storagePolicy(path).map(each -> each.policy().key()).orElse(NO_KEY));
    } catch (PermissionDenied unreadable) {
      // A user may move a file without being permitted to read it. It then counts as having its
      // directory's key.
      return path.equals("/") ? Optional.empty() : keyOf(fs, ClusterPath.parent(path));
    } catch (NotFound | NotADirectory | InvalidArgument unknown) {
      return Optional.empty();
    }
  }
}
