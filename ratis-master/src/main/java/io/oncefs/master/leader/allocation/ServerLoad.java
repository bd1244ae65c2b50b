package io.oncefs.master.leader.allocation;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.Placement;
import io.oncefs.master.policy.Placement.Site;
import io.oncefs.protocol.AdminState;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.Entropy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tracks the load of each chunkserver, and chooses chunkservers for new chunks by it. */
public final class ServerLoad {
  private final Proposer proposer;
  private final TableViews views;
  private final Liveness liveness;
  private final Clock clock;
  private final Entropy entropy;
  private final PendingPlacements choices = new PendingPlacements();
  private OpenChunkCounts load = new OpenChunkCounts();

  /** What will be known once all chunks are counted: so far those before {@link #countedTo}. */
  private OpenChunkCounts counting = new OpenChunkCounts();

  /** Null while no count is under way. */
  private @Nullable ChunkId countedTo;

  public ServerLoad(
      Proposer proposer, TableViews views, Liveness liveness, Clock clock, Entropy entropy) {
    this.proposer = proposer;
    this.views = views;
    this.liveness = liveness;
    this.clock = clock;
    this.entropy = entropy;
  }

  /**
   * Counts anew, some chunks at each call; what was counted before holds until all are.
   *
   * @param from where these begin, which is where the last ones ended; null for the oldest chunk
   * @param open open chunks in their order
   * @param end those from this one on are left for the next call; null if there are no more
   */
  void count(@Nullable ChunkId from, List<ChunkRow> open, @Nullable ChunkId end) {
    if (from == null) {
      counting = new OpenChunkCounts();
    }
    open.stream()
        .filter(row -> end == null || row.id().compareTo(end) < 0)
        .forEach(row -> counting.add(row.replicas().stream().map(Replica::store).toList()));
    countedTo = end;
    if (end == null) {
      load = counting;
    }
  }

  /** One more open chunk, on these stores, the primary first. */
  void opened(FileId file, ChunkId chunk, List<StoreId> stores) {
    choices.drop(file);
    load.add(stores);
    if (isCounted(chunk)) {
      counting.add(stores);
    }
  }

  /** One open chunk less, on these stores, the primary first; on none if it never began. */
  void sealed(ChunkId chunk, List<StoreId> stores) {
    load.remove(stores);
    if (isCounted(chunk)) {
      counting.remove(stores);
    }
  }

  /** Whether the count that is under way has passed it. */
  private boolean isCounted(ChunkId chunk) {
    return countedTo != null && chunk.compareTo(countedTo) < 0;
  }

  /**
   * Places for the next tail of a file. If there are too few, those that are in maintenance and
   * still run will do: such a tail may lose a replica soon, but without it nobody could append.
   *
   * @param from where its last chunk is, if that is open until then
   */
  List<Candidate> choose(RowSource rows, FileId file, List<StoreId> from, Placement.Wish wish) {
    choices.drop(file);
    List<Site> live = live(rows);
    if (Placement.chunkservers(live.stream().filter(each -> isGood(each, wish))) < wish.minimum()) {
      live = live(rows, duty -> duty.acceptsNewReplicas() || duty == AdminState.MAINTENANCE);
    }
    List<Candidate> chosen = Placement.choose(live, wish, entropy.nextLong());
    choices.add(file, chosen.stream().map(Candidate::store).toList(), from, clock.nanos());
    return chosen;
  }

  private static boolean isGood(Site site, Placement.Wish wish) {
    return site.trusted() && site.hasRoom(wish.capacityBytes());
  }

  /** The servers that take new replicas and whose leases run. */
  List<Site> live(RowSource rows) {
    return live(rows, AdminState::acceptsNewReplicas);
  }

  private List<Site> live(RowSource rows, Predicate<AdminState> duties) {
    List<Site> sites = new ArrayList<>();
    long now = clock.nanos();
    OpenChunkCounts chosen = choices.load(now);
    ServerList roster = views.roster(rows);
    for (ServerRow server : roster.servers()) {
      HeartbeatReport beat = liveness.lastBeat(server.store());
      if (beat != null
          && duties.test(roster.duty(server.store()).at(proposer.ledMillis()))
          && liveness.isLive(server.store(), now)) {
        sites.add(
            new Site(
                server,
                liveness.isTrusted(server, now),
                liveness.isSettled(server.store(), now),
                beat.freeBytes(),
                Math.max(0, load.replicas(server.store()) + chosen.replicas(server.store())),
                Math.max(0, load.primaries(server.store()) + chosen.primaries(server.store()))));
      }
    }
    return sites;
  }
}
