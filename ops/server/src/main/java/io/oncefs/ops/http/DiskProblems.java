package io.oncefs.ops.http;

import io.oncefs.common.Chunkservers;
import io.oncefs.common.ShellWord;
import io.oncefs.protocol.ServerInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Names the disks of chunkservers that have several, and reports those that have failed. */
final class DiskProblems {
  private final List<ServerInfo> servers;
  private final Map<String, DiskRow> byAddress = new HashMap<>();

  /**
   * Looks up the directories of the disks that are silent or short of space.
   *
   * @param lookup returns the disks of the chunkservers that have the given stores
   */
  DiskProblems(
      List<ServerInfo> servers,
      ServerCapacity room,
      Function<List<ServerInfo>, List<DiskRow>> lookup) {
    this.servers = servers;
    List<ServerInfo> troubled =
        servers.stream()
            .filter(each -> !each.live() || !room.shortage(each).isEmpty())
            .filter(this::hasLiveSibling)
            .toList();
    lookup.apply(troubled).forEach(each -> byAddress.put(each.address(), each));
  }

  /** Whether another disk of the same chunkserver sends heartbeats. */
  boolean hasLiveSibling(ServerInfo store) {
    return servers.stream()
        .anyMatch(
            each ->
                each.live()
                    && !each.address().equals(store.address())
                    && chunkserver(each).equals(chunkserver(store)));
  }

  static String chunkserver(ServerInfo store) {
    return Chunkservers.of(store.address(), store.httpAddress());
  }

  /** Returns the store's address, and its directory if that is known. */
  String name(ServerInfo store) {
    DiskRow disk = byAddress.get(store.address());
    return store.address() + (disk == null ? "" : " (" + disk.directory() + ")");
  }

  /** Describes a silent disk of a running chunkserver. */
  Problem failed(ServerInfo store, String cluster) {
    DiskRow disk = byAddress.get(store.address());
    String state =
        disk == null || disk.failure().isEmpty()
            ? "sends no heartbeats"
            : "failed: " + disk.failure();
    String format =
        disk == null
            ? "see oncefs format chunkserver --help"
            : "on its host, run: oncefs format chunkserver --cluster "
                + cluster
                + " --dir "
                + ShellWord.of(disk.directory());
    return new Problem(
        "DISK_FAILED",
        1,
        Problem.DEGRADED,
        "disk " + name(store) + " " + state,
        "replace the disk; "
            + format
            + "; restart the chunkserver; then run: oncefs server forget --yes "
            + store.store());
  }
}
