package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.runtime.Entropy;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Names, protects and removes the temporary files that are later moved or joined to a target. */
final class TemporaryFiles {
  private static final int PRIVATE_FILE = 0b110_000_000;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final SecurityClient security;
  private final Entropy entropy;

  TemporaryFiles(
      ClusterSession session, NamespaceClient namespace, SecurityClient security, Entropy entropy) {
    this.session = session;
    this.namespace = namespace;
    this.security = security;
    this.entropy = entropy;
  }

  /** Fails before any work is done if the final rename to this path would fail. */
  void checkTarget(String path, boolean overwrite) throws OnceFsException {
    FileStatus existing;
    try {
      existing = namespace.status(path);
    } catch (NotFound missing) {
      return;
    }
    refuseSnapshot(existing);
    if (!overwrite) {
      throw new AlreadyExists(path + " already exists");
    }
    if (existing.directory()) {
      throw new IsADirectory(path + " is a directory; a file can only replace a file");
    }
  }

  static void refuseSnapshot(FileStatus target) throws ReadOnly {
    if (target.access() == Access.SNAPSHOT) {
      throw new ReadOnly(target.path() + " is in a snapshot, which is read-only");
    }
  }

  String pathBeside(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1)
        + String.format(Locale.ROOT, ".put-%016x", entropy.nextLong());
  }

  /** Makes a new, empty file private, unless its permissions are already within the limit. */
  void protect(String temporary, @Nullable FilePermissions limit) throws OnceFsException {
    FilePermissions fresh = limit == null ? null : security.find(temporary);
    if (limit != null && fresh != null && !fresh.limitedBy(limit).equals(fresh)) {
      makePrivate(temporary);
    }
  }

  void makePrivate(String temporary) throws OnceFsException {
    security.setMode(temporary, PRIVATE_FILE);
  }

  void discard(String temporary, Exception failed) {
    try {
      remove(temporary);
    } catch (OnceFsException cleanupFailure) {
      failed.addSuppressed(cleanupFailure);
    }
  }

  void remove(String temporary) throws OnceFsException {
    namespace.delete(temporary, true);
    new TrashClient(session).empty(temporary);
  }
}
