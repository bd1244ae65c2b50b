package io.oncefs.ops.gateway.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BufferBudgetTest {
  private static final int MIB = 1 << 20;

  private final BufferBudget budget = new BufferBudget(4 * MIB, Duration.ZERO);

  private void assertRefused(boolean upload) {
    assertEquals(
        Code.SlowDown, assertThrows(S3Error.class, () -> budget.reserve(MIB, upload)).code());
  }

  @Test
  void uploadsLeaveRoomForReadsAndSmallRequestsNeverWait() throws Exception {
    Runnable upload = budget.reserve(100 * MIB, true);
    assertRefused(true);
    Runnable read = budget.reserve(MIB, false);
    assertRefused(false);
    budget.reserve(1, false).run();
    budget.reserve(1, true).run();

    upload.run();
    read.run();
    Runnable everything = budget.reserve(4 * MIB, false);
    assertRefused(true);
    everything.run();
    budget.reserve(3 * MIB, true).run();
  }

  @Test
  void spareBytesAreFewAndTakeNothingFromUploads() throws Exception {
    Runnable spare = budget.reserveSpare(MIB / 2);
    assertNull(budget.reserveSpare(MIB / 4));
    Runnable upload = budget.reserve(3 * MIB, true);
    budget.reserve(MIB / 2, false).run();
    spare.run();
    assertNull(budget.reserveSpare(MIB / 4));
    upload.run();
    budget.reserveSpare(MIB / 2).run();
  }
}
