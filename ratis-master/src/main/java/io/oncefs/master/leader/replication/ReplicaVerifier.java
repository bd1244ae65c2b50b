package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.policy.Liveness;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks chunkservers to read and verify replicas for the leader. The results are delivered later, on
 * the leader's event loop.
 */
final class ReplicaVerifier {
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final TableViews views;
  private final Liveness liveness;
  private final ChunkCalls calls;
  private final EventLoop loop;
  private final Clock clock;
  private long reign;

  ReplicaVerifier(
      TableViews views, Liveness liveness, ChunkCalls calls, EventLoop loop, Clock clock) {
    this.views = views;
    this.liveness = liveness;
    this.calls = calls;
    this.loop = loop;
    this.clock = clock;
  }

  /** What a server found out about its own replica. */
  enum Verdict {
    WHOLE,
    BAD,
    /** It is none of the valid replicas (any more): of no interest. */
    NONE,
    UNKNOWN
  }

  /** This node leads no more: nobody is told what comes of that which was asked so far. */
  void end() {
    reign++;
  }

  /** Has the other valid replicas read, one after the other, until one is whole. */
  void findWhole(ChunkId chunk, StoreId but, Consumer<Map<StoreId, Verdict>> then) {
    goOn(chunk, new ArrayDeque<>(othersThan(chunk, but)), new LinkedHashMap<>(), then);
  }

  /** Where the other valid replicas are. */
  List<StoreId> othersThan(ChunkId chunk, StoreId but) {
    ChunkRow row = row(chunk);
    ChunkRow.Decision decision = row == null ? null : row.decision();
    return decision == null
        ? List.of()
        : decision.valid().stream().filter(each -> !each.equals(but)).toList();
  }

  private void goOn(
      ChunkId chunk,
      Deque<StoreId> others,
      Map<StoreId, Verdict> found,
      Consumer<Map<StoreId, Verdict>> then) {
    StoreId next = others.poll();
    if (next == null || found.containsValue(Verdict.WHOLE)) {
      then.accept(found);
      return;
    }
    verify(
        chunk,
        next,
        verdict -> {
          found.put(next, verdict);
          goOn(chunk, others, found, then);
        });
  }

  /**
   * Has a store read its replica, unless that has yet to be cut to the decision. One that is silent
   * is not asked: others would wait until it has not answered.
   */
  void verify(ChunkId chunk, StoreId store, Consumer<Verdict> then) {
    Consumer<Verdict> tell = inThisReign(then);
    ChunkRow row = row(chunk);
    ChunkRow.Decision decision = row == null ? null : row.decision();
    ReplicaLocation location = row == null ? null : location(row, store);
    if (row == null || decision == null || location == null || !row.isValid(store)) {
      tell.accept(Verdict.NONE);
      return;
    }
    if (!liveness.isLive(store, clock.nanos())
        || views.look(rows -> new ChunkIndex(rows).isUnconfirmed(store, chunk))) {
      tell.accept(Verdict.UNKNOWN);
      return;
    }
    calls.call(
        location.destination(),
        new ChunkRequest.Verify(chunk, decision.at()),
        TIMEOUT_NANOS,
        CallListener.of(
            reply -> tell.accept(verdict(reply)),
            (failure, detail) -> tell.accept(Verdict.UNKNOWN)));
  }

  private Consumer<Verdict> inThisReign(Consumer<Verdict> then) {
    long mine = reign;
    return verdict ->
        loop.execute(
            () -> {
              if (mine == reign) {
                then.accept(verdict);
              }
            });
  }

  private static Verdict verdict(ChunkReply reply) {
    if (reply instanceof ChunkReply.Done) {
      return Verdict.WHOLE;
    }
    return reply instanceof Refused refused
            && (refused.code() == Refused.Code.CORRUPT
                || refused.code() == Refused.Code.DIVERGED
                || refused.code() == Refused.Code.NOT_HERE)
        ? Verdict.BAD
        : Verdict.UNKNOWN;
  }

  private @Nullable ChunkRow row(ChunkId chunk) {
    return views.look(rows -> new ChunkIndex(rows).row(chunk));
  }

  private @Nullable ReplicaLocation location(ChunkRow row, StoreId store) {
    for (Replica each : row.replicas()) {
      if (each.store().equals(store)) {
        return views.look(rows -> new Registry(rows).locate(each));
      }
    }
    return null;
  }
}
