package io.oncefs.master.ratis;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.CodeInjectionForTesting;

/** A node that is started from now on writes nothing to its log until it may go on. */
public final class HeldLog implements AutoCloseable {
  private static final String WRITER_BEGINS = "SegmentedRaftLogWorker.runWorker";

  private final CompletableFuture<Boolean> goesOn = new CompletableFuture<>();

  public HeldLog(TestNode node) {
    CodeInjectionForTesting.put(
        WRITER_BEGINS,
        (self, other, arguments) ->
            String.valueOf(self).equals(node.member.id().value()) && goesOn.join());
  }

  public void goOn() {
    goesOn.complete(true);
  }

  @Override
  public void close() {
    goOn();
    CodeInjectionForTesting.remove(WRITER_BEGINS);
  }
}
