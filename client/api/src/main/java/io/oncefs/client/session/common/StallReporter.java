package io.oncefs.client.session.common;

import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Reports why an operation has been retrying for a long time. Code that retries tells it the
 * problem, on the event loop.
 */
public final class StallReporter {
  /** By then another master leads, and a file goes on without the server that died. */
  private static final long LONG_NANOS = 2_000_000_000L;

  private static final long LOOK_EVERY_NANOS = 500_000_000L;
  private static final long SAY_EVERY_NANOS = 10_000_000_000L;

  private final Clock clock;
  private final EventLoop loop;
  private final SessionEvents events;

  /** What is waited for and has had problems; the oldest first. */
  private final Map<CompletableFuture<?>, Trouble> troubled = new LinkedHashMap<>();

  private boolean looking;
  private long sayNanos = Long.MIN_VALUE;

  /** Since when, and what was heard last. */
  private record Trouble(long sinceNanos, String problem) {}

  public StallReporter(Clock clock, EventLoop loop, SessionEvents events) {
    this.clock = clock;
    this.loop = loop;
    this.events = events;
  }

  /** Something that is waited for has to be tried again. */
  public void met(String problem, CompletableFuture<?> awaited) {
    troubled.merge(
        awaited,
        new Trouble(clock.nanos(), problem),
        (before, now) -> new Trouble(before.sinceNanos, problem));
    if (!looking) {
      looking = true;
      loop.after(LOOK_EVERY_NANOS, this::look);
    }
  }

  private void look() {
    troubled.keySet().removeIf(CompletableFuture::isDone);
    looking = !troubled.isEmpty();
    if (looking) {
      sayIfLong(troubled.values().iterator().next());
      loop.after(LOOK_EVERY_NANOS, this::look);
    }
  }

  private void sayIfLong(Trouble oldest) {
    long now = clock.nanos();
    if (now - oldest.sinceNanos >= LONG_NANOS && now >= sayNanos) {
      sayNanos = now + SAY_EVERY_NANOS;
      events.stalled(oldest.problem);
    }
  }
}
