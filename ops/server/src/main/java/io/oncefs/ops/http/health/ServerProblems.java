package io.oncefs.ops.http.health;

import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.ServerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What is wrong with the chunkservers, as one master sees them. */
final class ServerProblems {
  /** Enough for the default replication. */
  private static final int USUAL_COUNT = 3;

  private ServerProblems() {}

  /**
   * All of it.
   *
   * @param minimum servers that a new chunk needs
   */
  static List<Problem> of(
      List<ServerInfo> servers, int minimum, ServerCapacity room, DiskProblems disks, Fixes fixes) {
    List<Problem> problems = new ArrayList<>();
    List<ServerInfo> live = servers.stream().filter(ServerInfo::live).toList();
    List<ServerInfo> taking = live.stream().filter(ServerProblems::takesNewIfNeeded).toList();
    if (count(taking) < minimum) {
      long going = count(live) - count(taking);
      problems.add(
          new Problem(
              "TOO_FEW_CHUNKSERVERS",
              minimum - count(taking),
              Problem.UNHEALTHY,
              count(live)
                  + " live"
                  + (going > 0 ? ", " + going + " of them leaving" : "")
                  + ", and a new chunk needs "
                  + minimum,
              servers.isEmpty()
                  ? fixes.addChunkservers(Math.max(minimum, USUAL_COUNT))
                  : startOrAdd(servers, fixes)));
    }
    Set<String> taken = live.stream().map(ServerInfo::address).collect(Collectors.toSet());
    List<ServerInfo> silent =
        servers.stream().filter(each -> !each.live() && each.duty() != AdminState.LEFT).toList();
    List<ServerInfo> replaced = new ArrayList<>();
    List<ServerInfo> silentDisks = new ArrayList<>();
    List<ServerInfo> lost = new ArrayList<>();
    for (ServerInfo each : silent) {
      if (taken.contains(each.address()) && !disks.isConfigured(each)) {
        replaced.add(each);
      } else {
        (disks.isOneOfSeveral(each) ? silentDisks : lost).add(each);
      }
    }
    problems.addAll(disks.failed(silentDisks, fixes.cluster()));
    if (!lost.isEmpty()) {
      problems.add(
          new Problem(
              "CHUNKSERVER_SILENT",
              lost.size(),
              Problem.DEGRADED,
              "no heartbeat from " + addresses(lost),
              fixes.startChunkservers()));
    }
    if (!replaced.isEmpty()) {
      problems.add(
          new Problem(
              "CHUNKSERVER_REPLACED",
              replaced.size(),
              Problem.DEGRADED,
              "another store answers at " + addresses(replaced),
              "oncefs server forget --yes " + replaced.get(0).store()));
    }
    List<String> full =
        taking.stream()
            .filter(each -> !room.shortage(each).isEmpty())
            .map(disks::shortage)
            .toList();
    if (!full.isEmpty()) {
      boolean enough = count(taking.stream().filter(room::forNewChunks).toList()) >= minimum;
      problems.add(
          new Problem(
              "CHUNKSERVER_FULL",
              full.size(),
              enough ? Problem.DEGRADED : Problem.UNHEALTHY,
              String.join("; ", full),
              "free space on that disk; or see what emptying the trash would free: oncefs trash"
                  + " empty; or "
                  + (live.stream().anyMatch(disks::isOneOfSeveral)
                      ? "add a disk to oncefs.chunkserver.dirs"
                      : fixes.addChunkserver())));
    }
    return problems;
  }

  /** Counts the chunkservers that these stores are disks of. */
  private static long count(List<ServerInfo> stores) {
    return stores.stream().map(DiskProblems::chunkserver).distinct().count();
  }

  /** The advice for a cluster that has too few running chunkservers. */
  static String startOrAdd(List<ServerInfo> servers, Fixes fixes) {
    return servers.stream().anyMatch(each -> !each.live() && each.duty() != AdminState.LEFT)
        ? fixes.startChunkservers() + "; or " + fixes.addChunkserver()
        : fixes.addChunkserver();
  }

  /** One in maintenance does while it runs, where there are too few others. */
  private static boolean takesNewIfNeeded(ServerInfo server) {
    return server.duty().acceptsNewReplicas() || server.duty() == AdminState.MAINTENANCE;
  }

  private static String addresses(List<ServerInfo> servers) {
    return servers.stream().map(ServerInfo::address).collect(Collectors.joining(", "));
  }

  /** Those no usual chunk can be copied to for want of room, for a message about copies. */
  static String shortOfRoom(List<ServerInfo> servers, ServerCapacity room) {
    List<String> addresses =
        servers.stream()
            .filter(ServerInfo::live)
            .filter(each -> !room.forCopies(each))
            .map(ServerInfo::address)
            .toList();
    return addresses.isEmpty() ? "" : "; no room for copies on " + String.join(", ", addresses);
  }
}
