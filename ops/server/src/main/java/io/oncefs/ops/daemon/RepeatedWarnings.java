package io.oncefs.ops.daemon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits each logger of Ratis and gRPC to a few warnings a minute. While a peer is down, they
 * repeat a warning several times a second. Errors and the messages of OnceFS always pass.
 */
public final class RepeatedWarnings extends TurboFilter {
  private static final int PER_MINUTE = 4;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Clock clock;
  private final Map<String, Window> windows = new HashMap<>();

  /** Called by Logback. */
  public RepeatedWarnings() {
    this(new RealHost(new HaltOnFault()).clock());
  }

  RepeatedWarnings(Clock clock) {
    this.clock = clock;
  }

  /** Counts the warnings of one logger within a minute. */
  private static final class Window {
    private long startNanos;
    private int count;
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    boolean library =
        logger.getName().startsWith("org.apache.ratis") || logger.getName().startsWith("io.grpc");
    return library && level.equals(Level.WARN) && format != null && !mayPass(logger.getName())
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }

  private synchronized boolean mayPass(String logger) {
    long now = clock.nanos();
    Window window = windows.computeIfAbsent(logger, name -> new Window());
    if (window.count == 0 || now - window.startNanos >= MINUTE_NANOS) {
      window.startNanos = now;
      window.count = 0;
    }
    window.count++;
    return window.count <= PER_MINUTE;
  }
}
