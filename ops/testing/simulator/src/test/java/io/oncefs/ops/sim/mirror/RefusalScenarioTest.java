package io.oncefs.ops.sim.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.mirror.SiteSwitch;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.write.SharedWriterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Appends whose first attempt has no answer when their site becomes a mirror. */
class RefusalScenarioTest {
  private static final MirrorSettings LOGS = new MirrorSettings("/logs", "/logs", 0, false);
  private static final Slice RECORD = Slice.of(new byte[] {'r'});

  private final SimScheduler scheduler = new SimScheduler(1);
  private final Site east = new Site(scheduler, 1);
  private final Site west = new Site(scheduler, 2);
  private final FileId file = east.create("/logs/a");
  private final CompletableFuture<Void> switched = new CompletableFuture<>();
  private boolean sent;
  private boolean searchesFail;

  /** Returns a client whose first append breaks, and which is then stalled until the switch. */
  private ClusterSession writer(boolean stored) {
    west.follow(east, "/logs", false);
    SimClient client = east.cluster.addClient(() -> {});
    client.intercept(
        calls ->
            (to, request, timeout, listener) -> {
              if (request instanceof ChunkRequest.Append && !sent) {
                sent = true;
                if (stored) {
                  calls.call(
                      to, request, timeout, CallListener.of(lost -> {}, (failure, detail) -> {}));
                }
                afterSwitch(() -> listener.onFailure(CallFailure.BROKEN, "lost"));
              } else if (searchesFail
                  && (request instanceof ChunkRequest.FindRecords
                      || request instanceof ChunkRequest.ListWriters
                      || request instanceof ChunkRequest.FetchWriters)) {
                scheduler.after(
                    Site.SECOND, () -> listener.onFailure(CallFailure.MALFORMED, "garbled"));
              } else {
                calls.call(to, request, timeout, listener);
              }
            },
        UnaryOperator.identity());
    client.start();
    return client.session();
  }

  private void afterSwitch(Runnable task) {
    var _ = switched.thenRun(task);
  }

  private void switchOver(boolean open) {
    east.until(() -> sent);
    west.await(
        new SiteSwitch(LOGS, new SimHost(scheduler, Site.FAIL), east.session(), west.session())
            .switchover(20 * Site.SECOND, line -> {}));
    if (open) {
      east.mirror(west, LOGS);
      west.await(west.writer("/logs/a").append(Slice.of(new byte[] {'w'})));
      east.until(() -> east.cluster.read(rows -> new FileTree(rows).existing(file).openTail()));
    }
    switched.complete(null);
  }

  private CompletableFuture<?> append(ClusterSession session, String kind) {
    WriterSettings settings = SimClient.WRITER_SETTINGS;
    return switch (kind) {
      case "unnamed" -> east.await(session.appender(file, settings)).append(RECORD);
      case "named" -> east.await(session.appender(file, "n", settings)).append(RECORD);
      default -> session.sharedWriter(file, WriterId.named("s")).appendAfter(0, 1, RECORD);
    };
  }

  static Stream<Arguments> writersAndTails() {
    return Stream.of("unnamed", "named", "shared")
        .flatMap(kind -> Stream.of(Arguments.of(kind, false), Arguments.of(kind, true)));
  }

  @ParameterizedTest
  @MethodSource("writersAndTails")
  void aStoredRecordIsNotRefused(String kind, boolean open) {
    CompletableFuture<?> outcome = append(writer(true), kind);
    switchOver(open);
    Object result = east.await(outcome);
    assertEquals(
        1,
        result instanceof Appended record
            ? record.sequence()
            : ((SharedWriterSession.Result) result).lastSequence());
    assertEquals(open ? "rw" : "r", new SiteTree(west.cluster, "/logs").read("/a"));
  }

  @ParameterizedTest
  @MethodSource("writersAndTails")
  void aLostRecordIsRefused(String kind, boolean open) {
    CompletableFuture<?> outcome = append(writer(false), kind);
    switchOver(open);
    assertEquals(
        open ? Failure.Kind.PERMISSION_DENIED : Failure.Kind.READ_ONLY, east.failureOf(outcome));
    assertEquals(open ? "w" : "", new SiteTree(west.cluster, "/logs").read("/a"));
  }

  @ParameterizedTest
  @MethodSource("writersAndTails")
  void aRecordThatCannotBeLookedUpStaysUnknown(String kind, boolean open) {
    searchesFail = true;
    CompletableFuture<?> outcome = append(writer(true), kind);
    switchOver(open);
    assertEquals(Failure.Kind.OUTCOME_UNKNOWN, east.failureOf(outcome));
  }
}
