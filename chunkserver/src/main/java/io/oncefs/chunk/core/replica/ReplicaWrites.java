package io.oncefs.chunk.core.replica;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.store.Change;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what is durable of a replica, and which replies wait for a write. One unit is built while
 * the previous one is being written.
 */
final class ReplicaWrites {
  /** As the last unit that is durable left it. */
  private Held durable;

  /** As the unit that the disk has will leave it; the same if it has none. */
  private Held storing;

  private ReplicaWrite inNextUnit = new ReplicaWrite();
  private ReplicaWrite inStoredUnit = new ReplicaWrite();

  /** What there is of a chunk, as of some unit. */
  record Held(ReplicaState state, Position at, @Nullable ChunkDescription description) {}

  ReplicaWrites(Held durable) {
    this.durable = durable;
    this.storing = durable;
  }

  Held durable() {
    return durable;
  }

  /** The share of the unit that is being built. */
  ReplicaWrite next() {
    return inNextUnit;
  }

  /** Whether all that was here goes with a unit that is not durable yet. */
  boolean isDropping() {
    return inNextUnit.drops() || inStoredUnit.drops();
  }

  /** Persists a change, if there is one; what follows waits for all that is not durable yet. */
  void give(@Nullable Change change, Effect then, Consumer<Effects> again, Effects effects) {
    if (change != null) {
      inNextUnit.add(again);
      effects.persist(change, then);
    } else if (!inNextUnit.isEmpty() || !inStoredUnit.isEmpty()) {
      inNextUnit.add(again);
      effects.afterPersist(then);
    } else {
      effects.add(then);
    }
  }

  /** The disk has the unit that was built, which leaves the replica like this. */
  void storing(Held as) {
    storing = as;
    inStoredUnit = inNextUnit;
    inNextUnit = new ReplicaWrite();
  }

  /**
   * The unit that the disk had is durable.
   *
   * @return whether all that was here before went with it
   */
  boolean persisted() {
    boolean dropped = inStoredUnit.drops();
    invariant(
        dropped || durable.state() != ReplicaState.SEALED || durable.at().equals(storing.at()),
        "sealed, and moved from %s to %s",
        durable.at(),
        storing.at());
    durable = storing;
    inStoredUnit = new ReplicaWrite();
    return dropped;
  }

  /**
   * Nothing that is not durable was stored, or will be.
   *
   * @return what was asked for with it, oldest first
   */
  List<ReplicaWrite> takeBack() {
    List<ReplicaWrite> notStored = List.of(inStoredUnit, inNextUnit);
    inStoredUnit = new ReplicaWrite();
    inNextUnit = new ReplicaWrite();
    storing = durable;
    return notStored;
  }
}
