package io.oncefs.master.ratis.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.runtime.ManualClock;
import io.oncefs.runtime.sim.FailOnFault;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SnapshotVerifierTest {
  private final Queue<Runnable> checks = new ArrayDeque<>();
  private final ManualClock clock = new ManualClock();
  private final SnapshotVerifier verifier =
      new SnapshotVerifier(() -> {}, checks::add, clock, new FailOnFault());

  @Test
  void doesNotBlockOnACheckAndCachesItForAMinute() {
    assertFalse(verifier.isVerified());
    assertFalse(verifier.isVerified());
    checks.remove().run();
    assertTrue(checks.isEmpty());
    assertTrue(verifier.isVerified());
    clock.advance(TimeUnit.MINUTES.toNanos(1));
    assertFalse(verifier.isVerified());
    checks.remove().run();
    assertTrue(verifier.isVerified());
  }
}
