package io.oncefs.flink;

import io.oncefs.client.DeletedInfo;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;

/**
 * Publishes an in-progress file: fences its stream, truncates it to the checkpointed length,
 * finishes it and renames it. The commit can be repeated after a crash at any step.
 */
final class RenameCommitter implements RecoverableFsDataOutputStream.Committer {
  private final OnceFs client;
  private final Recoverable recoverable;

  RenameCommitter(OnceFs client, Recoverable recoverable) {
    this.client = client;
    this.recoverable = recoverable;
  }

  @Override
  public void commit() throws IOException {
    String path = recoverable.inProgress();
    try {
      FileInfo file = client.stat(path);
      if (!file.finished()) {
        recoverable.restore(client).abort();
        file = client.finish(path);
      }
      if (file.length() != recoverable.length()) {
        throw new IOException(
            "cannot commit "
                + path
                + ": it has "
                + file.length()
                + " bytes, but the checkpoint has "
                + recoverable.length());
      }
      client.replace(path, recoverable.target());
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  @Override
  public void commitAfterRecovery() throws IOException {
    try {
      commit();
    } catch (FileNotFoundException missing) {
      if (!(missing.getCause() instanceof NotFound)) {
        throw missing;
      }
      if (!wasCommitted()) {
        throw new FileNotFoundException(
            recoverable.inProgress()
                + " is missing, and there is no sign that it was committed as "
                + recoverable.target()
                + ", so its records may be lost. Undelete it, or restore an earlier checkpoint."
                + " To continue without it, create an empty file at the second path.");
      }
    }
  }

  /** A consumer may have moved or deleted the committed file since. */
  private boolean wasCommitted() throws OnceFsException {
    if (client.exists(recoverable.target())) {
      FileInfo found = client.stat(recoverable.target());
      if (isCommitted(found) || (!found.directory() && found.length() == 0)) {
        return true;
      }
    }
    List<DeletedInfo> deleted = new ArrayList<>();
    client.forEachDeleted(recoverable.target(), deleted::add);
    return deleted.stream()
            .anyMatch(each ->
                each.path().equals(recoverable.target()) && each.length() == recoverable.length())
        || wasMoved();
  }

  private boolean wasMoved() throws OnceFsException {
    try {
      FileInfo moved = recoverable.fileId() == 0 ? null : client.stat(recoverable.fileId());
      // A file that was finished but not renamed can have moved with its directory.
      return moved != null
          && isCommitted(moved)
          && !recoverable.inProgress().endsWith("/" + moved.name());
    } catch (NotFound | PermissionDenied unknown) {
      return false;
    }
  }

  private boolean isCommitted(FileInfo file) {
    return file.finished() && file.length() == recoverable.length();
  }

  @Override
  public Recoverable getRecoverable() {
    return recoverable;
  }
}
