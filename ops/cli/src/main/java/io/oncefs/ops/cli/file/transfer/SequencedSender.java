package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Sends records with consecutive sequence numbers. An earlier run may already have committed some
 * of them.
 */
public final class SequencedSender implements AppendFeed.Sending {
  private final Appender appender;
  private final long first;
  private final long recorded;
  private long next;

  /**
   * @param appender just opened
   * @param first the first record's sequence
   */
  public SequencedSender(Appender appender, long first) {
    this.appender = appender;
    this.first = first;
    this.recorded = appender.lastSequence();
    this.next = first;
  }

  /**
   * Nothing new goes out before all repetitions were found to be some: a refused one means that
   * these are other records than those of the earlier run, or others stand before them.
   */
  @Override
  public CompletableFuture<AppendResult> send(byte[] each) throws IOException {
    if (next == recorded + 1 && next > first) {
      appender.flush();
    }
    return appender.appendAsync(next++, each);
  }
}
