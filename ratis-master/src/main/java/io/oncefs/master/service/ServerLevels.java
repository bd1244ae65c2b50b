package io.oncefs.master.service;

import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.master.policy.Liveness;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the servers that keep a cluster from using a feature level. Used on the master's loop. */
final class ServerLevels {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeSettings settings;
  private final CommandLog log;
  private final MasterCalls peers;
  private final EventLoop loop;
  private final TableViews views;
  private final Liveness liveness;
  private final Clock clock;
  private final BooleanSupplier hasRestoredStripes;

  /**
   * The names of the servers that are in the way.
   *
   * @param outdated those that do not support the level
   * @param silent those that do not answer, and so may run any version
   */
  record Obstacles(List<String> outdated, List<String> silent) {
    boolean isEmpty() {
      return outdated.isEmpty() && silent.isEmpty();
    }
  }

  /**
   * @param hasRestoredStripes whether the chunkservers hold stripes that restored masters have yet
   *     to adopt
   */
  ServerLevels(
      NodeSettings settings,
      CommandLog log,
      MasterCalls peers,
      EventLoop loop,
      TableViews views,
      Liveness liveness,
      Clock clock,
      BooleanSupplier hasRestoredStripes) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.loop = loop;
    this.views = views;
    this.liveness = liveness;
    this.clock = clock;
    this.hasRestoredStripes = hasRestoredStripes;
  }

  /**
   * Checks the other masters and, for a level that is not automatic, the chunkservers. The masters
   * are asked each time, because one may have been taken back to an earlier version.
   */
  void check(FeatureLevel level, Consumer<Obstacles> then) {
    Obstacles found = new Obstacles(new ArrayList<>(), new ArrayList<>());
    List<NodeId> others = log.status().peers().stream().map(LogStatus.Peer::id).toList();
    Set<NodeId> awaited = new HashSet<>(others);
    Runnable finishIfComplete =
        () -> {
          if (awaited.isEmpty()) {
            if (!level.isAutomatic()) {
              checkChunkservers(level, found);
            }
            then.accept(found);
          }
        };
    finishIfComplete.run();
    for (NodeId each : others) {
      String address = settings.addressOfOther(each);
      String name = "master " + each + (address == null ? "" : " at " + address);
      askLevel(
          each,
          address,
          supported -> {
            if (supported == null) {
              found.silent().add(name);
            } else if (supported < level.number()) {
              found.outdated().add(name);
            }
            awaited.remove(each);
            finishIfComplete.run();
          });
    }
  }

  private void askLevel(NodeId node, @Nullable String address, Consumer<@Nullable Integer> then) {
    call(
        address,
        new MasterRequest.Identify(),
        reply -> {
          if (!(reply instanceof MasterReply.Identity identity)
              || !identity.cluster().equals(settings.cluster())
              || !identity.nodeId().equals(node.value())) {
            then.accept(null);
          } else if (identity.supportedLevel() != FeatureLevel.NOT_REPORTED) {
            then.accept(identity.supportedLevel());
          } else {
            // Two releases are called 0.1.0. Only the one that supports level 3 knows this request.
            call(address, new MasterRequest.WhoAmI(), caller -> then.accept(levelOf(caller)));
          }
        });
  }

  private static @Nullable Integer levelOf(@Nullable MasterReply replyToWhoAmI) {
    if (replyToWhoAmI instanceof MasterReply.Caller) {
      return FeatureLevel.V3.number();
    }
    return replyToWhoAmI instanceof Failed failed && failed.isUnknownRequest()
        ? FeatureLevel.V1.number()
        : null;
  }

  private void call(
      @Nullable String address, MasterRequest request, Consumer<@Nullable MasterReply> then) {
    if (address == null) {
      then.accept(null);
      return;
    }
    peers.call(
        address,
        request,
        TIMEOUT_NANOS,
        CallListener.of(
            reply -> loop.execute(() -> then.accept(reply)),
            (failure, detail) -> loop.execute(() -> then.accept(null))));
  }

  private void checkChunkservers(FeatureLevel level, Obstacles found) {
    ServerList registered = views.read(views::serverList);
    // Restored stripes need a level that the backup may lack, and waiting for a lost server would
    // keep them unreadable. If an outdated one returns, it is refused until it is upgraded.
    boolean skipsSilent = hasRestoredStripes.getAsBoolean();
    for (ServerRow each : registered.servers()) {
      if (registered.adminState(each.store()).state() == AdminState.LEFT) {
        continue;
      }
      String name = "chunkserver " + each.address();
      HeartbeatReport report = liveness.lastHeartbeat(each.store());
      if (report == null
          || !report.generation().equals(each.generation())
          || !liveness.isFresh(each.store(), clock.nanos())) {
        if (!skipsSilent) {
          found.silent().add(name);
        }
      } else if (report.supportedLevel() < level.number()) {
        found.outdated().add(name);
      }
    }
  }
}
