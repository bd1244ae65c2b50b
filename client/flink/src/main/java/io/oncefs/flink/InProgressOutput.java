package io.oncefs.flink;

import io.oncefs.client.OnceFs;
import java.io.IOException;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;

/** The stream of a file that is not committed yet. */
final class InProgressOutput extends RecoverableFsDataOutputStream {
  private final OnceFs client;
  private final String target;
  private final String inProgress;
  private final FileOutput out;

  InProgressOutput(OnceFs client, String target, String inProgress, FileOutput out) {
    this.client = client;
    this.target = target;
    this.inProgress = inProgress;
    this.out = out;
  }

  @Override
  public long getPos() {
    return out.getPos();
  }

  @Override
  public void write(int value) throws IOException {
    out.write(value);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  @Override
  public void sync() throws IOException {
    out.sync();
  }

  @Override
  public Recoverable persist() throws IOException {
    out.sync();
    return new Recoverable(target, inProgress, out.getPos(), out.lastSequence(), out.fileId());
  }

  /** Leaves the file unfinished, because a restore from an earlier checkpoint resumes it. */
  @Override
  public Committer closeForCommit() throws IOException {
    Recoverable recoverable = persist();
    out.close();
    return new RenameCommitter(client, recoverable);
  }

  @Override
  public void close() {
    out.abort();
  }
}
