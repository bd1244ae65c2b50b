package io.oncefs.master.ratis.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.log.LeaderInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderReadsTest {
  private final FakeLeadership leadership = new FakeLeadership();
  private final List<CompletableFuture<Void>> confirmations = new ArrayList<>();
  private final List<CompletableFuture<Void>> indices = new ArrayList<>();
  private final LeaderReads reads =
      new LeaderReads(leadership, () -> next(confirmations), () -> next(indices));

  private static CompletableFuture<Void> next(List<CompletableFuture<Void>> futures) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    futures.add(future);
    return future;
  }

  @Test
  void aConfirmedLeaderReadsItsTablesDirectly() {
    var read = reads.read();
    assertFalse(read.isDone());
    confirmations.get(0).complete(null);
    assertTrue(read.isDone());
    assertEquals(0, indices.size());
  }

  @Test
  void aConfirmationFromALaterTermDoesNotCompleteARead() {
    var read = reads.read();
    // Another node led in term 2, and committed two entries that are not applied here yet.
    leadership.term = 3;
    leadership.committed = 12;
    confirmations.get(0).complete(null);
    assertFalse(read.isDone(), "answered from tables that lack what was acknowledged before");
    assertEquals(1, indices.size());
    leadership.applied = 12;
    indices.get(0).complete(null);
    assertTrue(read.isDone());
  }

  @Test
  void aLeaderThatWasNotReadyNeedsAReadIndex() {
    leadership.ready = false;
    var read = reads.read();
    leadership.ready = true;
    confirmations.get(0).complete(null);
    assertFalse(read.isDone());
    assertEquals(1, indices.size());
  }

  @Test
  void onlyAReadyAndCurrentLeaderReturnsLeaderInfo() {
    assertEquals(new LeaderInfo(1, leadership.others), reads.leaderInfo());
    leadership.committed = 11;
    assertNull(reads.leaderInfo());
    leadership.applied = 11;
    leadership.ready = false;
    assertNull(reads.leaderInfo());
    leadership.ready = true;
    leadership.others = null;
    assertNull(reads.leaderInfo());
    assertEquals(List.of(), confirmations);
  }

  @Test
  void returnsNoLeaderInfoIfTheTermChanges() {
    leadership.onOtherVoters = () -> leadership.term = 3;
    assertNull(reads.leaderInfo());
  }

  @Test
  void waitsForCommittedEntriesToBeApplied() {
    leadership.committed = 11;
    var read = reads.read();
    confirmations.get(0).complete(null);
    assertFalse(read.isDone());
    assertEquals(1, indices.size());
  }

  @Test
  void aFailedConfirmationFailsTheRead() {
    var read = reads.read();
    confirmations.get(0).completeExceptionally(new IllegalStateException("does not lead any more"));
    assertTrue(read.isCompletedExceptionally());
    assertEquals(0, indices.size());
  }
}
