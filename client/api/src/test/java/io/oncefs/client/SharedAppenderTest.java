package io.oncefs.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.FakeCluster;
import io.oncefs.client.session.common.SessionEvents;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How appends that name only a path follow it; here time is what the test says. */
@Timeout(20)
class SharedAppenderTest {
  private static final String LOG = "/logs/app.log";
  private static final long REBIND = 100;

  private final FakeCluster cluster = new FakeCluster();
  private final DirectCalls calls = new DirectCalls(cluster::chunkServer, cluster::master);
  private final ClientConfig config =
      ClientConfig.load(ClientConfig.sources(Map.of())).withRequestTimeout(Duration.ofMillis(300));
  private final ClusterSession session = calls.session(config, SessionEvents.NONE);
  private final NamespaceClient namespace = new NamespaceClient(session);
  private final AppenderFactory appenders =
      new AppenderFactory(session, namespace, config.appender(), DirectCalls.HOST.faults());
  private final SharedAppender shared = new SharedAppender(appenders, namespace, LOG);

  @AfterEach
  void close() {
    session.close();
    appenders.close();
  }

  private Appender take(long nowNanos) throws OnceFsException {
    Appender taken = shared.take(nowNanos, REBIND);
    assertNotNull(taken);
    shared.give(taken);
    return taken;
  }

  @Test
  void nobodyWaitsForMastersWithoutALeaderWhileItIsUsed() throws Exception {
    Appender bound = take(0);
    calls.cutOff();
    assertSame(bound, take(150));
    assertSame(bound, take(160));
    assertEquals(1, bound.file().value());
  }

  /** Not after it was heard that none answers, either. */
  @Test
  void itStaysWhileMastersAreAwayForLonger() throws Exception {
    Appender bound = take(0);
    calls.cutOff();
    for (long now = 150; now < 1_000; now += 150) {
      assertSame(bound, take(now));
      assertThrows(Unavailable.class, () -> namespace.status(LOG));
      assertFalse(shared.endIfIdle(now - REBIND));
    }
  }

  @Test
  void whoComesBackAfterLongerLooksFirst() throws Exception {
    take(0);
    calls.cutOff();
    assertThrows(Unavailable.class, () -> take(201));
  }

  /** Whoever begins another path looks for idle ones first. */
  @Test
  void nobodyElseWaitsForOneThatIsBeingOpened() throws Exception {
    calls.cutOff();
    Thread opens = new Thread(() -> assertThrows(OnceFsException.class, () -> take(0)));
    opens.start();
    while (opens.getState() != Thread.State.WAITING
        && opens.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertFalse(shared.endIfIdle(1));
    assertTrue(opens.isAlive(), "it still waits for a master");
    opens.join();
  }

  @Test
  void aRenameByOthersIsNoticed() throws Exception {
    Appender bound = take(0);
    namespace.move(LOG, "/logs/old.log", false);
    assertNotSame(bound, takeAfterLook());
  }

  @Test
  void aFileInPlaceOfTheDirectoryIsNoticed() throws Exception {
    take(0);
    namespace.move(LOG, "/old.log", false);
    namespace.create("/logs", FileSettings.DEFAULT, true);
    assertThrows(NotADirectory.class, this::takeAfterLook);
  }

  /** It may, or may not, be noticed by the first call already. */
  private Appender takeAfterLook() throws OnceFsException {
    take(150);
    // The answer to that look has come by the time the next question has had its own.
    namespace.find("/none").join();
    return take(151);
  }

  @Test
  void nothingIsOpenedAnewWhileThePathStays() throws Exception {
    Appender bound = take(0);
    for (long now = 50; now < 2_000; now += 50) {
      assertSame(bound, take(now));
      namespace.status(LOG);
    }
  }
}
