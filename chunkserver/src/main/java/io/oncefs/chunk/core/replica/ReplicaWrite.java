package io.oncefs.chunk.core.replica;

import io.oncefs.chunk.core.effect.Effects;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One replica's part of a write unit. Its requests are replayed if the unit cannot be stored. */
final class ReplicaWrite {
  private final List<Consumer<Effects>> asked = new ArrayList<>();
  private boolean prepares;
  private boolean drops;

  void add(Consumer<Effects> again) {
    asked.add(again);
  }

  void addPrepare(Consumer<Effects> again) {
    prepares = true;
    add(again);
  }

  void addDrop(Consumer<Effects> again) {
    drops = true;
    add(again);
  }

  boolean isEmpty() {
    return asked.isEmpty();
  }

  /** Whether a primary has more of the chunk stored in it. */
  boolean prepares() {
    return prepares;
  }

  /** Whether all that was here before goes with it. */
  boolean drops() {
    return drops;
  }

  void askAgain(Effects effects) {
    asked.forEach(each -> each.accept(effects));
  }
}
