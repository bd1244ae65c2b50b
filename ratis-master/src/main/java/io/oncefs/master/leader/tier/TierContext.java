package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.CopySpace;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.CatchUp;
import io.oncefs.master.context.DeletionHold;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.TierTask;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * What the tier work of one period of leadership shares: the tables, the log, calls to
 * chunkservers, and the health of each tier. Once it has ended, it runs no callback. Used on the
 * master's loop.
 */
final class TierContext {
  private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Tiering.Environment environment;
  private final Map<String, TierHealth> health = new HashMap<>();
  private boolean ended;
  private long adoptions;

  TierContext(Tiering.Environment environment) {
    this.environment = environment;
  }

  void end() {
    ended = true;
  }

  /** Returns a {@link CatchUp} that stops when this period ends. */
  CatchUp catchUp(BooleanSupplier isBehind, BooleanSupplier mayStep, Runnable step) {
    return new CatchUp(
        environment.loop(),
        environment.host().clock(),
        () -> !ended && isBehind.getAsBoolean(),
        mayStep,
        step);
  }

  long nanos() {
    return environment.host().clock().nanos();
  }

  long clusterTimeMillis() {
    return environment.proposer().clusterTimeMillis();
  }

  <T> T read(Function<RowSource, T> query) {
    return environment.views().read(query);
  }

  TierHealth health(String tier) {
    return health.computeIfAbsent(
        tier, name -> new TierHealth(name, environment.metrics()::tierError));
  }

  /** Returns the live chunkservers in random order. */
  List<ServerRow> liveServers() {
    long now = nanos();
    List<ServerRow> live = new ArrayList<>();
    for (ServerRow each : read(environment.views()::serverList).servers()) {
      if (environment.liveness().isLive(each.store(), now)) {
        live.add(environment.host().entropy().nextInt(live.size() + 1), each);
      }
    }
    return live;
  }

  /** Returns the registered chunkservers that are not leaving, whether or not they are live. */
  List<ServerRow> stayingServers() {
    ServerList all = read(environment.views()::serverList);
    return all.servers().stream()
        .filter(each -> {
          AdminState state = all.adminState(each.store()).at(clusterTimeMillis());
          return state.acceptsNewReplicas() || state == AdminState.MAINTENANCE;
        })
        .toList();
  }

  /** Says why a tier would endanger the chunks in it, or returns an empty string. */
  String dangerOf(Tier tier) {
    ErasureCode code = tier.code();
    if (code == null) {
      return health(tier.name()).expiry();
    }
    return StripeEncoding.lacksRacks(this, code)
        ? "the loss of one rack would destroy its chunks, so they stay replicated; it needs"
            + " chunkservers in more racks, with at most "
            + code.parity()
            + " fragments in each"
        : "";
  }

  /** Whether a chunkserver may get a new replica of this size. */
  boolean acceptsReplica(ServerRow server, long bytes) {
    HeartbeatReport heartbeat = environment.liveness().lastHeartbeat(server.store());
    return heartbeat != null
        && CopySpace.allowsCopy(heartbeat.capacityBytes(), heartbeat.freeBytes(), bytes)
        && read(environment.views()::serverList)
            .adminState(server.store())
            .at(clusterTimeMillis())
            .acceptsNewReplicas();
  }

  /** See {@link TierIndex#isRestoreUnconfirmed}. */
  boolean mayChangeBuckets() {
    return !read(rows -> new TierIndex(rows).isRestoreUnconfirmed());
  }

  /** Whether a stripe has a damaged fragment, and too few intact ones to rebuild it. */
  boolean isUnrepairable(ImageLocation image) {
    return IntStream.range(0, image.fragments().size())
        .anyMatch(each -> environment.isUnrepairable().test(image.fragment(each).id()));
  }

  /** Reports a replica for the usual check and repair. */
  void suspectReplica(StoreId store, ChunkId chunk) {
    environment.suspectReplica().accept(store, chunk);
  }

  /** Proposes a command, and says whether it is known to have changed something. */
  void propose(Command command, Consumer<Boolean> then) {
    environment
        .proposer()
        .propose(
            command,
            answer -> {
              if (!ended) {
                then.accept(
                    answer instanceof ProposalResult.Applied applied
                        && applied.result() instanceof Result.Cleared cleared
                        && cleared.rows() > 0);
              }
            });
  }

  void propose(List<ImageStep> steps, Consumer<Boolean> then) {
    boolean adopts = steps.stream().anyMatch(each -> each.kind() == ImageStep.Kind.ADOPT);
    propose(
        new Command.ChangeImages(steps),
        applied -> {
          adoptions += adopts ? 1 : 0;
          then.accept(applied);
        });
  }

  /** Returns a number that grows whenever an image from before a restore may have been adopted. */
  long adoptions() {
    return adoptions;
  }

  /** Runs a task, and records in the tier's health whether the bucket has failed. */
  void run(ServerRow server, TierTask task, Consumer<ChunkReply> then) {
    call(
        server,
        task,
        reply -> {
          health(task.tier().name()).record(task, server, reply, nanos());
          then.accept(reply);
        });
  }

  /**
   * Sends a request until it is no longer in progress. A failed call is answered as {@code
   * UNAVAILABLE}.
   */
  void call(ServerRow server, ChunkRequest request, Consumer<ChunkReply> then) {
    call(server, request, CALL_NANOS, then);
  }

  void call(ServerRow server, ChunkRequest request, long timeoutNanos, Consumer<ChunkReply> then) {
    Consumer<ChunkReply> onReply =
        reply ->
            environment
                .loop()
                .execute(() -> {
                  if (ended) {
                    return;
                  }
                  if (reply instanceof Refused refused && refused.code() == Code.IN_HAND) {
                    call(server, request, timeoutNanos, then);
                  } else {
                    then.accept(reply);
                  }
                });
    environment
        .calls()
        .call(
            new Destination(server.store(), server.address()),
            request,
            timeoutNanos,
            CallListener.of(
                onReply,
                (failure, detail) ->
                    onReply.accept(new Refused(Code.UNAVAILABLE, 0, failure.describe(detail)))));
  }

  static boolean isRefused(ChunkReply reply, Code code) {
    return reply instanceof Refused refused && refused.code() == code;
  }

  LostChunks lostChunks() {
    return environment.lostChunks();
  }

  /** See {@link ChunkIndex#isLost}. */
  boolean isLost(ChunkId chunk) {
    return read(rows -> new ChunkIndex(rows).isLost(chunk));
  }

  DeletionHold deletions() {
    return environment.deletions();
  }
}
