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
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the servers that keep a cluster from using a feature level. Used on the master's loop. */
final class ServerLevels {
  private static final int NAMES_MAX = 10;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeSettings settings;
  private final CommandLog log;
  private final MasterCalls peers;
  private final EventLoop loop;
  private final TableViews views;
  private final Liveness liveness;
  private final Clock clock;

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

    /** Says what an operator must do about them. */
    String describe() {
      List<String> steps = new ArrayList<>();
      if (!outdated.isEmpty()) {
        steps.add("upgrade " + list(outdated));
      }
      if (!silent.isEmpty()) {
        steps.add("start or remove " + list(silent) + " (no answer, so the version is unknown)");
      }
      return String.join("; ", steps);
    }

    private static String list(List<String> names) {
      return names.stream().sorted().limit(NAMES_MAX).collect(Collectors.joining(", "))
          + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }
  }

  ServerLevels(
      NodeSettings settings,
      CommandLog log,
      MasterCalls peers,
      EventLoop loop,
      TableViews views,
      Liveness liveness,
      Clock clock) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.loop = loop;
    this.views = views;
    this.liveness = liveness;
    this.clock = clock;
  }

  /** Checks the other masters and the chunkservers. */
  void check(FeatureLevel level, Consumer<Obstacles> then) {
    checkMasters(
        level,
        found -> {
          checkChunkservers(level, found);
          then.accept(found);
        });
  }

  /**
   * The masters are asked each time, because one may have been taken back to an earlier version.
   */
  void checkMasters(FeatureLevel level, Consumer<Obstacles> then) {
    Obstacles found = new Obstacles(new ArrayList<>(), new ArrayList<>());
    List<NodeId> others = log.status().peers().stream().map(LogStatus.Peer::id).toList();
    Set<NodeId> awaited = new HashSet<>(others);
    Runnable finishIfComplete =
        () -> {
          if (awaited.isEmpty()) {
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
          } else {
            then.accept(identity.supportedLevel());
          }
        });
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
    for (ServerRow each : registered.servers()) {
      if (registered.adminState(each.store()).state() == AdminState.LEFT) {
        continue;
      }
      String name = "chunkserver " + each.address();
      HeartbeatReport report = liveness.lastHeartbeat(each.store());
      if (report == null
          || !report.generation().equals(each.generation())
          || !liveness.isFresh(each.store(), clock.nanos())) {
        found.silent().add(name);
      } else if (report.supportedLevel() < level.number()) {
        found.outdated().add(name);
      }
    }
  }
}
