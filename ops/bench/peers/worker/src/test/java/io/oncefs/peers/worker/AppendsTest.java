package io.oncefs.peers.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AppendsTest {
  private static Workload appendTo(CompletableFuture<?> answer, long stored) {
    return Appends.workload(
        Work.APPEND_16,
        new Appends.Log() {
          @Override
          public CompletableFuture<?> append(byte[] record) {
            return answer;
          }

          @Override
          public long delete() {
            return stored;
          }
        });
  }

  @Test
  void aLostOrDoubledRecordFailsTheComparison() throws Exception {
    for (long stored : new long[] {0, 2}) {
      Workload workload = appendTo(CompletableFuture.completedFuture(true), stored);
      assertEquals(1, workload.slice().run(Duration.ZERO).amount());

      Exception failure = assertThrows(IllegalStateException.class, () -> workload.finish().run());

      assertEquals("the number of records is " + stored + " instead of 1", failure.getMessage());
    }
  }

  @Test
  void aFailedAppendIsNotCounted() {
    Workload workload = appendTo(CompletableFuture.failedFuture(new IOException("down")), 0);

    assertThrows(IOException.class, () -> workload.slice().run(Duration.ofHours(1)));
  }
}
