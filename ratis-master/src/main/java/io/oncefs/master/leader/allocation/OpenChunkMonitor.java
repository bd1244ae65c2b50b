package io.oncefs.master.leader.allocation;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.OverdueChunk;
import io.oncefs.master.policy.Placement;
import io.oncefs.master.policy.Placement.Target;
import io.oncefs.master.policy.TailPolicy;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scans the open chunks continuously on the leader, a few at a time. It finds the chunks that must
 * be sealed, and has {@link ServerLoad} count the load of each chunkserver.
 */
public final class OpenChunkMonitor {
  /**
   * At five steps a second, the scan must seal more chunks than clients can open, or open chunks
   * would pile up.
   */
  private static final int OVERDUE_PER_STEP = 250;

  /** The shortest pause between two passes over all open chunks. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** While nothing is overdue, the pause is at least this multiple of the time of a pass. */
  private static final int PAUSE_FACTOR = 50;

  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final Proposer proposer;
  private final Liveness liveness;
  private final ServerLoad serverLoad;
  private final Clock clock;
  private final Predicate<ChunkId> sealing;
  private long dueNanos;

  /** The time that the steps of this pass have taken. */
  private long passNanos;

  private boolean passFoundOverdue;

  /** The chunk at which the next step starts; null for the oldest. */
  private @Nullable ChunkId next;

  private Tally partialTally = Tally.NONE;

  /** The result of the last complete pass; null before the first one ends. */
  private @Nullable Tally tally;

  /**
   * Counts the problems that one pass found.
   *
   * @param underReplicated open chunks with fewer replicas than they could have
   * @param unavailable open chunks of existing files whose replicas are all on chunkservers with
   *     expired leases
   * @param crowded open chunks that could be in more racks
   */
  public record Tally(long underReplicated, long unavailable, long crowded) {
    public static final Tally NONE = new Tally(0, 0, 0);

    Tally plus(Tally more) {
      return new Tally(
          underReplicated + more.underReplicated,
          unavailable + more.unavailable,
          crowded + more.crowded);
    }
  }

  /**
   * @param sealing whether a chunk is already being sealed
   */
  public OpenChunkMonitor(
      Proposer proposer,
      Liveness liveness,
      ServerLoad serverLoad,
      Clock clock,
      Predicate<ChunkId> sealing) {
    this.proposer = proposer;
    this.liveness = liveness;
    this.serverLoad = serverLoad;
    this.clock = clock;
    this.sealing = sealing;
  }

  /** Restarts the scan immediately at the oldest chunk. */
  public void begin() {
    next = null;
    tally = null;
    scanSoon();
  }

  /** Makes the next step due immediately. */
  public void scanSoon() {
    dueNanos = clock.nanos();
  }

  /** Returns the result of the last complete pass, or null before the first one ends. */
  public @Nullable Tally tally() {
    return tally;
  }

  public boolean isDue() {
    return clock.nanos() - dueNanos >= 0;
  }

  /**
   * Scans the next open chunks, and returns those that must be sealed.
   *
   * @param chunksMax the most chunks to scan
   * @param max the most chunks to return; at least 1
   */
  public List<OverdueChunk> scan(RowSource rows, int chunksMax, int max) {
    long startNanos = clock.nanos();
    int wanted = Math.min(max, OVERDUE_PER_STEP);
    List<ChunkRow> open = new ChunkIndex(rows).open(next, chunksMax);
    List<ChunkRow> idle = open.stream().filter(row -> !sealing.test(row.id())).toList();
    TailPolicy policy = policy(rows);
    List<OverdueChunk> overdue = policy.overdue(idle, wanted);
    ChunkId last = open.size() < chunksMax ? null : open.get(open.size() - 1).id();
    if (overdue.size() == wanted) {
      ChunkRow lastOverdue = new ChunkIndex(rows).existing(overdue.get(wanted - 1).chunk());
      // Later chunks may be just as urgent. Those that only have to move can wait for the next
      // pass.
      if (policy.isUrgent(lastOverdue)) {
        last = lastOverdue.id();
      }
    }
    ChunkId end = last == null ? null : new ChunkId(last.value() + 1);
    serverLoad.count(next, open, end);
    List<ChunkRow> scanned =
        open.stream().filter(row -> end == null || row.id().compareTo(end) < 0).toList();
    partialTally = (next == null ? Tally.NONE : partialTally).plus(tally(scanned, overdue, policy));
    if (end == null) {
      tally = partialTally;
    }
    if (next == null) {
      passNanos = 0;
      passFoundOverdue = false;
    }
    passNanos += clock.nanos() - startNanos;
    passFoundOverdue |= !overdue.isEmpty();
    next = end;
    dueNanos = clock.nanos() + (end == null ? pauseNanos() : 0);
    return overdue;
  }

  private long pauseNanos() {
    return passFoundOverdue
        ? PAUSE_NANOS
        : Math.max(PAUSE_NANOS, Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * passNanos));
  }

  private Tally tally(List<ChunkRow> scanned, List<OverdueChunk> overdue, TailPolicy policy) {
    long toSeal =
        overdue.stream().filter(each -> TailPolicy.isUnderReplicated(each.reason())).count();
    long beingSealed =
        scanned.stream()
            .filter(row -> sealing.test(row.id()) && policy.isUnderReplicated(row))
            .count();
    return new Tally(
        toSeal + beingSealed,
        scanned.stream().filter(policy::isUnavailable).count(),
        scanned.stream().filter(policy::isCrowded).count());
  }

  private TailPolicy policy(RowSource rows) {
    FileTree tree = new FileTree(rows);
    Registry registry = new Registry(rows);
    long now = clock.nanos();
    List<Target> trusted = serverLoad.live(rows).stream().filter(Target::trusted).toList();
    Map<Long, Integer> serversByCapacity = new HashMap<>();
    Map<Long, Integer> racksByCapacity = new HashMap<>();
    return new TailPolicy(
        registry::row,
        chunk -> tree.isLive(chunk.file()) ? tree.row(chunk.file()) : null,
        (StoreId store) -> liveness.isExpired(store, now),
        store -> registry.adminState(store).at(proposer.clusterTimeMillis()),
        chunk ->
            serversByCapacity.computeIfAbsent(
                chunk.capacity(), bytes -> countServersWithSpace(trusted, bytes)),
        chunk ->
            racksByCapacity.computeIfAbsent(
                chunk.capacity(), bytes -> countRacksWithSpace(trusted, bytes)),
        new ChunkIndex(rows)::mayHoldLostRounds);
  }

  private static int countServersWithSpace(List<Target> servers, long capacityBytes) {
    return Placement.chunkservers(servers.stream().filter(target -> target.hasRoom(capacityBytes)));
  }

  private static int countRacksWithSpace(List<Target> servers, long capacityBytes) {
    return Placement.racks(
        servers.stream().filter(target -> target.hasRoom(capacityBytes)).map(Target::server));
  }
}
