package io.oncefs.ops.sim.nemesis;

import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimMaster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Injects faults into the steps of a seal. */
final class SealFaultInjector {
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000 * MILLI;

  private final SimCluster cluster;
  private final SplittableRandom random;
  private long killFencedUntilNanos;
  private long killBeginningUntilNanos;

  SealFaultInjector(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.scheduler.random();
    cluster.network.onFenced(this::fenced);
    cluster.network.onBegun(this::begun);
  }

  /** Asks for the end of a chunk that is open somewhere. Whether there was one. */
  boolean needlessSeal() {
    StoredReplica open = anyOpen();
    if (open != null) {
      seal(open.chunk());
    }
    return open != null;
  }

  /**
   * The same for a chunk whose primary is about to be cut from the masters, so that it goes on.
   *
   * @return the primary's server; null if there is no such chunk
   */
  @Nullable SimServer needlessSealBehindPrimary() {
    StoredReplica open = anyOpen();
    ChunkDescription chunk = open == null ? null : open.description();
    if (chunk == null) {
      return null;
    }
    seal(chunk.chunk());
    return cluster.servers.stream()
        .filter(each -> each.id().equals(chunk.primary().store()))
        .findFirst()
        .orElse(null);
  }

  /** Somebody asks for the end of the chunk. */
  void seal(ChunkId chunk) {
    boolean wantTail = random.nextBoolean();
    for (SimMaster each : cluster.masters) {
      cluster.ask(
          each.address,
          new MasterRequest.SealChunk(chunk, SealReason.REQUESTED, null, wantTail),
          AdminFaultInjector.Unheard.INSTANCE);
    }
  }

  /** An open replica, rather one in which something happens; null if there is none. */
  @Nullable StoredReplica anyOpen() {
    List<StoredReplica> open = new ArrayList<>();
    cluster.servers.stream()
        .filter(SimNode::isUp)
        .forEach(each -> open.addAll(each.openReplicas()));
    if (open.isEmpty()) {
      return null;
    }
    StoredReplica one = open.get(random.nextInt(open.size()));
    StoredReplica other = open.get(random.nextInt(open.size()));
    return one.prepared().lsn() > other.prepared().lsn() ? one : other;
  }

  /** For a while, a fence costs every second server that stores one its life. */
  void killWhenFenced() {
    killFencedUntilNanos = cluster.scheduler.nowNanos() + 2 * SECOND;
  }

  private void fenced(String address) {
    if (cluster.scheduler.nowNanos() < killFencedUntilNanos && random.nextBoolean()) {
      at(address)
          .forEach(
              each -> cluster.scheduler.after(1 + random.nextLong(5 * MILLI), () -> blink(each)));
    }
  }

  /**
   * The next primary that begins a chunk ends, often before it has stored batch 0 itself. Clients
   * reach it when it is back and registered, and ask for a chunk of which it knows nothing.
   */
  void killWhenBeginning() {
    killBeginningUntilNanos = cluster.scheduler.nowNanos() + 2 * SECOND;
  }

  private void begun(String primary) {
    if (cluster.scheduler.nowNanos() < killBeginningUntilNanos) {
      killBeginningUntilNanos = 0;
      at(primary).forEach(each -> cluster.scheduler.after(1, () -> restartUnseen(each)));
    }
  }

  private void restartUnseen(SimServer server) {
    if (server.isUp()) {
      cluster.clients.forEach(each -> cluster.network.cut(each.address, server.address));
      cluster.scheduler.after(random.nextLong(100 * MILLI), cluster.network::heal);
      server.kill();
      server.start();
    }
  }

  private Stream<SimServer> at(String address) {
    return cluster.servers.stream().filter(each -> each.address.equals(address));
  }

  /** All servers at once; they are back a little later, one by one. */
  void powerCut() {
    List<SimServer> cut = cluster.servers.stream().filter(SimNode::isUp).toList();
    cut.forEach(SimNode::kill);
    cut.forEach(this::startSoon);
  }

  private void blink(SimServer server) {
    if (server.isUp()) {
      server.kill();
      startSoon(server);
    }
  }

  private void startSoon(SimServer server) {
    cluster.scheduler.after(
        1 + random.nextLong(random.nextInt(4) == 0 ? SECOND : 20 * MILLI),
        () -> {
          if (!server.isUp()) {
            server.start();
          }
        });
  }
}
