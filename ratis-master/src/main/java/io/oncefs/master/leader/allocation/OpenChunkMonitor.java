package io.oncefs.master.leader.allocation;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.OverdueChunk;
import io.oncefs.master.policy.Placement;
import io.oncefs.master.policy.Placement.Site;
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
  /** Five looks a second have to end more than clients can begin: else open chunks pile up. */
  private static final int OVERDUE_PER_LOOK = 250;

  /** From one round to the next. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Proposer proposer;
  private final Liveness liveness;
  private final ServerLoad sites;
  private final Clock clock;
  private final Predicate<ChunkId> sealing;
  private long dueNanos;

  /** Where the next look begins; null for the oldest chunk. */
  private @Nullable ChunkId next;

  private Tally counting = Tally.NONE;

  /** Null before the end of the first round. */
  private @Nullable Tally tally;

  /**
   * What the open chunks of a round lack.
   *
   * @param shortOnes with fewer replicas than they could have
   * @param unavailable of files that are there, with no replica on a server that may be alive
   */
  public record Tally(long shortOnes, long unavailable) {
    public static final Tally NONE = new Tally(0, 0);

    Tally plus(Tally more) {
      return new Tally(shortOnes + more.shortOnes, unavailable + more.unavailable);
    }
  }

  /**
   * @param sealing whether a chunk is being sealed already
   */
  public OpenChunkMonitor(
      Proposer proposer,
      Liveness liveness,
      ServerLoad sites,
      Clock clock,
      Predicate<ChunkId> sealing) {
    this.proposer = proposer;
    this.liveness = liveness;
    this.sites = sites;
    this.clock = clock;
    this.sealing = sealing;
  }

  /** Begins with the oldest chunk, at once. */
  public void begin() {
    next = null;
    tally = null;
    hasten();
  }

  /** Something has changed: the next look is due now. */
  public void hasten() {
    dueNanos = clock.nanos();
  }

  /** What they lacked when all were looked at last; null before that. */
  public @Nullable Tally tally() {
    return tally;
  }

  public boolean isDue() {
    return clock.nanos() - dueNanos >= 0;
  }

  /**
   * Looks at some chunks; the next look goes on behind them.
   *
   * @param chunksMax how many
   * @param max how many that have to end there is room for, at least one
   */
  public List<OverdueChunk> look(RowSource rows, int chunksMax, int max) {
    int wanted = Math.min(max, OVERDUE_PER_LOOK);
    List<ChunkRow> open = new ChunkIndex(rows).open(next, chunksMax);
    List<ChunkRow> idle = open.stream().filter(row -> !sealing.test(row.id())).toList();
    TailPolicy policy = policy(rows);
    List<OverdueChunk> overdue = policy.overdue(idle, wanted);
    ChunkId last = open.size() < chunksMax ? null : open.get(open.size() - 1).id();
    if (overdue.size() == wanted) {
      ChunkRow named = new ChunkIndex(rows).existing(overdue.get(wanted - 1).chunk());
      // What is behind it may be as urgent. What only has to leave can wait for the next round.
      last = policy.isUrgent(named) ? named.id() : last;
    }
    ChunkId end = last == null ? null : new ChunkId(last.value() + 1);
    sites.count(next, open, end);
    List<ChunkRow> seen =
        open.stream().filter(row -> end == null || row.id().compareTo(end) < 0).toList();
    counting = (next == null ? Tally.NONE : counting).plus(tally(seen, overdue, policy));
    if (end == null) {
      tally = counting;
    }
    next = end;
    dueNanos = clock.nanos() + (end == null ? PAUSE_NANOS : 0);
    return overdue;
  }

  private Tally tally(List<ChunkRow> seen, List<OverdueChunk> overdue, TailPolicy policy) {
    long toEnd = overdue.stream().filter(each -> TailPolicy.isShortNow(each.reason())).count();
    long ending =
        seen.stream().filter(row -> sealing.test(row.id()) && policy.isShortNow(row)).count();
    return new Tally(toEnd + ending, seen.stream().filter(policy::isUnavailable).count());
  }

  private TailPolicy policy(RowSource rows) {
    FileTree tree = new FileTree(rows);
    Registry registry = new Registry(rows);
    long now = clock.nanos();
    List<Site> trusted = sites.live(rows).stream().filter(Site::trusted).toList();
    Map<Long, Integer> rooms = new HashMap<>();
    return new TailPolicy(
        registry::row,
        chunk -> tree.isLive(chunk.file()) ? tree.row(chunk.file()) : null,
        (StoreId store) -> liveness.isExpired(store, now),
        store -> registry.duty(store).at(proposer.ledMillis()),
        chunk -> rooms.computeIfAbsent(chunk.capacity(), bytes -> room(trusted, bytes)));
  }

  private static int room(List<Site> sites, long capacityBytes) {
    return Placement.chunkservers(sites.stream().filter(site -> site.hasRoom(capacityBytes)));
  }
}
