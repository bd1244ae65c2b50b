package io.oncefs.flink;

import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.client.Resolution;
import java.io.IOException;
import org.apache.flink.core.fs.RecoverableWriter;

/**
 * The durable prefix of an in-progress file, as Flink keeps it in checkpoints. The paths name no
 * masters, so a checkpoint survives a change of their addresses.
 *
 * @param target where the file appears when it is committed
 * @param inProgress the hidden file that is written
 * @param length the number of bytes that are durable
 * @param sequence the sequence of the append that ends there, or 0 if there is none
 * @param fileId finds the file if it was moved after its commit; 0 in a checkpoint of version 1
 */
record Recoverable(String target, String inProgress, long length, long sequence, long fileId)
    implements RecoverableWriter.ResumeRecoverable {

  /**
   * Fences the file's stream and truncates the file to this prefix.
   *
   * @return a stream that continues there
   * @throws IOException if a part of the prefix was cut off, even if other bytes have replaced it
   */
  FileOutput restore(OnceFs client) throws IOException {
    Appender appender = client.appender(inProgress).create(false).writer(FileOutput.WRITER).open();
    try {
      if (sequence > 0
          && appender.resolve(sequence) instanceof Resolution.Committed last
          && last.truncated()) {
        throw new IOException(
            inProgress
                + " no longer has the bytes of this checkpoint, because it was truncated, as when"
                + " another job or task restores an older checkpoint");
      }
      return new FileOutput(client, client.truncate(inProgress, length), appender, sequence);
    } catch (IOException failed) {
      appender.abort();
      throw failed;
    }
  }
}
