package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effects;
import java.util.EnumSet;
import java.util.Set;

/**
 * Tracks which of a primary's timers are running, and which have expired but are not handled yet.
 */
final class PrimaryTimers {
  private final Set<ChunkTimer> running = EnumSet.noneOf(ChunkTimer.class);
  private final Set<ChunkTimer> due = EnumSet.noneOf(ChunkTimer.class);

  /** Starts it, unless it runs. */
  void start(ChunkTimer timer, long delayNanos, Effects effects) {
    if (running.add(timer)) {
      effects.timer(timer, delayNanos);
    }
  }

  /** It ran out. */
  void ranOut(ChunkTimer timer) {
    running.remove(timer);
  }

  /** What is to be done about it waits until {@link #takeDue}. */
  void setDue(ChunkTimer timer) {
    due.add(timer);
  }

  /** Whether it has become due since this was last asked. */
  boolean takeDue(ChunkTimer timer) {
    return due.remove(timer);
  }
}
