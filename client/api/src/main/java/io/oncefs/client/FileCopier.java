package io.oncefs.client;

import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileStatus.Access;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clones and replaces files without widening any user's access to their content. */
final class FileCopier {
  private static final Logger LOG = LoggerFactory.getLogger(FileCopier.class);

  private static final int PRIVATE_DIRECTORY = 0b111_000_000;

  private final NamespaceClient namespace;
  private final FileCreator creator;
  private final SecurityClient security;
  private final FileEditor editor;
  private final TemporaryFiles temporaries;

  FileCopier(
      NamespaceClient namespace,
      FileCreator creator,
      SecurityClient security,
      FileEditor editor,
      TemporaryFiles temporaries) {
    this.namespace = namespace;
    this.creator = creator;
    this.security = security;
    this.editor = editor;
    this.temporaries = temporaries;
  }

  /**
   * Clones a file. The clone of a snapshot is finished if the masters cannot give it its writers.
   */
  FileInfo cloneFile(String from, String to, int modeMask) throws OnceFsException {
    boolean losesWriters =
        !security.supports(FeatureLevel.V12) && namespace.status(from).access() == Access.SNAPSHOT;
    FileInfo clone = cloneWithinLimit(from, to, modeMask);
    return losesWriters ? editor.concat(to, List.of(), true) : clone;
  }

  /**
   * The masters give a clone the group of its directory. If the mode of its source would then grant
   * too much, the clone is made in a private directory and corrected there.
   */
  private FileInfo cloneWithinLimit(String from, String to, int modeMask) throws OnceFsException {
    SecurityClient.requireMode(modeMask);
    String directory = TextChecks.path(to).substring(0, Math.max(1, to.lastIndexOf('/')));
    FilePermissions source = security.find(from);
    FilePermissions parent = source == null ? null : security.find(directory);
    if (source == null || parent == null) {
      return cloneAsIs(from, to);
    }
    int allowed = security.limitOfCopy(from, to).mode();
    FilePermissions wanted = new FilePermissions("", source.group(), allowed & modeMask);
    if (parent.withMode(source.mode()).limitedBy(wanted).mode() == source.mode()
        && wanted.mode() == source.mode()) {
      return cloneAsIs(from, to);
    }
    temporaries.checkTarget(to, false);
    String staging = temporaries.pathBeside(to);
    String staged = staging + "/clone";
    creator.directory(staging, PRIVATE_DIRECTORY);
    try {
      cloneAsIs(from, staged);
      security.approximate(staged, wanted);
      return editor.change(request -> new MasterRequest.Rename(request, staged, to, false), to);
    } finally {
      try {
        temporaries.remove(staging);
      } catch (OnceFsException cleanupFailure) {
        LOG.warn("cannot remove {}: {}", staging, cleanupFailure.getMessage());
      }
    }
  }

  private FileInfo cloneAsIs(String from, String to) throws OnceFsException {
    String source = TextChecks.path(from);
    return editor.change(request -> new Clone(request, to, source), to);
  }

  /** Replaces a file with another, which first loses the permissions that the old one withheld. */
  void replace(String from, String to, @Nullable FileCondition condition) throws OnceFsException {
    FilePermissions before = restrict(from, security.find(to));
    try {
      editor.change(
          request ->
              condition == null
                  ? new MasterRequest.Rename(request, from, to, true)
                  : new ReplaceIf(request, to, from, condition.condition()),
          from,
          to);
    } catch (OnceFsException failed) {
      // After a timeout, the replacement may still take effect.
      if (before != null
          && !(failed instanceof DeadlineExceeded || failed instanceof Interrupted)) {
        try {
          security.setMode(from, before.mode());
        } catch (OnceFsException stillRestricted) {
          failed.addSuppressed(stillRestricted);
        }
      }
      throw failed;
    }
  }

  /** Returns the earlier permissions if they were changed. */
  private @Nullable FilePermissions restrict(String path, @Nullable FilePermissions limit)
      throws OnceFsException {
    FilePermissions current = limit == null ? null : security.find(path);
    if (limit == null || current == null || current.limitedBy(limit).equals(current)) {
      return null;
    }
    try {
      security.setMode(path, current.limitedBy(limit).mode());
      return current;
    } catch (PermissionDenied notOwner) {
      // Keep the mode that the file's owner chose, because the caller only moves the file.
      return null;
    }
  }
}
