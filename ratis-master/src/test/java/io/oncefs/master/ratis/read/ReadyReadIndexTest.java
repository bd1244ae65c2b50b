package io.oncefs.master.ratis.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadyReadIndexTest {
  private final FakeLeadership leadership = new FakeLeadership();
  private final CompletableFuture<Long> index = new CompletableFuture<>();
  private int calls;

  private CompletableFuture<Long> ask() {
    return ReadyReadIndex.ask(
        leadership,
        () -> {
          calls++;
          return index;
        });
  }

  @Test
  void aReadyLeaderReturnsTheIndexFromRatis() {
    CompletableFuture<Long> result = ask();
    index.complete(10L);
    assertEquals(10L, result.join());
  }

  @Test
  void failsIfTheLeaderWasNotReadyAtTheStart() {
    leadership.ready = false;
    CompletableFuture<Long> result = ask();
    leadership.ready = true;
    index.complete(10L);
    assertTrue(result.isCompletedExceptionally());
    assertEquals(0, calls, "Ratis would return an index that is too old");
  }

  @Test
  void failsIfTheTermChanges() {
    CompletableFuture<Long> result = ask();
    leadership.term = 3;
    index.complete(10L);
    assertTrue(result.isCompletedExceptionally());
  }
}
