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

  /** Starts the timer, unless it is already running. */
  void start(ChunkTimer timer, long delayNanos, Effects effects) {
    if (running.add(timer)) {
      effects.timer(timer, delayNanos);
    }
  }

  void onExpired(ChunkTimer timer) {
    running.remove(timer);
  }

  /** Defers the handling of an expired timer until {@link #takeDue}. */
  void setDue(ChunkTimer timer) {
    due.add(timer);
  }

  /** Whether the timer has become due since the last call. */
  boolean takeDue(ChunkTimer timer) {
    return due.remove(timer);
  }
}
