package io.oncefs.client;

import static io.oncefs.client.MemoryClient.LOG;
import static io.oncefs.client.MemoryClient.TIMEOUT;
import static io.oncefs.client.MemoryClient.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.session.common.SessionEvents;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Checks the public API on real threads, over an in-memory cluster. */
@Timeout(60)
class OnceFsTest {
  @RegisterExtension private final MemoryClient client = new MemoryClient();
  private final DirectCalls calls = client.calls;
  private final OnceFs fs = client.fs;

  @Test
  void appendCreatesTheFileAndReadsBack() throws Exception {
    AppendResult first = fs.append(LOG, bytes("hello\n"));
    AppendResult second = fs.append(LOG, bytes("world\n"));
    assertEquals(new AppendResult(0, 6, 1, false, false), first);
    assertEquals(new AppendResult(6, 6, 2, false, false), second);
    assertEquals(12, fs.length(LOG));
    try (InputStream in = fs.open(LOG)) {
      assertEquals("hello\nworld\n", new String(in.readAllBytes(), UTF_8));
    }
  }

  @Test
  void refusesAPathWithAnUnpairedSurrogate() throws Exception {
    fs.append("/a?", bytes("x"));
    String half = "/a\uD83D";
    assertThrows(InvalidArgument.class, () -> fs.append(half, bytes("y")));
    assertThrows(InvalidArgument.class, () -> fs.create(half));
    assertThrows(InvalidArgument.class, () -> fs.rename("/a?", half));
    assertThrows(InvalidArgument.class, () -> fs.delete(half, false));
    assertEquals(1, fs.length("/a?"));
  }

  @Test
  void aThrowingListenerDoesNotFailAppends() throws Exception {
    ClientEvents broken =
        new ClientEvents() {
          @Override
          public void appended(long nanos, int bytes, boolean duplicate) {
            throw new AssertionError("a listener's own defect");
          }
        };
    try (OnceFs observed = calls.connect(TIMEOUT, new SessionEventAdapter(broken))) {
      assertEquals(0, observed.append(LOG, bytes("a")).offset());
      assertEquals(1, observed.append(LOG, bytes("b")).offset());
    }
  }

  @Test
  void anInterruptedAppendBlocksNeitherRenameNorClose() throws Exception {
    fs.append(LOG, bytes("a"));
    calls.hold();
    Thread.currentThread().interrupt();
    assertThrows(Interrupted.class, () -> fs.append(LOG, bytes("b")));
    assertTrue(Thread.interrupted());
    assertTimeoutPreemptively(Duration.ofSeconds(20), () -> fs.rename(LOG, "/logs/old.log"));
    assertTimeoutPreemptively(Duration.ofSeconds(20), fs::close);
  }

  /** The interrupted close does not wait for the servers' confirmations, which never arrive. */
  @Test
  void anInterruptedCloseLeaksNoThread() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    OnceFs closed = calls.connect(TIMEOUT, SessionEvents.NONE);
    closed.append(LOG, bytes("a"));
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeAll(before);
    threads.removeIf(each -> !each.getName().contains("client"));
    assertFalse(threads.isEmpty());
    calls.hold();
    Thread.currentThread().interrupt();
    closed.close();
    assertTrue(Thread.interrupted());
    for (Thread each : threads) {
      each.join(20_000);
      assertFalse(each.isAlive(), each::getName);
    }
  }

  @Test
  void namesANullArgument() throws Exception {
    List<Executable> calls =
        List.of(() -> fs.append(null, bytes("a")), () -> fs.stat(null), () -> fs.appender(null));
    for (Executable each : calls) {
      assertEquals("path", assertThrows(NullPointerException.class, each).getMessage());
    }
  }

  @Test
  void statAndListKnowTheLengthOfAnOpenFile() throws Exception {
    fs.append(LOG, bytes("12345"));
    fs.create("/logs/b");
    fs.create("/logs/c");
    assertEquals(5, fs.stat(LOG).length());
    List<FileInfo> entries = fs.list("/logs");
    assertEquals(List.of("app.log", "b", "c"), entries.stream().map(FileInfo::name).toList());
    assertEquals(5, entries.get(0).length());
    assertTrue(fs.stat("/logs").directory());
  }

  @Test
  void appendFollowsThePathAfterARename() throws Exception {
    fs.append(LOG, bytes("old"));
    fs.rename(LOG, "/logs/old.log");
    assertFalse(fs.exists(LOG));
    assertThrows(AlreadyExists.class, () -> fs.create("/logs/old.log"));
    assertEquals(3, fs.append("/logs/old.log", bytes("more")).offset());
  }

  @Test
  void failuresHaveTheirOwnTypes() {
    client.calls.setChunkBytes(64 << 20);
    assertThrows(NotFound.class, () -> fs.open("/logs/none"));
    assertThrows(IsADirectory.class, () -> fs.open("/logs"));
    LimitExceeded tooLarge =
        assertThrows(LimitExceeded.class, () -> fs.append(LOG, new byte[(8 << 20) + 1]));
    assertEquals(8 << 20, tooLarge.limit());
    assertFalse(tooLarge.isRetriable());
    assertThrows(IllegalArgumentException.class, () -> fs.appender(LOG).writer("\u0007"));
    assertThrows(IllegalArgumentException.class, () -> OnceFs.builder("a,,b"));
  }

  @Test
  void namesUnreachableMasters() {
    calls.disconnectMasters();
    try (OnceFs impatient = calls.connect(Duration.ofMillis(300), SessionEvents.NONE)) {
      Unavailable unavailable = assertThrows(Unavailable.class, () -> impatient.stat(LOG));
      assertTrue(unavailable.getMessage().contains("m1"), unavailable.getMessage());
      assertTrue(unavailable.isRetriable());
      assertThrows(Unavailable.class, () -> impatient.create(LOG));
    }
  }

  /** The masters forget the result of a change after an hour, and would then apply it again. */
  @Test
  void limitsTheRequestTimeoutToTenMinutes() {
    OnceFsBuilder builder = OnceFs.builder("m1").requestTimeout(Duration.ofMinutes(10));
    for (Duration longer : List.of(Duration.ofMinutes(10).plusNanos(1), Duration.ofDays(1 << 20))) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> builder.requestTimeout(longer));
      assertTrue(refused.getMessage().contains("at most 10 minutes"), refused.getMessage());
    }
  }

  @Test
  void aClosedClientThrowsClientClosed() throws Exception {
    Appender log = fs.appender(LOG).open();
    fs.close();
    assertThrows(ClientClosed.class, () -> log.append(bytes("x")));
    assertThrows(ClientClosed.class, () -> fs.length(LOG));
  }
}
