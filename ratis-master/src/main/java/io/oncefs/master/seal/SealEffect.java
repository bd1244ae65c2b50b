package io.oncefs.master.seal;

import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import java.util.List;

/**
 * Describes an action that a {@link SealCoordinator} requests. The caller executes the effects in
 * order.
 */
public sealed interface SealEffect {
  /**
   * Send a fence to the replica after the delay, and pass the reply or the failure to the
   * coordinator.
   */
  record Fence(StoreId replica, long delayNanos) implements SealEffect {}

  /** Call {@link SealCoordinator#wake} after the delay. */
  record Wake(long delayNanos) implements SealEffect {}

  /** Search for other replicas of the chunk, and call {@link SealCoordinator#searched}. */
  record Search() implements SealEffect {}

  /** Propose a Seal command, and retry until it is known to be logged. This is the final effect. */
  record Propose(Position at, List<StoreId> valid) implements SealEffect {
    public Propose {
      valid = List.copyOf(valid);
    }
  }

  /** Alert the operator that a replica has violated the protocol. */
  record Alarm(String message) implements SealEffect {}
}
