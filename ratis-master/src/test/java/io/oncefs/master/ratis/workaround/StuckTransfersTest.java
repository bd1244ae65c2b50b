package io.oncefs.master.ratis.workaround;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.junit.jupiter.api.Test;

class StuckTransfersTest {
  private final IOException failure = new IOException("the successor has died");
  private int stepDowns;

  private void failTransfer(CompletableFuture<?> emptyChange) {
    CompletableFuture<Object> outcome =
        new StuckTransfers(() -> emptyChange, () -> completedFuture(++stepDowns))
            .guard(failedFuture(failure));
    assertSame(failure, assertThrows(CompletionException.class, outcome::join).getCause());
  }

  @Test
  void aLeaderThatStillRefusesWritesStepsDown() {
    failTransfer(failedFuture(new LeaderSteppingDownException("stepping down")));
    assertEquals(1, stepDowns);
  }

  @Test
  void aLeaderThatTakesWritesStays() {
    failTransfer(completedFuture(true));
    failTransfer(failedFuture(new IOException("not the leader")));
    assertEquals(0, stepDowns);
  }
}
