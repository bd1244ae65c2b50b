package io.oncefs.master.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(20)
class BoundedCloseTest {
  private static final Duration SOON = Duration.ofMillis(20);
  private static final Duration LONG = Duration.ofMinutes(1);

  private final CountDownLatch never = new CountDownLatch(1);
  private volatile @Nullable Throwable fault;
  private final EventLoop loop = new RealHost(this::fault).newLoop("closing");

  @Test
  void closesTheResource() {
    AtomicBoolean closed = new AtomicBoolean();
    BoundedClose.close(loop, () -> closed.set(true), () -> false, LONG);
    assertTrue(closed.get());
  }

  @Test
  void abandonsAHangingCloseOnceThatIsAllowed() {
    AtomicInteger checks = new AtomicInteger();
    BoundedClose.close(loop, this::hang, () -> checks.incrementAndGet() == 3, SOON);
    assertEquals(3, checks.get());
  }

  @Test
  void logsAFailedClose() {
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    Logger logger = (Logger) LoggerFactory.getLogger(BoundedClose.class);
    logger.setLevel(Level.WARN);
    logger.addAppender(logged);
    try {
      BoundedClose.close(
          loop,
          () -> {
            throw new IOException("the disk is gone");
          },
          () -> false,
          LONG);
    } finally {
      logger.detachAppender(logged);
    }

    assertEquals(1, logged.list.size());
    assertEquals(Level.WARN, logged.list.get(0).getLevel());
    assertEquals(
        "the disk is gone", logged.list.get(0).getThrowableProxy().getCause().getMessage());
  }

  @Test
  void anInterruptIsKeptForTheCaller() {
    Thread.currentThread().interrupt();
    BoundedClose.close(loop, this::hang, () -> true, SOON);
    assertTrue(Thread.interrupted());
  }

  @AfterEach
  void end() {
    loop.close();
    assertNull(fault);
  }

  private void fault(String what, Throwable cause) {
    fault = cause;
  }

  private void hang() throws IOException {
    try {
      never.await();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }
}
