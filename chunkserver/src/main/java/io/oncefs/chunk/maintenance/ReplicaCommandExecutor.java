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

  /** Each removes a file of up to a chunk's size in a unit that appends wait for. */
  private static final int DROPS_AT_ONCE = 16;

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaCommandExecutor.class);

  private final EventLoop loop;
  private final LeaderClient leader;
  private final ChunkStore store;
  private final Dropping dropping;
  private final ReplicaCopier copier;
  private final Runnable onDropped;
  private final List<SettledOrder> done = new ArrayList<>();
  private boolean underWay;
  private boolean again;
  private ChunkId from = FIRST;
  private final Queue<DropOrder> toDrop = new ArrayDeque<>();
  private int dropsUnderWay;

  /** Drops the replica of a chunk, if there is one; may answer on any thread. */
  @FunctionalInterface
  public interface Dropping {
    void drop(ChunkId chunk, Consumer<ChunkReply> answer);
  }

  /**
   * @param onDropped runs after chunks were dropped: their space can be brought back
   */
  public ReplicaCommandExecutor(
      EventLoop loop,
      LeaderClient leader,
      ChunkStore store,
      Dropping dropping,
      ReplicaCopier copier,
      Runnable onDropped) {
    this.loop = loop;
    this.leader = leader;
    this.store = store;
    this.dropping = dropping;
    this.copier = copier;
    this.onDropped = onDropped;
    copier.onFinished(this::copied);
  }

  /** There is something to do; on the control loop. */
  public void attend() {
    if (underWay) {
      again = true;
      return;
    }
    underWay = true;
    again = false;
    leader.ask(
        new FetchOrders(store.cluster(), store.store(), store.generation(), from, Limits.PAGE_MAX),
        this::fetched);
  }

  private void copied(SettledOrder order) {
    done.add(order);
    attend();
  }

  private void fetched(MasterReply reply) {
    if (!(reply instanceof Orders orders)) {
      LOG.warn("cannot fetch copy and delete commands from the masters: {}", reply);
      underWay = false;
      from = FIRST;
      return;
    }
    // What may not be dropped yet is passed over: the next heartbeat begins with the first again.
    again |= orders.next() != null;
    from = orders.next() == null ? FIRST : orders.next();
    // First: a copy that is not wanted any more must not go on while it is dropped.
    copier.wanted(orders.copies().stream().filter(each -> !isDone(each)).toList());
    toDrop.addAll(orders.drops());
    drop();
    if (dropsUnderWay == 0) {
      settle();
    }
  }

  /** Whether the master has yet to hear what came of it: begun anew it would be read in full. */
  private boolean isDone(CopyOrder order) {
    return done.stream().anyMatch(each -> each.number() == order.number());
  }

  private void drop() {
    while (dropsUnderWay < DROPS_AT_ONCE && !toDrop.isEmpty()) {
      DropOrder next = toDrop.remove();
      dropsUnderWay++;
      dropping.drop(next.chunk(), answer -> loop.execute(() -> dropped(next, answer)));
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
    dropsUnderWay--;
    drop();
    if (dropsUnderWay == 0) {
      onDropped.run();
      settle();
    }
  }

  private void settle() {
    if (done.isEmpty()) {
      finished();
      return;
    }
    List<SettledOrder> told = List.copyOf(done);
    done.clear();
    leader.ask(
        new SettleOrders(store.cluster(), store.store(), told),
        reply -> {
          if (!(reply instanceof MasterReply.Noted)) {
            LOG.warn("cannot report {} completed commands to the masters: {}", told.size(), reply);
          }
          finished();
        });
  }

  private void finished() {
    underWay = false;
    if (again || !done.isEmpty()) {
      attend();
    }
  }
}
