package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.Generation;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Chunkservers that stand where the test says, and remember what they were asked. */
public final class FakeServers implements ChunkCalls {
  private static final long HOP_NANOS = 500_000;

  private final SimScheduler scheduler;
  private final Map<StoreId, Generation> generations = new HashMap<>();
  private final Map<ChunkId, Long> prepared = new HashMap<>();
  private final Set<StoreId> silent = new HashSet<>();
  private final Set<StoreId> diverged = new HashSet<>();
  private final Set<StoreId> deaf = new HashSet<>();
  private final Set<StoreId> copying = new HashSet<>();
  private final Set<StoreId> damaged = new HashSet<>();
  private final Set<StoreId> ruined = new HashSet<>();
  private final Set<StoreId> busy = new HashSet<>();
  private long readingNanos;
  private final Map<StoreId, TreeMap<ChunkId, Long>> held = new HashMap<>();
  private final Set<ChunkId> open = new HashSet<>();
  private final List<Asked> asked = new ArrayList<>();

  public record Asked(StoreId store, ChunkRequest request) {}

  FakeServers(SimScheduler scheduler) {
    this.scheduler = scheduler;
  }

  void run(StoreId store, Generation generation) {
    generations.put(store, generation);
  }

  /** All replicas of the chunk stand there. */
  public void stand(ChunkId chunk, long lsn) {
    prepared.put(chunk, lsn);
  }

  public static Position at(long lsn) {
    return lsn == 0 ? Position.ZERO : new Position(lsn, lsn * 100, new Digest(lsn));
  }

  /** Does not answer any more, as if it were stopped. */
  public void silence(StoreId store) {
    silent.add(store);
  }

  /** Answers again. */
  public void revive(StoreId store) {
    silent.remove(store);
    generations.putIfAbsent(store, new Generation(1));
  }

  /** Answers again, and holds something else than the others. */
  public void diverge(StoreId store) {
    revive(store);
    diverged.add(store);
  }

  /** Refuses connections, as if it were dead. */
  void kill(StoreId store) {
    generations.remove(store);
  }

  /** Does not hear decisions. */
  public void deafen(StoreId store) {
    deaf.add(store);
  }

  /** Has half a copy of every chunk, and no order for any. */
  public void copy(StoreId store) {
    copying.add(store);
  }

  boolean isRunning(StoreId store) {
    return generations.containsKey(store) && !silent.contains(store);
  }

  Generation generation(StoreId store) {
    return generations.get(store);
  }

  public <R extends ChunkRequest> List<Asked> asked(Class<R> type) {
    return asked.stream().filter(each -> type.isInstance(each.request())).toList();
  }

  /** The store's replicas do not read well. */
  public void damage(StoreId store) {
    damaged.add(store);
  }

  /** They read well again. */
  public void heal(StoreId store) {
    damaged.remove(store);
  }

  /** Cannot say of any chunk where it stands: that does not read well either. */
  void ruin(StoreId store) {
    ruined.add(store);
  }

  /** Cannot say now how its replicas read. */
  public void busy(StoreId store) {
    busy.add(store);
  }

  /** Can say it again. */
  public void free(StoreId store) {
    busy.remove(store);
  }

  /** From now on it takes so long to find out how a replica reads. */
  public void readFor(long millis) {
    readingNanos = TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** What a census finds there, from then on. */
  public void hold(StoreId store, ChunkId chunk, long lsn) {
    held.computeIfAbsent(store, each -> new TreeMap<>()).put(chunk, lsn);
  }

  /** The same of a replica that takes appends. */
  public void holdOpen(StoreId store, ChunkId chunk, long lsn) {
    hold(store, chunk, lsn);
    open.add(chunk);
  }

  /** What a census finds there is nothing. */
  public void empty(StoreId store) {
    held.put(store, new TreeMap<>());
  }

  private ChunkReply.ReplicaState state(ChunkId chunk) {
    return open.contains(chunk) ? ChunkReply.ReplicaState.OPEN : ChunkReply.ReplicaState.SEALED;
  }

  private ChunkReply list(StoreId store, ChunkRequest.ListReplicas list) {
    List<ChunkReply.ReplicaSummary> found = new ArrayList<>();
    held.getOrDefault(store, new TreeMap<>())
        .tailMap(list.chunk())
        .forEach(
            (chunk, lsn) ->
                found.add(new ChunkReply.ReplicaSummary(chunk, state(chunk), at(lsn), true)));
    return held.containsKey(store)
        ? new ChunkReply.Replicas(
            found.stream().limit(list.max()).toList(), found.size() <= list.max())
        : new ChunkReply.Refused(ChunkReply.Refused.Code.UNAVAILABLE, 0, "starting");
  }

  @Override
  public void call(
      Destination to, ChunkRequest request, long timeoutNanos, CallListener<ChunkReply> listener) {
    StoreId store = to.store();
    if (!generations.containsKey(store)) {
      scheduler.after(HOP_NANOS, () -> listener.onFailure(CallFailure.UNREACHABLE, to.address()));
    } else if (silent.contains(store)) {
      scheduler.after(timeoutNanos, () -> listener.onFailure(CallFailure.TIMEOUT, to.address()));
    } else {
      scheduler.after(HOP_NANOS, () -> answer(store, request, listener));
    }
  }

  private void answer(StoreId store, ChunkRequest request, CallListener<ChunkReply> listener) {
    asked.add(new Asked(store, request));
    ChunkReply reply = new ChunkReply.Done();
    boolean sealing =
        request instanceof ChunkRequest.Fence || request instanceof ChunkRequest.Sealed;
    if (sealing && copying.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.NOT_HERE, 0, "still being copied");
    } else if (sealing && ruined.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.CORRUPT, 0, "no such state");
    } else if (request instanceof ChunkRequest.Fence fence) {
      long lsn = prepared.getOrDefault(fence.chunk(), 0L);
      Long sealed = held.getOrDefault(store, new TreeMap<>()).get(fence.chunk());
      reply =
          sealed == null
              ? new ChunkReply.Fenced(store, generations.get(store), false, at(lsn), lsn)
              : new ChunkReply.Fenced(store, generations.get(store), true, at(sealed), sealed);
    } else if (request instanceof ChunkRequest.Sealed && diverged.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.DIVERGED, 0, "another digest");
    } else if (request instanceof ChunkRequest.Sealed && deaf.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.UNAVAILABLE, 0, "starting");
    }
    if (request instanceof ChunkRequest.Verify && busy.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.UNAVAILABLE, 0, "stopping");
    } else if (request instanceof ChunkRequest.Verify && damaged.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.CORRUPT, 0, "a flipped bit");
    } else if (request instanceof ChunkRequest.Verify && diverged.contains(store)) {
      reply = new ChunkReply.Refused(ChunkReply.Refused.Code.NOT_HERE, 0, "fenced, never sealed");
    } else if (request instanceof ChunkRequest.ListReplicas list) {
      reply = list(store, list);
    }
    ChunkReply answer = reply;
    long takes = request instanceof ChunkRequest.Verify ? readingNanos : 0;
    scheduler.after(HOP_NANOS + takes, () -> listener.onReply(answer));
  }
}
