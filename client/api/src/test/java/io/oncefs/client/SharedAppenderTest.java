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

/** Checks how a shared appender follows its path. Each test passes in the time. */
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
      new AppenderFactory(
          session,
          namespace,
          config.appender(),
          DirectCalls.HOST.faults(),
          DirectCalls.HOST.clock());
  private final SharedAppender shared = new SharedAppender(appenders.at(LOG), namespace, LOG);

  @AfterEach
  void close() {
    session.close();
    appenders.close();
  }

  private Appender acquire(long nowNanos) throws OnceFsException {
    Appender acquired = shared.acquire(nowNanos, REBIND);
    assertNotNull(acquired);
    shared.release(acquired);
    return acquired;
  }

  @Test
  void aBusyAppenderDoesNotWaitForTheMasters() throws Exception {
    Appender bound = acquire(0);
    calls.disconnectMasters();
    assertSame(bound, acquire(150));
    assertSame(bound, acquire(160));
    assertEquals(1, bound.file().value());
  }

  /** The appender also stays after a lookup has failed. */
  @Test
  void keepsTheAppenderThroughALongMasterOutage() throws Exception {
    Appender bound = acquire(0);
    calls.disconnectMasters();
    for (long now = 150; now < 1_000; now += 150) {
      assertSame(bound, acquire(now));
      assertThrows(Unavailable.class, () -> namespace.status(LOG));
      assertFalse(shared.endIfIdle(now - REBIND));
    }
  }

  @Test
  void waitsForTheLookupAfterAnIdlePeriod() throws Exception {
    acquire(0);
    calls.disconnectMasters();
    assertThrows(Unavailable.class, () -> acquire(201));
  }

  /** The cache checks for idle appenders whenever it opens another path. */
  @Test
  void theIdleCheckDoesNotWaitForAnOpen() throws Exception {
    calls.disconnectMasters();
    Thread opener = new Thread(() -> assertThrows(OnceFsException.class, () -> acquire(0)));
    opener.start();
    while (opener.getState() != Thread.State.WAITING
        && opener.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertFalse(shared.endIfIdle(1));
    assertTrue(opener.isAlive(), "it still waits for a master");
    opener.join();
  }

  @Test
  void aRenameByOthersIsNoticed() throws Exception {
    Appender bound = acquire(0);
    namespace.move(LOG, "/logs/old.log", false);
    assertNotSame(bound, acquireAfterLookup());
  }

  @Test
  void aFileInPlaceOfTheDirectoryIsNoticed() throws Exception {
    acquire(0);
    namespace.move(LOG, "/old.log", false);
    namespace.create("/logs", FileSettings.DEFAULT, true);
    assertThrows(NotADirectory.class, this::acquireAfterLookup);
  }

  /** Returns the appender after a lookup. The first call may or may not see its result. */
  private Appender acquireAfterLookup() throws OnceFsException {
    acquire(150);
    // The lookup has completed by the time a later request has.
    namespace.find("/none").join();
    return acquire(151);
  }

  @Test
  void keepsTheAppenderWhileThePathIsUnchanged() throws Exception {
    Appender bound = acquire(0);
    for (long now = 50; now < 2_000; now += 50) {
      assertSame(bound, acquire(now));
      namespace.status(LOG);
    }
  }
}
