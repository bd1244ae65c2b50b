package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Sends records with consecutive sequence numbers. An earlier run may already have committed some
 * of them.
 */
public final class SequencedSender implements AppendFeed.Sender {
  private final Appender appender;
  private final long first;
  private final long lastCommitted;
  private long next;

  /**
   * @param appender an appender that was just opened
   * @param first the first record's sequence number
   */
  public SequencedSender(Appender appender, long first) {
    this.appender = appender;
    this.first = first;
    this.lastCommitted = appender.lastSequence();
    this.next = first;
  }

  /**
   * Waits until all repeated records are confirmed as duplicates before it sends the first new one.
   * A rejection means that the input differs from that of the earlier run.
   */
  @Override
  public CompletableFuture<AppendResult> send(byte[] each) throws IOException {
    if (next == lastCommitted + 1 && next > first) {
      appender.flush();
    }
    return appender.appendAsync(next++, each);
  }
}
