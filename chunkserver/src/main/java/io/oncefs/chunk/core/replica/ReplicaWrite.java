package io.oncefs.chunk.core.replica;

import io.oncefs.chunk.core.effect.Effects;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One replica's part of a write unit. Its requests are replayed if the unit cannot be stored. */
final class ReplicaWrite {
  private final List<Consumer<Effects>> replays = new ArrayList<>();
  private boolean prepares;
  private boolean drops;

  void add(Consumer<Effects> replay) {
    replays.add(replay);
  }

  void addPrepare(Consumer<Effects> replay) {
    prepares = true;
    add(replay);
  }

  void addDrop(Consumer<Effects> replay) {
    drops = true;
    add(replay);
  }

  boolean isEmpty() {
    return replays.isEmpty();
  }

  /** Whether the write includes a prepare. */
  boolean prepares() {
    return prepares;
  }

  /** Whether the write deletes the replica. */
  boolean drops() {
    return drops;
  }

  void replayAll(Effects effects) {
    replays.forEach(each -> each.accept(effects));
  }
}
