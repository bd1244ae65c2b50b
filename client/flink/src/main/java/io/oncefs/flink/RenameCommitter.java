package io.oncefs.flink;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes an in-progress file: fences its stream, truncates it to the checkpointed length,
 * finishes it and renames it. The commit can be repeated after a crash at any step.
 */
final class RenameCommitter implements RecoverableFsDataOutputStream.Committer {
  private static final Logger LOG = LoggerFactory.getLogger(RenameCommitter.class);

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
      // A consumer may have removed the committed file, so its absence is not an error.
      if (!client.exists(recoverable.target())) {
        LOG.warn(
            "neither {} nor {} exists; assuming that it was committed and then removed",
            recoverable.inProgress(),
            recoverable.target());
      }
    }
  }

  @Override
  public Recoverable getRecoverable() {
    return recoverable;
  }
}
