package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.leader.replication.ReplicaVerifier.Verdict;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Verifies a replica that stays, before a surplus replica of its chunk is removed. The surplus one
 * could otherwise be the only intact one, because damage goes unnoticed until it is read.
 */
final class SurvivorChecks {
  /** A verdict counts for this long, which is enough for the next step of the repair. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int QUEUED_MAX = 10_000;
  private static final int CONCURRENT_MAX = 16;

  private final ReplicaVerifier verifier;
  private final Clock clock;
  private final Consumer<ChunkId> onIntact;
  private final BiConsumer<ChunkId, StoreId> onBad;
  private final RetryQueue<Survivor> queue =
      new RetryQueue<>(QUEUED_MAX, CONCURRENT_MAX, 0, this::verify);
  private final Map<Survivor, Long> verifiedNanos = new HashMap<>();

  private record Survivor(ChunkId chunk, StoreId store) {}

  SurvivorChecks(
      ReplicaVerifier verifier,
      Clock clock,
      Consumer<ChunkId> onIntact,
      BiConsumer<ChunkId, StoreId> onBad) {
    this.verifier = verifier;
    this.clock = clock;
    this.onIntact = onIntact;
    this.onBad = onBad;
  }

  /** Whether a store's replica was just found intact. If not, its check is queued. */
  boolean isVerified(ChunkRow row, StoreId store) {
    Survivor survivor = new Survivor(row.id(), store);
    Long verified = verifiedNanos.get(survivor);
    if (verified != null && clock.nanos() - verified < VALID_NANOS) {
      return true;
    }
    queue.add(survivor);
    return false;
  }

  /** A check without a verdict is not retried, because the next round asks again. */
  private void verify(Survivor survivor) {
    verifier.verify(
        survivor.chunk(),
        survivor.store(),
        verdict -> {
          if (verdict == Verdict.INTACT) {
            verifiedNanos.put(survivor, clock.nanos());
            onIntact.accept(survivor.chunk());
          } else if (verdict == Verdict.BAD) {
            onBad.accept(survivor.chunk(), survivor.store());
          }
          queue.settled(survivor);
        });
  }

  /** Forgets the verdicts that no longer count. */
  void tick() {
    long now = clock.nanos();
    verifiedNanos.values().removeIf(each -> now - each >= VALID_NANOS);
  }

  void end() {
    verifier.end();
    queue.clear();
    verifiedNanos.clear();
  }
}
