package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.core.writers.WriterStateCache;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreFull;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One single-writer loop over the cores of some chunks. While the disk has one unit, the next is
 * built: of all that arrives meanwhile.
 *
 * <pre>
 * event    hear all that waits; publish what readers may know; do what may be done at once; give
 *          the unit to the committer unless it has one. A lone request is heard on the thread that
 *          brings it
 * durable  do what waited for the disk; go on as after an event
 * full     the cores take back all that is not durable and fence it: one more unit
 * </pre>
 */
public final class Shard implements Committer.Outcome {
  /** Others that share the thread have their turn, and whoever waits for an answer. */
  private static final int DRAIN_EVENTS_MAX = 8_192;

  /** A request of more is one of many appends at once, whose batches should grow. */
  private static final long ALONE_BYTES_MAX = 32 << 10;

  /** The running folds of all shards take an eighth as much as the primaries' tables may. */
  private static final int FOLDS_SHARE = 8;

  private static final long NOT_STORING = Long.MIN_VALUE;

  private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

  private final EventLoop loop;
  private final Host host;
  private final Clock clock;
  private final ChunkStore store;
  private final Committer committer;
  private final ReplicaViews views;
  private final EngineMeter meter;
  private final Inbox inbox;
  private final WriterStateCache folds;
  private final EffectRunner runner;

  private final ChunkSlots cells;
  private final Effects effects = new Effects();
  private List<PendingEffect> atOnce = new ArrayList<>();
  private PendingWrite draft = new PendingWrite();

  /** What the committer has; null while it has nothing. */
  private @Nullable PendingWrite storing;

  private volatile long storingSinceNanos = NOT_STORING;
  private boolean fencingForSpace;

  Shard(
      EventLoop loop,
      Host host,
      ChunkStore store,
      Committer committer,
      ServerContext standing,
      ReplicaViews views,
      ReadExecutor readers,
      EffectSink outside,
      EngineMeter meter,
      EngineSettings settings) {
    this.loop = loop;
    this.host = host;
    this.clock = host.clock();
    this.store = store;
    this.committer = committer;
    this.views = views;
    this.meter = meter;
    this.cells = new ChunkSlots(store, standing, views, outside);
    this.inbox =
        new Inbox(
            settings,
            clock,
            meter,
            () -> loop.execute(() -> drain(false)),
            () -> outside.afterReading(this::attend));
    this.folds =
        new WriterStateCache(
            standing.tables().limits().bytesMax() / FOLDS_SHARE / settings.shards());
    this.runner = new EffectRunner(loop, inbox, readers, folds, outside);
  }

  /** A request for a chunk of this shard; from any thread. */
  void request(ChunkRequest request, Consumer<ChunkReply> answer) {
    inbox.request(request, answer);
  }

  /** Something a core of this shard hears; from any thread. */
  void tell(ChunkId chunk, ShardEvent.Step step) {
    inbox.add(ShardEvent.of(chunk, step, null));
  }

  /** The same, with someone to be refused if the chunk cannot be read. */
  void tell(ChunkId chunk, ShardEvent.Step step, Consumer<ChunkReply> answer) {
    inbox.add(ShardEvent.of(chunk, step, answer));
  }

  /** Removes all trace of a chunk, also of one that cannot be read; from any thread. */
  void drop(ChunkId chunk, Consumer<ChunkReply> answer) {
    inbox.add(ShardEvent.drop(chunk, answer));
  }

  /** Raises the floor and forgets fences of chunks that never arrived below it; on any thread. */
  void raiseFloor(long floor) {
    loop.execute(
        () -> {
          if (floor > store.floor()) {
            draft.unit().add(new Change.RaiseFloor(floor));
          }
          cells.all().forEach(this::touch);
          inbox.wake();
        });
  }

  /**
   * One small append after the other waits for no other thread. Many at once make larger units when
   * they do: what arrives meanwhile goes along.
   */
  private void attend() {
    boolean alone = inbox.waitingRequests() <= 1 && inbox.waitingBytes() <= ALONE_BYTES_MAX;
    if (!alone || !loop.runHere(() -> drain(true))) {
      loop.execute(() -> drain(false));
    }
  }

  /**
   * @param mayBeBorrowed the thread may be another one's: nothing may be looked up or take long
   */
  private void drain(boolean mayBeBorrowed) {
    inbox.attended();
    long now = clock.nanos();
    ShardEvent event = null;
    int heard = 0;
    while (heard < DRAIN_EVENTS_MAX
        && !draft.isLarge()
        && (!mayBeBorrowed || isForAnyThread(inbox.peek()))
        && (event = inbox.poll()) != null) {
      hear(event, now);
      heard++;
    }
    // Not those that only wait for the disk: a unit may have thousands, and there are many drains.
    List<ChunkSlot> stirred = draft.stirred();
    for (int i = 0; i < stirred.size(); i++) {
      ChunkSlot cell = stirred.get(i);
      cell.core().endOfDrain(now, effects);
      sort(cell, now);
    }
    publish(stirred);
    stirred.forEach(ChunkSlot::settle);
    stirred.clear();
    doAtOnce();
    commit();
    // Who cannot go on before the disk is done goes on then.
    if (!inbox.isEmpty() && !draft.isLarge()) {
      inbox.wake();
    }
  }

  /** False if there is none: what comes right now has not been looked at. */
  private boolean isForAnyThread(@Nullable ShardEvent event) {
    return event != null && !event.lengthy() && (event.onlyIfHeld() || cells.holds(event.chunk()));
  }

  private void hear(ShardEvent event, long now) {
    ChunkSlot cell = cells.hearerOf(event);
    if (cell != null) {
      touch(cell);
      event.step().on(cell.core(), now, effects);
      sort(cell, now);
    }
  }

  private void touch(ChunkSlot cell) {
    if (cell.touch()) {
      draft.cells().add(cell);
    }
    if (cell.stir()) {
      draft.stirred().add(cell);
    }
  }

  /** What is for the disk goes into the unit, what is for the core to the core, the rest waits. */
  private void sort(ChunkSlot cell, long now) {
    while (!effects.isEmpty()) {
      for (Effect each : effects.take()) {
        if (each instanceof Effect.Persist persist) {
          persist.changes().forEach(draft.unit()::add);
          persist.then().forEach(then -> draft.onceDurable().add(new PendingEffect(cell, then)));
        } else if (each instanceof Effect.OwnVote vote) {
          touch(cell);
          cell.core().onOwnVote(vote, now, effects);
        } else {
          atOnce.add(new PendingEffect(cell, each));
        }
      }
    }
  }

  /** Before anybody is told: readers may know of it earlier, never later. */
  private void publish(List<ChunkSlot> changed) {
    for (ChunkSlot each : changed) {
      ReplicaView view = each.core().view();
      if (view.state() != ReplicaState.ABSENT) {
        views.publish(view);
      } else {
        views.release(view);
      }
    }
  }

  private void doAtOnce() {
    List<PendingEffect> now = atOnce;
    atOnce = new ArrayList<>();
    for (PendingEffect each : now) {
      runner.run(each.cell().core().chunk(), each.effect());
    }
  }

  private void commit() {
    if (storing != null) {
      return;
    }
    PendingWrite full = draft;
    draft = new PendingWrite();
    full.cells().forEach(ChunkSlot::untouch);
    if (full.isEmpty()) {
      full.cells().forEach(cells::forgetIfDone);
      return;
    }
    storing = full;
    storingSinceNanos = clock.nanos();
    full.cells().forEach(each -> each.core().storing());
    if (full.unit().isEmpty()) {
      // It waited for the unit before, which is durable.
      durable();
    } else {
      committer.commit(loop, full.unit(), this);
    }
  }

  private PendingWrite stored() {
    PendingWrite done = Objects.requireNonNull(storing, "the committer had nothing");
    storing = null;
    storingSinceNanos = NOT_STORING;
    return done;
  }

  @Override
  public void durable() {
    long now = clock.nanos();
    long since = storingSinceNanos;
    PendingWrite done = stored();
    fencingForSpace = false;
    if (!done.unit().isEmpty()) {
      meter.unitDurable(done.unit().changes().size(), done.unit().payloadBytes(), now - since);
    }
    done.unit().changes().forEach(folds::stored);
    for (ChunkSlot each : done.cells()) {
      each.core().persisted();
      if (each.isTouched()) {
        // That its last unit is durable counts as something it heard.
        touch(each);
      }
    }
    done.onceDurable().forEach(each -> perform(each, now));
    publish(done.cells());
    publish(draft.stirred());
    doAtOnce();
    done.cells().forEach(cells::forgetIfDone);
    if (!draft.cells().isEmpty() || !draft.isEmpty() || !inbox.isEmpty()) {
      drain(true);
    }
  }

  private void perform(PendingEffect todo, long now) {
    if (todo.effect() instanceof Effect.OwnVote vote) {
      touch(todo.cell());
      todo.cell().core().onOwnVote(vote, now, effects);
    } else {
      atOnce.add(todo);
    }
    sort(todo.cell(), now);
  }

  @Override
  public void full(StoreFull full) {
    if (fencingForSpace) {
      host.faults().fatal("the store has no room for a fence, though it reserves some", full);
      return;
    }
    long now = clock.nanos();
    PendingWrite refused = stored();
    LOG.warn("no room for {} bytes: {}", refused.unit().payloadBytes(), full.getMessage());
    fencingForSpace = true;
    PendingWrite behind = draft;
    draft = new PendingWrite();
    behind.cells().forEach(ChunkSlot::untouch);
    takeBack(refused.cells(), now);
    takeBack(behind.cells(), now);
    publish(draft.cells());
    doAtOnce();
    commit();
    if (storing == null) {
      fencingForSpace = false;
    }
    inbox.wake();
  }

  private void takeBack(List<ChunkSlot> notStored, long now) {
    for (ChunkSlot each : notStored) {
      if (!each.isTouched()) {
        touch(each);
        each.core().storeFull(effects);
        sort(each, now);
      }
    }
  }

  @Override
  public void failed(StoreFailed failed) {
    host.faults().fatal("a write to the store failed, and its outcome is unknown", failed);
  }

  /**
   * Ends the loop after what it is doing now, and the committer after what that is writing; then
   * runs this. What was heard and not committed yet is dropped, as a crash would: nobody was
   * answered.
   */
  void close(Runnable closed) {
    loop.execute(
        () -> {
          loop.close();
          committer.close(closed);
        });
  }

  /** For how long the committer has had its unit; 0 while it has none. On any thread. */
  long storingNanos() {
    long since = storingSinceNanos;
    return since == NOT_STORING ? 0 : clock.nanos() - since;
  }

  long waitingBytes() {
    return inbox.waitingBytes();
  }

  int waitingRequests() {
    return inbox.waitingRequests();
  }
}
