package io.oncefs.master.ratis;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Blocks the log writer of a node that starts afterwards, until it is released. */
public final class HeldLog implements AutoCloseable {
  private static final String WRITER_BEGINS = "SegmentedRaftLogWorker.runWorker";

  private final CompletableFuture<Boolean> released = new CompletableFuture<>();

  public HeldLog(TestNode node) {
    CodeInjectionForTesting.put(
        WRITER_BEGINS,
        (self, other, arguments) ->
            String.valueOf(self).equals(node.member.id().value()) && released.join());
  }

  public void release() {
    released.complete(true);
  }

  @Override
  public void close() {
    release();
    CodeInjectionForTesting.remove(WRITER_BEGINS);
  }
}
