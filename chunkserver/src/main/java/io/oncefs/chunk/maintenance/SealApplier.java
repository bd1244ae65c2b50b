package io.oncefs.chunk.maintenance;

import io.oncefs.chunk.engine.Engine;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.Sealed;
import io.oncefs.protocol.MasterReply.SealOrder;
import io.oncefs.runtime.EventLoop;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the seals that the masters have decided. The leader repeats each one in its heartbeat
 * replies until a heartbeat confirms it.
 */
public final class SealApplier {
  private static final Logger LOG = LoggerFactory.getLogger(SealApplier.class);

  private final EventLoop loop;
  private final Engine engine;
  private final Set<ChunkId> done = new TreeSet<>();

  /** The chunks whose failed seal has been logged, so that each is logged once. */
  private final Set<ChunkId> failed = ConcurrentHashMap.newKeySet();

  public SealApplier(EventLoop loop, Engine engine) {
    this.loop = loop;
    this.engine = engine;
  }

  /** Returns the applied seals that the leader still repeats. Called on the control loop. */
  List<ChunkId> done() {
    return List.copyOf(done);
  }

  /** Applies all seals of a heartbeat reply. Called on the control loop. */
  void apply(List<SealOrder> orders) {
    done.retainAll(chunks(orders));
    List<SealOrder> open = orders.stream().filter(each -> !done.contains(each.chunk())).toList();
    failed.retainAll(chunks(open));
    open.forEach(
        each -> engine.request(new Sealed(each.chunk(), each.at()), reply -> onReply(each, reply)));
  }

  private static Set<ChunkId> chunks(List<SealOrder> orders) {
    return orders.stream().map(SealOrder::chunk).collect(Collectors.toSet());
  }

  private void onReply(SealOrder order, ChunkReply reply) {
    if (reply instanceof ChunkReply.Done) {
      loop.execute(() -> done.add(order.chunk()));
      return;
    }
    boolean busy = reply instanceof Refused refused && refused.code() == Code.OVERLOADED;
    if (!busy && failed.add(order.chunk())) {
      LOG.warn("{} cannot be sealed at {}: {}", order.chunk(), order.at(), reply);
    } else {
      LOG.debug("{} is still not sealed at {}: {}", order.chunk(), order.at(), reply);
    }
  }
}
