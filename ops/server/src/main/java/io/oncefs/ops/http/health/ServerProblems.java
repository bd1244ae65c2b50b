package io.oncefs.ops.http.health;

import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.ServerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the problems of the chunkservers, as one master sees them. */
final class ServerProblems {
  /** Enough for the default replication. */
  private static final int DEFAULT_COUNT = 3;

  private ServerProblems() {}

  /**
   * Returns all problems.
   *
   * @param minimum the number of servers that a new chunk needs
   */
  static List<Problem> of(
      List<ServerInfo> servers,
      int minimum,
      ServerCapacity capacity,
      DiskProblems disks,
      Fixes fixes) {
    List<Problem> problems = new ArrayList<>();
    List<ServerInfo> live = servers.stream().filter(ServerInfo::live).toList();
    List<ServerInfo> accepting = live.stream().filter(ServerProblems::canAcceptNewChunks).toList();
    if (count(accepting) < minimum) {
      long leaving = count(live) - count(accepting);
      problems.add(
          new Problem(
              "TOO_FEW_CHUNKSERVERS",
              minimum - count(accepting),
              Problem.UNHEALTHY,
              count(live)
                  + " live"
                  + (leaving > 0 ? ", " + leaving + " of them leaving" : "")
                  + ", and a new chunk needs "
                  + minimum,
              servers.isEmpty()
                  ? fixes.addChunkservers(Math.max(minimum, DEFAULT_COUNT))
                  : startOrAdd(servers, fixes)));
    }
    Set<String> liveAddresses = live.stream().map(ServerInfo::address).collect(Collectors.toSet());
    List<ServerInfo> silent =
        servers.stream().filter(each -> !each.live() && each.duty() != AdminState.LEFT).toList();
    List<ServerInfo> replaced = new ArrayList<>();
    List<ServerInfo> silentDisks = new ArrayList<>();
    List<ServerInfo> lost = new ArrayList<>();
    for (ServerInfo each : silent) {
      if (liveAddresses.contains(each.address()) && !disks.isConfigured(each)) {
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
        accepting.stream()
            .filter(each -> !capacity.shortage(each).isEmpty())
            .map(disks::shortage)
            .toList();
    if (!full.isEmpty()) {
      boolean enough =
          count(accepting.stream().filter(capacity::hasSpaceForNewChunks).toList()) >= minimum;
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

  /** Returns the advice for a cluster that has too few running chunkservers. */
  static String startOrAdd(List<ServerInfo> servers, Fixes fixes) {
    return servers.stream().anyMatch(each -> !each.live() && each.duty() != AdminState.LEFT)
        ? fixes.startChunkservers() + "; or " + fixes.addChunkserver()
        : fixes.addChunkserver();
  }

  /** A running server in maintenance accepts new chunks if there are too few others. */
  private static boolean canAcceptNewChunks(ServerInfo server) {
    return server.duty().acceptsNewReplicas() || server.duty() == AdminState.MAINTENANCE;
  }

  private static String addresses(List<ServerInfo> servers) {
    return servers.stream().map(ServerInfo::address).collect(Collectors.joining(", "));
  }

  /**
   * Returns a message suffix that names the servers with no space for a copy, or an empty string.
   */
  static String describeFullServers(List<ServerInfo> servers, ServerCapacity capacity) {
    List<String> addresses =
        servers.stream()
            .filter(ServerInfo::live)
            .filter(each -> !capacity.hasSpaceForCopies(each))
            .map(ServerInfo::address)
            .toList();
    return addresses.isEmpty() ? "" : "; no room for copies on " + String.join(", ", addresses);
  }
}
