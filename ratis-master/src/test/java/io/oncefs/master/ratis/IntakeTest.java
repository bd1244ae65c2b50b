package io.oncefs.master.ratis;

import static io.oncefs.master.ratis.TestQuorum.until;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class IntakeTest {
  private final Intake intake = new Intake();

  @Test
  void aReplyWaitsForAllBeforeItThoughOneBetweenThemFailed() throws IOException {
    CompletableFuture<String> syncing = new CompletableFuture<>();
    var first = intake.take(() -> syncing);
    var refused = intake.take(() -> CompletableFuture.failedFuture(new IOException("not ready")));
    var again = intake.take(() -> completedFuture("has it"));
    assertFalse(again.isDone());

    syncing.complete("synced");
    assertEquals("synced", first.getNow(""));
    assertTrue(refused.isCompletedExceptionally());
    assertEquals("has it", again.getNow(""));
  }

  @Test
  void aVoteWaitsUntilAnAcceptedEntryIsInTheLogButNotForItsSync() throws Exception {
    List<String> done = new CopyOnWriteArrayList<>();
    var vote = new FutureTask<>(() -> intake.betweenEntries(() -> done.add("vote")));
    Thread voter = new Thread(vote);
    var unused =
        intake.take(
            () -> {
              voter.start();
              until(() -> vote.isDone() || voter.getState() == Thread.State.BLOCKED);
              done.add("entry");
              return new CompletableFuture<>();
            });
    assertTrue(vote.get());
    assertEquals(List.of("entry", "vote"), done);
  }
}
