package io.oncefs.chunk.maintenance;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterReply.DropOrder;
import io.oncefs.protocol.MasterReply.Orders;
import io.oncefs.protocol.MasterRequest.FetchOrders;
import io.oncefs.protocol.MasterRequest.SettleOrders;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the masters' copy and delete commands in rounds: fetch, execute, report.
 *
 * <p>A replica is deleted only if this round's own fetch names it. That fetch is a linearizable
 * read, and the masters plan nothing else for the replica until they have the report. So a delayed
 * command can never delete a replica that is needed.
 */
public final class ReplicaCommandExecutor {
  private static final ChunkId FIRST = new ChunkId(1);

  /** Each drop deletes a chunk file in a write unit that appends wait for. */
  private static final int CONCURRENT_DROPS_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaCommandExecutor.class);

  private final EventLoop loop;
  private final LeaderClient leader;
  private final ChunkStore store;
  private final Dropper dropper;
  private final ReplicaCopier copier;
  private final Runnable onDropped;
  private final List<SettledOrder> done = new ArrayList<>();
  private boolean inRound;
  private boolean anotherRound;
  private ChunkId from = FIRST;
  private final Queue<DropOrder> toDrop = new ArrayDeque<>();
  private int dropsInFlight;

  /** Deletes a chunk's replica, if there is one. It may answer on any thread. */
  @FunctionalInterface
  public interface Dropper {
    void drop(ChunkId chunk, Consumer<ChunkReply> answer);
  }

  /**
   * @param onDropped runs after replicas were deleted, to reclaim their space
   */
  public ReplicaCommandExecutor(
      EventLoop loop,
      LeaderClient leader,
      ChunkStore store,
      Dropper dropper,
      ReplicaCopier copier,
      Runnable onDropped) {
    this.loop = loop;
    this.leader = leader;
    this.store = store;
    this.dropper = dropper;
    this.copier = copier;
    this.onDropped = onDropped;
    copier.onFinished(this::copied);
  }

  /** Starts a round, or schedules one after the current round. Called on the control loop. */
  public void startRound() {
    if (inRound) {
      anotherRound = true;
      return;
    }
    inRound = true;
    anotherRound = false;
    leader.ask(
        new FetchOrders(store.cluster(), store.store(), store.generation(), from, Limits.PAGE_MAX),
        this::fetched);
  }

  private void copied(SettledOrder order) {
    done.add(order);
    startRound();
  }

  private void fetched(MasterReply reply) {
    if (!(reply instanceof Orders orders)) {
      LOG.warn("cannot fetch copy and delete commands from the masters: {}", reply);
      inRound = false;
      from = FIRST;
      return;
    }
    // Replicas that may not be dropped yet are skipped. The next heartbeat starts from the first
    // again.
    anotherRound |= orders.next() != null;
    from = orders.next() == null ? FIRST : orders.next();
    // Cancel obsolete copies first, so that none continues while its replica is dropped.
    copier.setCommands(orders.copies().stream().filter(each -> !isDone(each)).toList());
    toDrop.addAll(orders.drops());
    drop();
    if (dropsInFlight == 0) {
      report();
    }
  }

  /**
   * Whether the copy is finished but not reported yet. Starting it again would read the whole
   * replica.
   */
  private boolean isDone(CopyOrder order) {
    return done.stream().anyMatch(each -> each.number() == order.number());
  }

  private void drop() {
    while (dropsInFlight < CONCURRENT_DROPS_MAX && !toDrop.isEmpty()) {
      DropOrder next = toDrop.remove();
      dropsInFlight++;
      dropper.drop(next.chunk(), answer -> loop.execute(() -> dropped(next, answer)));
    }
  }

  private void dropped(DropOrder order, ChunkReply answer) {
    if (answer instanceof ChunkReply.Done) {
      done.add(
          new SettledOrder(
              order.number(), order.chunk(), SettledOrder.Kind.DROPPED, Position.ZERO));
    } else {
      LOG.warn("{} was not dropped: {}", order.chunk(), answer);
    }
    dropsInFlight--;
    drop();
    if (dropsInFlight == 0) {
      onDropped.run();
      report();
    }
  }

  private void report() {
    if (done.isEmpty()) {
      finished();
      return;
    }
    List<SettledOrder> results = List.copyOf(done);
    done.clear();
    leader.ask(
        new SettleOrders(store.cluster(), store.store(), results),
        reply -> {
          if (!(reply instanceof MasterReply.Noted)) {
            LOG.warn(
                "cannot report {} completed commands to the masters: {}", results.size(), reply);
          }
          finished();
        });
  }

  private void finished() {
    inRound = false;
    if (anotherRound || !done.isEmpty()) {
      startRound();
    }
  }
}
