package io.oncefs.ops.sim.flood;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk.Run;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Two users append to one file and change its directory. One sends each request more often than a
 * queue has places. The other must never be refused for overload, and no record may be lost or
 * doubled.
 *
 * <p>Some attempts are surges: both users send without a pause while the servers are slow, for long
 * enough that the servers delay the flooder.
 */
public final class FloodWorkload extends ActorWorkload {
  static final String DIRECTORY = "/flood";

  private static final String PATH = DIRECTORY + "/log";
  private static final int ATTEMPTS_MAX = 12;
  private static final int COPIES = SimCluster.SMALL_QUEUE_REQUESTS + 32;

  /** Enough to count as a heavy user, and too few to be refused. */
  private static final int SURGE_COPIES = 24;

  private static final long SURGE_NANOS = 1_500_000_000L;
  private static final int SURGE_SLOWNESS = 100;
  private static final int FLOODER = -1;
  private static final int QUIET = -2;
  private static final int OPEN_TO_ALL = Integer.parseInt("777", 8);

  final Set<String> acknowledged = new TreeSet<>();

  private int records;
  private long surgeEndNanos;
  private @Nullable FileId file;
  private @Nullable Sender quiet;

  public FloodWorkload(SimCluster cluster, Run run, int attempts) {
    super(cluster, run, Math.min(attempts, ATTEMPTS_MAX));
  }

  FileId file() {
    return Objects.requireNonNull(file);
  }

  void beginSurge(boolean appends) {
    surgeEndNanos = cluster.scheduler.nowNanos() + SURGE_NANOS;
    (appends ? cluster.servers : cluster.masters)
        .forEach(each -> each.slow(SURGE_SLOWNESS, SURGE_NANOS));
  }

  boolean isSurging() {
    return cluster.scheduler.nowNanos() < surgeEndNanos;
  }

  String nextRecord() {
    return "record " + ++records;
  }

  @Override
  public void setUp(SimClient client) {
    FileOptions options = new FileOptions(3, 2, Limits.CHUNK_BYTES_MIN);
    file = change(client, id -> new MasterRequest.CreateFile(id, PATH, options, true, true)).file();
    for (String each : List.of(DIRECTORY, PATH)) {
      change(client, id -> new FileChange.SetPermission(id, each, "", "", OPEN_TO_ALL));
    }
    addUser("quiet", QUIET);
    addUser("flooder", FLOODER);
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    if (index == QUIET) {
      client.intercept(this::watchChunkCalls, this::watchMasterCalls);
      quiet = new Sender(this, client, null);
      return List.of(quiet);
    } else if (index == FLOODER) {
      client.intercept(this::repeatAppends, this::repeatChanges);
      return List.of(new Sender(this, client, quiet));
    }
    return List.of();
  }

  private ChunkCalls repeatAppends(ChunkCalls calls) {
    return (to, request, timeoutNanos, listener) ->
        repeat(
            request instanceof ChunkRequest.Append,
            listener,
            CoverageProbe.FLOOD_APPEND_REFUSED,
            each -> calls.call(to, request, timeoutNanos, each));
  }

  private MasterCalls repeatChanges(MasterCalls calls) {
    return (address, request, timeoutNanos, listener) ->
        repeat(
            request instanceof MasterRequest.Change,
            listener,
            CoverageProbe.FLOOD_CHANGE_REFUSED,
            each -> calls.call(address, request, timeoutNanos, each));
  }

  /** In a surge, the client awaits the last copy, which is the one that a server delays. */
  private <R> void repeat(
      boolean floods,
      CallListener<R> listener,
      CoverageProbe refused,
      Consumer<CallListener<R>> send) {
    if (!floods) {
      send.accept(listener);
      return;
    }
    int copies = isSurging() ? SURGE_COPIES : COPIES;
    int awaited = isSurging() ? copies : 0;
    for (int i = 0; i <= copies; i++) {
      send.accept(i == awaited ? listener : counting(refused));
    }
  }

  private <R> CallListener<R> counting(CoverageProbe probe) {
    return CallListener.of(
        reply -> {
          if (isOverload(reply)) {
            cluster.coverage().counts().hit(probe);
          }
        },
        (failure, detail) -> {});
  }

  private ChunkCalls watchChunkCalls(ChunkCalls calls) {
    return (to, request, timeoutNanos, listener) ->
        calls.call(to, request, timeoutNanos, neverRefused(request, listener));
  }

  private MasterCalls watchMasterCalls(MasterCalls calls) {
    return (address, request, timeoutNanos, listener) ->
        calls.call(address, request, timeoutNanos, neverRefused(request, listener));
  }

  private <R> CallListener<R> neverRefused(Object request, CallListener<R> listener) {
    return CallListener.of(
        reply -> {
          if (isOverload(reply)) {
            run.anomaly("the quiet user's " + request + " got " + reply);
          }
          checks().completeUnless(hasWaitedTooLong(reply), Excuse.WAITED_FOR_WRITER_TABLE);
          listener.onReply(reply);
        },
        listener::onFailure);
  }

  /** An admitted append that waits too long, as in an outage of the masters, has the same code. */
  private static boolean hasWaitedTooLong(Object reply) {
    return reply instanceof ChunkReply.Refused refused
        && refused.code() == ChunkReply.Refused.Code.OVERLOADED
        && refused.detail() == ChunkReply.Refused.WAITED_TOO_LONG;
  }

  private static boolean isOverload(Object reply) {
    return (reply instanceof ChunkReply.Refused refused
            && refused.code() == ChunkReply.Refused.Code.OVERLOADED
            && !hasWaitedTooLong(reply))
        || (reply instanceof MasterReply.Failed failed
            && failed.code() == MasterReply.Failed.Code.UNAVAILABLE
            && failed.detail() == MasterReply.Failed.SHARE_FULL);
  }

  @Override
  public void settle(SimClient client) {
    seal(client, PATH);
  }

  @Override
  public void check(SimClient client) {
    List<String> stored = new String(read(client, file()), UTF_8).lines().toList();
    if (!stored.containsAll(acknowledged) || Set.copyOf(stored).size() < stored.size()) {
      run.anomaly(PATH + " has " + stored + " after the acknowledgement of " + acknowledged);
    }
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, DIRECTORY);
  }
}
