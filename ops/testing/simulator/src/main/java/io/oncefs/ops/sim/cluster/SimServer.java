package io.oncefs.ops.sim.cluster;

import io.oncefs.chunk.ChunkNode;
import io.oncefs.chunk.NodeSettings;
import io.oncefs.chunk.core.context.DirectWriteSettings;
import io.oncefs.chunk.core.context.WriterTableLimits;
import io.oncefs.chunk.core.writers.WriterExpiry;
import io.oncefs.chunk.engine.EngineMeter;
import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.chunk.engine.SharedWriterTableBudget;
import io.oncefs.chunk.maintenance.CopySettings;
import io.oncefs.chunk.maintenance.ScrubSettings;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.chunk.tier.UploadHistory;
import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.CopySlots;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.rpc.ChunkService;
import io.oncefs.runtime.FaultHandler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A chunkserver and its disk. */
public final class SimServer extends SimNode {
  /** Larger than any run needs, but small enough that a few chunks affect placement. */
  private static final long CAPACITY_BYTES = 256L << 20;

  /** The fraction of the capacity at which balancing starts, which is a chunk or two. */
  static final double BALANCE_THRESHOLD = 0.0004;

  private static final long SECOND = 1_000_000_000L;

  /**
   * Short enough for writers to expire within a run. It is longer than a random-id writer's
   * delivery timeout plus the longest network delay, even on a clock that runs twice as fast.
   */
  private static final WriterExpiry WRITER_EXPIRY =
      new WriterExpiry(70 * SECOND, 90 * SECOND, SECOND / 10);

  /** Small enough that a table of two writers counts as large. */
  public static final WriterTableLimits TABLES =
      new WriterTableLimits(64L << 10, 600, 100, SECOND / 2, SECOND, 20 * SECOND);

  /** Grants direct writes early, and for long enough to suit the simulated latencies. */
  private static final DirectWriteSettings DIRECT_WRITES = new DirectWriteSettings(1, 5_000_000);

  /** Frequent enough to find unread damage before the run ends. */
  private static final ScrubSettings SCRUB = new ScrubSettings(64L << 20, 20 * SECOND);

  /** Gives a chunk several blocks and pages, and a cache that holds few of them. */
  private static final TierSettings TIERS = new TierSettings("", Long.MAX_VALUE, 40_000, 5_000);

  private final SimCluster cluster;
  private final FaultHandler faults;
  private final int number;
  private MemoryDisk disk;
  private UploadHistory uploads = UploadHistory.inMemory();
  private StoreId id;
  private final Set<ChunkId> withLostBatches = new HashSet<>();
  private @Nullable ChunkStore store;
  private @Nullable ChunkNode running;
  private @Nullable SharedWriterTableBudget tables;
  private long tableMemoryTaken;

  SimServer(SimCluster cluster, StoreId id, int number, double clockRate, FaultHandler faults) {
    super(cluster.network, "c" + number + ":1", clockRate, faults);
    this.cluster = cluster;
    this.faults = faults;
    this.number = number;
    this.id = id;
    this.disk = new MemoryDisk(cluster.id, id);
    disk.setCapacity(CAPACITY_BYTES);
  }

  public StoreId id() {
    return id;
  }

  /** Returns its rack, or an empty string if the cluster has none. */
  public String rack() {
    return cluster.rackOf(number);
  }

  public ChunkStore store() {
    ChunkStore open = store;
    Checks.invariant(open != null, "%s is not running", address);
    return open;
  }

  /** Returns the open replicas on its disk. */
  public List<StoredReplica> openReplicas() {
    List<StoredReplica> open = new ArrayList<>();
    try {
      store()
          .forEachReplica(each -> {
            if (each.phase() == StoredReplica.Phase.OPEN) {
              open.add(each);
            }
          });
    } catch (StoreException unreadable) {
      Checks.invariant(false, "an in-memory disk failed to read: %s", unreadable);
    }
    return open;
  }

  /** Whether its disk holds a sealed replica of the chunk. */
  public boolean isSealed(ChunkId chunk) {
    StoredReplica replica = replica(chunk);
    return replica != null && replica.phase() == StoredReplica.Phase.SEALED;
  }

  /** Returns its replica of the chunk, or null. */
  public @Nullable StoredReplica replica(ChunkId chunk) {
    try {
      return store().replica(chunk);
    } catch (StoreException unreadable) {
      throw new IllegalStateException("an in-memory disk failed to read", unreadable);
    }
  }

  public void fillDisk() {
    disk.setCapacity(0);
  }

  public void freeDisk() {
    disk.setCapacity(CAPACITY_BYTES);
  }

  /** Gives a stopped server an empty disk, which makes it a new store. */
  public void replaceDisk(StoreId freshId) {
    Checks.invariant(!isUp(), "%s runs on the disk that is to be replaced", address);
    id = freshId;
    disk = new MemoryDisk(cluster.id, freshId);
    uploads = UploadHistory.inMemory();
    disk.setCapacity(CAPACITY_BYTES);
  }

  /** Removes the batches from this LSN onwards from a stopped server's replica. */
  public void loseBatches(ChunkId chunk, long fromLsn) {
    Checks.invariant(!isUp(), "%s runs on the disk that is to be damaged", address);
    disk.loseBatches(chunk, fromLsn);
    withLostBatches.add(chunk);
  }

  /** Removes a replica without the server noticing. */
  public void lose(ChunkId chunk) {
    disk.lose(chunk);
  }

  /** Corrupts one byte of a replica. */
  public void damage(ChunkId chunk, long offset) {
    disk.damage(chunk, offset);
  }

  /** Uses up this much of the memory for writer tables. */
  public void takeTableMemory(long bytes) {
    SharedWriterTableBudget running = tables;
    Checks.invariant(running != null, "%s is not running", address);
    running.add(bytes);
    tableMemoryTaken += bytes;
  }

  /** Releases all memory that {@link #takeTableMemory} took since the server started. */
  public void releaseTableMemory() {
    SharedWriterTableBudget running = tables;
    if (running != null) {
      running.add(-tableMemoryTaken);
      tableMemoryTaken = 0;
    }
  }

  /** Returns the replicas with corrupt bytes. */
  public Set<ChunkId> corruptReplicas() {
    return disk.damaged();
  }

  /**
   * Whether a fault removed batches of the chunk from this disk, in which case the checks excuse
   * the replica.
   */
  public boolean hasLostBatches(ChunkId chunk) {
    return withLostBatches.contains(chunk);
  }

  @Override
  void boot(SimProcess started) {
    ChunkStore opened =
        new WatchedStore(disk.open(), cluster.oracle, cluster.durabilityOracle, cluster.coverage());
    store = opened;
    cluster.coverage().started(opened.store(), opened.generation());
    SimCommitter committer = new SimCommitter(network.scheduler, started.host(), opened);
    ChunkNode node =
        new ChunkNode(
            started.host(),
            network.chunkCalls(started),
            network.masterCalls(started),
            opened,
            cluster.bucket,
            uploads,
            cluster.keys,
            new SimFragments(cluster, address),
            shard -> committer,
            settings(),
            new EngineMeter.Silent() {
              @Override
              public void requestDelayed() {
                cluster.coverage().counts().hit(CoverageProbe.FLOOD_APPEND_DELAYED);
              }
            },
            reason -> faults.fatal(address + " was refused", new IllegalStateException(reason)));
    running = node;
    tables = node.tables();
    tableMemoryTaken = 0;
    StoreId served = id;
    started.serve(
        (ChunkService)
            (caller, target, request, answer) -> {
              if (request instanceof ChunkRequest.UploadImage upload
                  && upload.id().attempt() % 4 == 0) {
                cluster.bucket.afterFirstRead(upload, () -> repeat(upload));
              }
              node.handle(
                  caller,
                  target,
                  request,
                  request instanceof ChunkRequest.Verify
                      ? notingVerdict(served, request.chunk(), answer)
                      : answer);
            });
    node.start();
  }

  /**
   * Delivers a duplicate of an order while its object is verified. The network alone rarely does.
   */
  private void repeat(ChunkRequest.UploadImage upload) {
    if (running != null && isRunning()) {
      running.handle(
          CallContext.UNAUTHENTICATED,
          id,
          upload,
          reply ->
              cluster
                  .coverage()
                  .counts()
                  .hitIf(
                      reply instanceof ChunkReply.Refused refused
                          && refused.detail() == ChunkRequest.TierTask.ALREADY_BEGUN,
                      CoverageProbe.IMAGE_REPEATED));
    }
  }

  /** Delivers a delayed request, whose sender no longer waits for the reply. */
  public void receive(ChunkRequest request) {
    if (running != null && isRunning()) {
      running.handle(CallContext.UNAUTHENTICATED, id, request, reply -> {});
    }
  }

  private Consumer<ChunkReply> notingVerdict(
      StoreId served, ChunkId chunk, Consumer<ChunkReply> answer) {
    return reply -> {
      if (reply instanceof ChunkReply.Done) {
        cluster.verified.add(new ReplicaKey(served, chunk.value()));
      }
      answer.accept(reply);
    };
  }

  private NodeSettings settings() {
    NodeSettings defaults = NodeSettings.of(cluster.masterAddresses, address).withRack(rack());
    NodeSettings tuned =
        defaults
            .withCore(
                defaults
                    .core()
                    .withWriterExpiry(WRITER_EXPIRY)
                    .withTables(TABLES)
                    .withDirectWrites(DIRECT_WRITES))
            .withTiers(TIERS);
    if (cluster.manyLogs) {
      tuned = tuned.withCore(tuned.core().withCommitNotice(5 * SECOND));
    } else {
      CopySettings usual = tuned.copies();
      tuned =
          tuned.withCopies(
              new CopySettings(usual.concurrency(), CopySlots.BY_COUNT, usual.bytesPerSecond()));
    }
    if (cluster.smallQueues) {
      EngineSettings engine = tuned.engine();
      tuned =
          tuned.withEngine(
              new EngineSettings(
                  engine.shards(),
                  engine.readers(),
                  engine.queueBytes(),
                  SimCluster.SMALL_QUEUE_REQUESTS));
    }
    return cluster.disksCorrupt ? tuned.withScrub(SCRUB) : tuned;
  }

  @Override
  void crash() {
    disk.crash();
    store = null;
    tables = null;
  }
}
