package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Generation;
import io.oncefs.common.Limits;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.leader.Leader;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.AdminStateRow;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.ReplicaCounts;
import io.oncefs.master.service.servers.AdminStateValidator;
import io.oncefs.master.service.servers.DuplicateStoreDetector;
import io.oncefs.master.service.servers.ImageReaders;
import io.oncefs.master.service.servers.ReportedStores;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterReply.HeartbeatAnswer;
import io.oncefs.protocol.MasterReply.SealOrder;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.runtime.Clock;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Handles the registrations and heartbeats of chunkservers. */
final class HeartbeatHandler {
  private static final int ADDRESS_BYTES_MAX = 255;
  private static final int SEAL_ORDERS_MAX = 1_000;

  /**
   * The most seals per heartbeat that are also resent as separate calls. Only such a call learns
   * that a replica has diverged.
   */
  private static final int RESENT_SEALS_MAX = 8;

  private static final int CONFIRMED_MAX = 10_000;

  /** The most delete orders that one request scans, which takes a few milliseconds. */
  private static final int DROPS_SCANNED_MAX = 4_000;

  private final NodeSettings settings;
  private final TableViews views;
  private final Liveness liveness;
  private final ReportedStores reported;
  private final Clock clock;
  private final Proposer proposer;
  private final Leader leader;
  private final ReplyFactory replies;
  private final MasterMetrics metrics;
  private final AdminStateValidator adminStateValidator;
  private final DuplicateStoreDetector duplicateStores;
  private final FeatureLevelGate levels;

  HeartbeatHandler(
      NodeSettings settings,
      TableViews views,
      Liveness liveness,
      ReportedStores reported,
      Clock clock,
      Proposer proposer,
      Leader leader,
      FeatureLevelGate levels,
      MasterMetrics metrics) {
    this.settings = settings;
    this.views = views;
    this.liveness = liveness;
    this.reported = reported;
    this.clock = clock;
    this.proposer = proposer;
    this.leader = leader;
    this.levels = levels;
    this.replies = new ReplyFactory(settings);
    this.metrics = metrics;
    this.adminStateValidator = new AdminStateValidator(views, liveness, leader, clock);
    this.duplicateStores = new DuplicateStoreDetector(settings.leaseMillis());
  }

  void register(MasterRequest.RegisterServer request, Consumer<MasterReply> answer) {
    Failed refusal = wrongCluster(request.cluster(), request.store());
    if (refusal == null) {
      refusal = malformed(request);
    }
    if (refusal == null && proposer.isLeader()) {
      ServerRow registered = views.read(rows -> new Registry(rows).row(request.store()));
      refusal =
          registered == null ? null : duplicateStores.refusal(registered, request, clock.nanos());
    }
    if (refusal != null) {
      answer.accept(withClusterId(refusal));
      return;
    }
    levels.admitChunkserver(
        request.supportedLevel(), () -> proposeRegistration(request, answer), answer);
  }

  private void proposeRegistration(
      MasterRequest.RegisterServer request, Consumer<MasterReply> answer) {
    proposer.propose(
        new Command.RegisterServer(
            request.store(),
            request.generation(),
            request.highestChunk(),
            request.address(),
            request.httpAddress(),
            request.rack(),
            request.startId()),
        applied -> {
          answer.accept(withClusterId(replies.to(applied)));
          if (applied instanceof ProposalResult.Applied done
              && done.result() instanceof Result.Registered) {
            reported.add(request.store());
            leader.onServerStarted(request.store());
          }
        });
  }

  /**
   * Completes the advice in a refusal, because the replicated state does not know the cluster's id.
   */
  private MasterReply withClusterId(MasterReply reply) {
    return reply instanceof Failed failed
        ? new Failed(
            failed.code(),
            failed.message().replace("--cluster ID", "--cluster " + settings.cluster()),
            failed.detail())
        : reply;
  }

  private @Nullable Failed wrongCluster(ClusterId cluster, StoreId store) {
    return cluster.equals(settings.cluster())
        ? null
        : new Failed(
            Code.WRONG_CLUSTER,
            "store "
                + store
                + " belongs to cluster "
                + cluster
                + ", this master to "
                + settings.cluster()
                + "; start it with the masters of its own cluster, or format an empty directory"
                + " with `oncefs format chunkserver --cluster "
                + settings.cluster()
                + " --dir DIR`");
  }

  private static @Nullable Failed malformed(MasterRequest.RegisterServer request) {
    for (String text : List.of(request.address(), request.httpAddress(), request.rack())) {
      boolean printable = StandardCharsets.US_ASCII.newEncoder().canEncode(text);
      if (!printable
          || text.length() > ADDRESS_BYTES_MAX
          || text.chars().anyMatch(Character::isISOControl)) {
        return new Failed(
            Code.INVALID,
            "an address or rack may have at most "
                + ADDRESS_BYTES_MAX
                + " printable ASCII characters");
      }
    }
    return request.address().isEmpty()
        ? new Failed(Code.INVALID, "a chunkserver must register with an address")
        : null;
  }

  MasterReply heartbeat(MasterRequest.Heartbeat request) {
    Failed refusal = wrongCluster(request.cluster(), request.store());
    if (refusal == null) {
      // It may have registered before the leader raised the level by itself.
      refusal = FeatureLevelGate.refusalOfChunkserver(request.supportedLevel(), FeatureLevel.FLOOR);
    }
    if (refusal != null) {
      return refusal;
    }
    MasterReply reply = views.read(rows -> onHeartbeat(rows, request));
    if (reply instanceof HeartbeatAnswer answer) {
      answer.seals().stream()
          .limit(RESENT_SEALS_MAX)
          .forEach(order -> leader.resendSeal(order.chunk(), request.store()));
    }
    return reply;
  }

  private MasterReply onHeartbeat(RowSource rows, MasterRequest.Heartbeat request) {
    metrics.heartbeat();
    ServerRow row = new Registry(rows).row(request.store());
    if (row != null && request.generation().compareTo(row.generation()) < 0) {
      return new Failed(
          Code.STALE_GENERATION,
          "store "
              + request.store()
              + " is registered with generation "
              + row.generation()
              + "; the process that reports "
              + request.generation()
              + " is outdated or runs on a copied directory: stop it");
    }
    if (row != null && new Registry(rows).adminState(row.store()).state() == AdminState.FORGOTTEN) {
      return new Failed(
          Code.STALE_GENERATION,
          "store "
              + row.store()
              + " was forgotten with `oncefs server forget`; format an empty directory with"
              + " `oncefs format chunkserver --cluster "
              + settings.cluster()
              + " --dir DIR`");
    }
    if (row == null) {
      liveness.onUnregisteredHeartbeat(request.store(), clock.nanos());
    } else {
      liveness.onHeartbeat(toReport(request), clock.nanos());
      if (row.generation().equals(request.generation())) {
        duplicateStores.onHeartbeat(row.store(), clock.nanos());
        reported.add(row.store());
      }
    }
    ChunkIndex index = new ChunkIndex(rows);
    return new HeartbeatAnswer(
        row == null ? new Generation(0) : row.generation(),
        row == null ? null : row.startId(),
        proposer.isLeader(),
        settings.leaseMillis(),
        orders(index, request),
        index.floor(),
        proposer.isLeader() && row != null && index.hasOrders(request.store()),
        new TierIndex(rows).hasTiers());
  }

  /**
   * Returns a chunkserver's orders, if the request comes from its registered generation. It must
   * follow a linearizable read. A replica of an existing chunk is not deleted while no valid
   * replica is live, while another replica is suspect, or before the other replicas of a restored
   * chunk were listed. An intact image replaces all replicas, and so does the rest of a stripe.
   * Only the leader knows these conditions.
   */
  MasterReply orders(MasterRequest.FetchOrders request, ImageReaders imageReaders) {
    Failed refusal = wrongCluster(request.cluster(), request.store());
    if (refusal != null) {
      return refusal;
    }
    return proposer.isLeader()
        ? views.read(rows -> imageReaders.addTo(rows, orders(rows, request), ""))
        : replies.to(proposer.notLeading());
  }

  private MasterReply orders(RowSource rows, MasterRequest.FetchOrders request) {
    ServerRow server = new Registry(rows).row(request.store());
    if (server == null || !server.generation().equals(request.generation())) {
      return new Failed(
          Code.STALE_GENERATION,
          "store " + request.store() + " is not registered with " + request.generation());
    }
    ChunkIndex index = new ChunkIndex(rows);
    int max = Math.max(1, Math.min(request.max(), Limits.PAGE_MAX));
    long now = clock.nanos();
    ChunkIndex.Drops drops =
        index.drops(
            request.store(),
            request.from(),
            DROPS_SCANNED_MAX,
            max,
            (row, order) ->
                row == null
                    ? leader.deletions().allowsOrder(order)
                    : isReplaced(rows, row, request.store(), now));
    return new MasterReply.Orders(drops.orders(), index.copies(request.store(), max), drops.next());
  }

  private boolean isReplaced(RowSource rows, ChunkRow row, StoreId leaving, long nowNanos) {
    ChunkRow.Decision decision = row.decision();
    return decision == null
        || new TierIndex(rows).hasIntactImage(row.id())
        || (row.isFragment()
            && new ChunkIndex(rows)
                .stripeOf(row)
                .canRebuild(
                    row.id(),
                    (fragment, store) ->
                        liveness.isLive(store, nowNanos)
                            && !leader.suspects().isSuspect(fragment, store)))
        || (decision.valid().stream().anyMatch(each -> liveness.isLive(each, nowNanos))
            && leader.mayRemoveReplica(rows, row, leaving));
  }

  /** Handles an operator's change of a chunkserver's admin state. */
  void setAdminState(MasterRequest.AssignDuty request, Consumer<MasterReply> answer) {
    if (!proposer.isLeader()) {
      answer.accept(replies.to(proposer.notLeading()));
      return;
    }
    Failed refusal = adminStateValidator.refusal(request);
    if (refusal != null) {
      answer.accept(refusal);
      return;
    }
    proposeAdminCommand(
        new Command.AssignDuty(request.store(), request.duty(), request.forMillis()), answer);
  }

  /** Proposes an operator's command, and acknowledges it once it is applied. */
  void proposeAdminCommand(Command command, Consumer<MasterReply> answer) {
    proposer.propose(
        command,
        applied ->
            answer.accept(
                applied instanceof ProposalResult.Applied done
                        && done.result() instanceof Result.Cleared
                    ? new MasterReply.Noted()
                    : replies.to(applied)));
  }

  /** Handles a chunkserver's report of completed copies and deletions. */
  void settle(MasterRequest.SettleOrders request, Consumer<MasterReply> answer) {
    Failed refusal = wrongCluster(request.cluster(), request.store());
    if (refusal != null) {
      answer.accept(refusal);
      return;
    }
    proposer.propose(
        new Command.SettleOrders(request.store(), request.settled()),
        applied -> {
          if (applied instanceof ProposalResult.Applied) {
            leader.onOrdersSettled(request.store(), request.settled());
            answer.accept(new MasterReply.Noted());
          } else {
            answer.accept(replies.to(applied));
          }
        });
  }

  /** Records the seals that a heartbeat confirms, and returns those that are still unconfirmed. */
  private List<SealOrder> orders(ChunkIndex index, MasterRequest.Heartbeat request) {
    if (!proposer.isLeader()) {
      return List.of();
    }
    Set<ChunkId> done =
        request.sealedHere().stream().limit(CONFIRMED_MAX).collect(Collectors.toSet());
    for (ChunkId chunk : done) {
      if (index.isUnconfirmed(request.store(), chunk)) {
        leader.confirmed(request.store(), chunk, true);
      }
    }
    return index.unconfirmed(request.store(), SEAL_ORDERS_MAX).stream()
        .filter(order -> !done.contains(order.chunk()))
        .toList();
  }

  private static HeartbeatReport toReport(MasterRequest.Heartbeat request) {
    return new HeartbeatReport(
        request.store(),
        request.generation(),
        request.capacityBytes(),
        request.freeBytes(),
        request.chunks(),
        request.supportedLevel());
  }

  List<ServerInfo> servers() {
    long now = clock.nanos();
    return views.read(rows -> {
      ServerList serverList = views.serverList(rows);
      long clusterTimeMillis =
          Math.max(Counters.read(rows, Counter.CLUSTER_TIME_MILLIS), proposer.clusterTimeMillis());
      return serverList.servers().stream()
          .map(row -> info(row, serverList.adminState(row.store()), clusterTimeMillis, now))
          .toList();
    });
  }

  private ServerInfo info(
      ServerRow row, AdminStateRow adminState, long clusterTimeMillis, long nowNanos) {
    ReplicaCounts replicaCounts = leader.replicaCounts();
    HeartbeatReport heartbeat = liveness.lastHeartbeat(row.store());
    return new ServerInfo(
        row.store(),
        row.generation(),
        row.address(),
        row.httpAddress(),
        row.rack(),
        liveness.isLive(row.store(), nowNanos),
        liveness.ageMillis(row.store(), nowNanos),
        heartbeat == null ? 0 : heartbeat.capacityBytes(),
        heartbeat == null ? 0 : heartbeat.freeBytes(),
        heartbeat == null ? 0 : heartbeat.chunks(),
        adminState.at(clusterTimeMillis),
        adminState.remainingMillis(clusterTimeMillis),
        replicaCounts == null ? -1 : replicaCounts.depending(row.store()));
  }
}
