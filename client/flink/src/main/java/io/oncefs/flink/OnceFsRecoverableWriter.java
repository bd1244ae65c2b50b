package io.oncefs.flink;

import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.util.AbstractID;

/**
 * Writes each file under a hidden name, and publishes it with an atomic rename. Recovery fences the
 * previous stream and truncates the file to the checkpointed length.
 */
final class OnceFsRecoverableWriter implements RecoverableWriter {
  private final OnceFs client;

  OnceFsRecoverableWriter(OnceFs client) {
    this.client = client;
  }

  @Override
  public RecoverableFsDataOutputStream open(Path file) throws IOException {
    String target = OnceFsFileSystem.pathOf(file);
    int name = target.lastIndexOf('/') + 1;
    String inProgress =
        target.substring(0, name)
            + "."
            + target.substring(name)
            + ".inprogress."
            + new AbstractID();
    try {
      return new InProgressOutput(
          client, target, inProgress, FileOutput.create(client, inProgress));
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, target);
    }
  }

  @Override
  public RecoverableFsDataOutputStream recover(ResumeRecoverable state) throws IOException {
    Recoverable recoverable = (Recoverable) state;
    String path = recoverable.inProgress();
    try {
      return new InProgressOutput(client, recoverable.target(), path, recoverable.restore(client));
    } catch (NotFound missing) {
      throw new FileNotFoundException(
          "cannot resume "
              + path
              + ": it was deleted, or a later checkpoint has committed it as "
              + recoverable.target());
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  @Override
  public RecoverableFsDataOutputStream.Committer recoverForCommit(CommitRecoverable state) {
    return new RenameCommitter(client, (Recoverable) state);
  }

  @Override
  public boolean supportsResume() {
    return true;
  }

  @Override
  public boolean requiresCleanupOfRecoverableState() {
    return false;
  }

  @Override
  public boolean cleanupRecoverableState(ResumeRecoverable state) {
    return false;
  }

  @Override
  public SimpleVersionedSerializer<CommitRecoverable> getCommitRecoverableSerializer() {
    return new RecoverableSerializer<>(CommitRecoverable.class);
  }

  @Override
  public SimpleVersionedSerializer<ResumeRecoverable> getResumeRecoverableSerializer() {
    return new RecoverableSerializer<>(ResumeRecoverable.class);
  }
}
