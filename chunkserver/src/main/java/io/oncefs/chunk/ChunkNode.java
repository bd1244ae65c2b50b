package io.oncefs.chunk;

import io.oncefs.chunk.core.context.CoreMeter;
import io.oncefs.chunk.core.context.CoreSettings;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.context.WriterTableBudget;
import io.oncefs.chunk.engine.Committer;
import io.oncefs.chunk.engine.EffectSink;
import io.oncefs.chunk.engine.Engine;
import io.oncefs.chunk.engine.EngineMeter;
import io.oncefs.chunk.engine.SharedWriterTableBudget;
import io.oncefs.chunk.maintenance.ChunkIdBound;
import io.oncefs.chunk.maintenance.ClusterCheck;
import io.oncefs.chunk.maintenance.DamageReporter;
import io.oncefs.chunk.maintenance.HeartbeatSender;
import io.oncefs.chunk.maintenance.LeaderClient;
import io.oncefs.chunk.maintenance.Lease;
import io.oncefs.chunk.maintenance.MembershipListener;
import io.oncefs.chunk.maintenance.Registration;
import io.oncefs.chunk.maintenance.ReplicaCommandExecutor;
import io.oncefs.chunk.maintenance.ReplicaCopier;
import io.oncefs.chunk.maintenance.Scrubber;
import io.oncefs.chunk.maintenance.SealApplier;
import io.oncefs.chunk.maintenance.SpaceReclaimer;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.protocol.CallListener;
import io.oncefs.protocol.ChunkCalls;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.ChunkRequest.OpenChunk;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.ChunkService;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterCalls;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.ReadAnswer;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One chunkserver over the seams to the outside: the same class runs in production and, in one
 * thread, in the simulator. It owns its loops and nothing else; the store is closed by whoever
 * opened it, after {@link #close} has said that nothing runs any more.
 */
public final class ChunkNode implements ChunkService {
  /** Requests that this server sends to itself, also on behalf of a master that it has asked. */
  private static final CallContext SELF =
      new CallContext("this server", Set.of(Role.CHUNKSERVER, Role.MASTER));

  private static final Logger LOG = LoggerFactory.getLogger(ChunkNode.class);

  /** The floor is raised on disk in steps: each step is a sync, and nothing waits for it. */
  private static final long FLOOR_STEP = 1_024;

  private final ChunkStore store;
  private final ChunkCalls calls;
  private final NodeSettings settings;
  private final SharedWriterTableBudget tables;
  private final Engine engine;
  private final EventLoop control;
  private final LeaderClient leader;
  private final ChunkIdBound ids;
  private final Clock clock;
  private final Lease lease;
  private final HeartbeatSender heartbeats;
  private final Registration registration;
  private final ClusterCheck clusterCheck;
  private final SpaceReclaimer reclaiming;
  private final ReplicaCommandExecutor orders;
  private final DamageReporter damage;
  private final Scrubber scrub;
  private final Members members = new Members();
  private final Consumer<String> onRejected;
  private volatile boolean registered;
  private volatile boolean closed;
  private volatile @Nullable String rejection;

  /**
   * @param committers gives each shard its own, by number
   * @param onRejected hears, at most once, why the masters will never take this server: a wrong
   *     cluster, an outdated copy of a store
   */
  public ChunkNode(
      Host host,
      ChunkCalls calls,
      MasterCalls masters,
      ChunkStore store,
      IntFunction<Committer> committers,
      NodeSettings settings,
      EngineMeter meter,
      Consumer<String> onRejected) {
    this.store = store;
    this.calls = calls;
    this.settings = settings;
    this.onRejected = onRejected;
    this.control = host.newLoop("control");
    this.clock = host.clock();
    this.lease = new Lease(clock);
    this.leader = new LeaderClient(control, masters, settings.masters());
    this.ids = new ChunkIdBound(leader);
    this.registration = new Registration(control, leader, store, members);
    this.clusterCheck = new ClusterCheck(control, masters, store.cluster(), members);
    this.tables = new SharedWriterTableBudget(settings.core().tables());
    ServerContext here = new Here(meter, tables);
    this.engine = new Engine(host, store, committers, here, new Others(), meter, settings.engine());
    this.heartbeats =
        new HeartbeatSender(
            control,
            host,
            masters,
            store,
            engine::storingNanos,
            lease,
            members,
            registration,
            new SealApplier(control, engine),
            settings.heartbeatNanos());
    this.reclaiming = new SpaceReclaimer(host, store);
    ReplicaCopier copier =
        new ReplicaCopier(control, host, calls, store, engine, settings.copies());
    this.damage = new DamageReporter(control, leader, store.store(), engine::request);
    this.scrub = new Scrubber(host, store, settings.scrub(), damage::damaged);
    this.orders =
        new ReplicaCommandExecutor(
            control, leader, store, engine::drop, copier, reclaiming::dropped);
  }

  /**
   * Begins to serve. Every chunk that was open when this store's last process ended is fenced by
   * then, whatever its replica says: its generation is older. The master is asked to seal them.
   */
  public void start() {
    ChunkStore.Opening found = store.opening();
    ids.heardOf(Math.max(store.floor(), found.highestChunk()));
    found.unsealed().forEach(engine::restarted);
    clusterCheck.start(settings.masters());
    registration.start(settings.address(), settings.httpAddress(), settings.rack());
    heartbeats.start(settings.masters());
    scrub.start(found.highestChunk());
    // What an earlier process dropped may not have come back yet.
    reclaiming.dropped();
  }

  @Override
  public void handle(
      CallContext caller, StoreId target, ChunkRequest request, Consumer<ChunkReply> answer) {
    Refused refusal = refusal(caller, target, request);
    if (refusal != null) {
      answer.accept(refusal);
    } else if (request instanceof ListReplicas || ids.mayBeGiven(request.chunk())) {
      engine.request(request, answer);
    } else {
      answer.accept(
          new Refused(
              Code.UNAVAILABLE,
              0,
              "this server has not heard from the masters about "
                  + request.chunk()
                  + " yet; try again shortly"));
    }
  }

  @Override
  public void read(CallContext caller, StoreId target, Read request, ReadAnswer answer) {
    Refused refusal = refusal(caller, target, request);
    if (refusal != null) {
      answer.accept(refusal);
    } else {
      engine.read(request, answer);
    }
  }

  private @Nullable Refused refusal(CallContext caller, StoreId target, ChunkRequest request) {
    if (!caller.maySend(request)) {
      return new Refused(Code.PERMISSION_DENIED, 0, caller.refusal(request));
    }
    if (closed) {
      return new Refused(Code.UNAVAILABLE, 0, "this server is stopping; ask another one");
    }
    if (rejection != null) {
      // What it says of a chunk might count, and it may be a copy that lacks some of it.
      return new Refused(
          Code.UNAVAILABLE, 0, "the masters have refused this server; ask another one");
    }
    return target.equals(store.store())
        ? null
        : new Refused(
            Code.WRONG_STORE,
            0,
            "store " + store.store() + " answers here, not " + target + "; ask the master");
  }

  /** Takes nothing more, ends every loop after what it is doing, then runs {@code whenIdle}. */
  public void close(Runnable whenIdle) {
    closed = true;
    AtomicInteger busy = new AtomicInteger(2);
    Runnable one =
        () -> {
          if (busy.decrementAndGet() == 0) {
            whenIdle.run();
          }
        };
    reclaiming.close();
    scrub.close(one);
    control.execute(
        () -> {
          control.close();
          engine.close(one);
        });
  }

  /** What the writer tables of all chunks it leads take in memory. */
  public SharedWriterTableBudget tables() {
    return tables;
  }

  public NodeStatus status() {
    return new NodeStatus(
        store.cluster(),
        store.store(),
        store.generation(),
        registered,
        lease.holds(),
        lease.ageMillis(),
        engine.waitingRequests(),
        engine.waitingBytes(),
        TimeUnit.NANOSECONDS.toMillis(engine.storingNanos()),
        rejection);
  }

  /** What the cores know about this server. */
  private final class Here implements ServerContext {
    private final CoreMeter meter;
    private final StoreId storeId = store.store();
    private final Generation generation = store.generation();
    private final WriterTableBudget tables;

    Here(CoreMeter meter, WriterTableBudget tables) {
      this.meter = meter;
      this.tables = tables;
    }

    @Override
    public StoreId store() {
      return storeId;
    }

    @Override
    public Generation generation() {
      return generation;
    }

    @Override
    public long wallMillis() {
      return clock.wallMillis();
    }

    @Override
    public long floor() {
      return store.floor();
    }

    @Override
    public boolean registered() {
      return registered;
    }

    @Override
    public CoreMeter meter() {
      return meter;
    }

    @Override
    public CoreSettings settings() {
      return settings.core();
    }

    @Override
    public WriterTableBudget tables() {
      return tables;
    }
  }

  /** Where the shards' messages go. */
  private final class Others implements EffectSink {
    @Override
    public void send(
        Destination to,
        ChunkRequest request,
        long timeoutNanos,
        CallListener<ChunkReply> listener) {
      if (to.store().equals(store.store())) {
        handle(SELF, to.store(), request, listener::onReply);
      } else {
        calls.call(to, request, timeoutNanos, listener);
      }
    }

    @Override
    public void afterReading(Runnable task) {
      calls.afterReading(task);
    }

    @Override
    public void askMaster(MasterRequest request, Consumer<MasterReply> answer) {
      leader.ask(request, answer);
    }

    @Override
    public void damaged(ChunkId chunk) {
      damage.damaged(chunk);
    }

    @Override
    public void whole(ChunkId chunk) {
      damage.whole(chunk);
    }

    @Override
    public void openHere(ChunkDescription description) {
      handle(SELF, store.store(), new OpenChunk(description), ignored -> {});
    }
  }

  /** What is done about what the masters say. */
  private final class Members implements MembershipListener {
    @Override
    public void registered() {
      if (!registered && rejection == null) {
        LOG.info("registered: store {}, {}", store.store(), store.generation());
        registered = true;
      }
    }

    @Override
    public void rejected(String message) {
      if (rejection == null) {
        rejection = message;
        registered = false;
        LOG.error("the masters have refused this server: {}", message);
        onRejected.accept(message);
      }
    }

    @Override
    public void outdated(String message) {
      if (registered) {
        rejected(message);
      }
    }

    @Override
    public void floor(long floor) {
      ids.heardOf(floor);
      if (floor >= store.floor() + FLOOR_STEP) {
        engine.raiseFloor(floor);
      }
    }

    @Override
    public void ordersWait() {
      if (registered) {
        orders.attend();
      }
    }
  }
}
