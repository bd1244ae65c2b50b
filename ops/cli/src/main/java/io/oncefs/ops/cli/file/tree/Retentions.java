package io.oncefs.ops.cli.file.tree;

import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.client.SavedProperties;
import java.util.Optional;

/**
 * Looks up the retentions that matter to a copy. One that the user may not read counts as absent.
 */
record Retentions(OnceFs fs) {
  /** Returns the retention that applies to a path, if it drops anything. */
  Optional<RetentionInfo> limitAt(String path) throws OnceFsException {
    return applied(path).filter(each -> !each.retention().equals(Retention.FOREVER));
  }

  /** Returns the retention that is set on a path itself. */
  Optional<Retention> setOn(String path) throws OnceFsException {
    return applied(path).filter(each -> each.path().equals(path)).map(RetentionInfo::retention);
  }

  /** Returns the retention that was set on the original of an entry of a snapshot. */
  Optional<Retention> savedFor(String path) throws OnceFsException {
    return find(() -> fs.savedProperties(path)).flatMap(SavedProperties::retention);
  }

  private Optional<RetentionInfo> applied(String path) throws OnceFsException {
    return find(() -> fs.retention(path));
  }

  private interface Lookup<T> {
    Optional<T> get() throws OnceFsException;
  }

  private static <T> Optional<T> find(Lookup<T> lookup) throws OnceFsException {
    try {
      return lookup.get();
    } catch (PermissionDenied | NotFound unknown) {
      return Optional.empty();
    }
  }
}
