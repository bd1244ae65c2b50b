package io.oncefs.master.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FairGateTest {
  private final FairGate turn = new FairGate(Duration.ofMillis(20));

  @Test
  void itIsTakenUntilWhatWasBegunHasEndedHoweverItEnds() throws IOException {
    CompletableFuture<String> syncing = new CompletableFuture<>();
    var reply = turn.runAsync(() -> syncing);
    IOException late = assertThrows(IOException.class, () -> turn.run(() -> "too soon"));
    assertTrue(String.valueOf(late.getMessage()).contains("20 ms"));

    syncing.completeExceptionally(new IOException("not ready"));
    assertTrue(reply.isCompletedExceptionally());
    assertEquals("next", turn.run(() -> "next"));
  }

  @Test
  void workThatThrowsGivesItBackOnce() throws IOException {
    assertThrows(IOException.class, () -> turn.runAsync(FairGateTest::refuse));
    assertThrows(IOException.class, () -> turn.run(FairGateTest::refuse));
    var unused = turn.runAsync(CompletableFuture::new);
    assertThrows(IOException.class, () -> turn.run(() -> "beside it"));
  }

  private static CompletableFuture<String> refuse() throws IOException {
    throw new IOException("refused");
  }
}
