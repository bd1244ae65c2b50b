package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.chunks.ReplicaDigests;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.CopyPlan;
import io.oncefs.master.model.command.StoredFragment;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.seal.SearchResult;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares each chunkserver's replica list with the tables (the census). The list is fetched page
 * by page, after each start of the chunkserver and periodically after that. Unknown replicas are
 * ordered deleted. Replicas that are missing or differ from the tables become suspects.
 *
 * <p>Both sides first compare {@link RangeDigests}, and only the ranges that differ are listed.
 * Everything is listed while the masters' digests are incomplete.
 *
 * <p>Confirmations report the changes between two comparisons, so a change never requires a full
 * list.
 */
public final class ChunkReportReconciler {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The most chunkservers that are listed concurrently, so that a few silent ones do not block the
   * rest.
   */
  private static final int CONCURRENT_MAX = 8;

  /**
   * A listing pauses for this multiple of a step's duration, so all listings together use a quarter
   * of the event loop.
   */
  private static final int PAUSE_FACTOR = 4 * CONCURRENT_MAX - 1;

  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

  /** The delay before a listing is repeated because its suspect replicas could not be checked. */
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The most replicas that one step compares from each side, which takes a few milliseconds. */
  private static final int REPLICAS_PER_STEP = 500;

  private final Proposer proposer;
  private final TableViews views;
  private final Liveness liveness;
  private final ChunkCalls calls;
  private final EventLoop loop;
  private final Clock clock;
  private final long periodNanos;
  private final BiConsumer<StoreId, ChunkId> reportSuspect;
  private final RestoredFragments restoredFragments;
  private final RestoredReplicas salvage;
  private final Map<StoreId, Listing> listings = new HashMap<>();

  private final LostTailFencer lostTails;
  private final DigestBackfill backfill;
  private final PostRestoreReplicas restoredReplicas = new PostRestoreReplicas();
  private long lastSequence;

  /** Receives the complete fragments that only the masters before a restore knew of. */
  public interface RestoredFragments {
    /** Returns false if the fragment must be listed again later. */
    boolean add(Fragment fragment, StoredFragment stored, @Nullable ChunkRow chunk);
  }

  /** Receives the listed replicas from before a restore that the tables do not list as valid. */
  public interface RestoredReplicas {
    void add(ChunkIndex index, Replica location, ReplicaSummary summary);
  }

  public ChunkReportReconciler(
      Proposer proposer,
      TableViews views,
      Liveness liveness,
      ChunkCalls calls,
      EventLoop loop,
      Clock clock,
      long periodMillis,
      BiConsumer<StoreId, ChunkId> reportSuspect,
      RestoredFragments restoredFragments,
      RestoredReplicas salvage) {
    this.salvage = salvage;
    this.proposer = proposer;
    this.views = views;
    this.liveness = liveness;
    this.calls = calls;
    this.loop = loop;
    this.clock = clock;
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
    this.reportSuspect = reportSuspect;
    this.restoredFragments = restoredFragments;
    this.lostTails = new LostTailFencer(calls, loop);
    this.backfill = new DigestBackfill(proposer, views);
  }

  /** Holds the findings of one step: replicas to delete, replicas to adopt, and tails to fence. */
  private record Findings(
      List<ChunkId> orphans, List<CopyPlan> adoptable, List<ChunkId> lostTails) {}

  /** Tracks the listing of one chunkserver in one generation. */
  private static final class Listing {
    private final Generation generation;
    private final CensusCursor cursor = new CensusCursor();

    /** The sequence number of this listing's latest start or resumption. */
    private long sequence;

    /** Whether a page is being fetched, or is scheduled after a pause. */
    private boolean inFlight;

    private boolean finished;

    /** Whether this or an earlier listing of the same generation has covered all chunks. */
    private boolean listed;

    private boolean reconciled;

    /** Whether a discrepancy remains unresolved. */
    private boolean unsettled;

    /** Whether another listing must follow at once. */
    private boolean again;

    private long finishedNanos;

    Listing(Generation generation) {
      this.generation = generation;
    }

    /** Starts a new listing, which keeps the flags of this one if the generation is unchanged. */
    Listing next(ServerRow server) {
      Listing next = new Listing(server.generation());
      next.reconciled = reconciled && generation.equals(server.generation());
      next.listed = listed && generation.equals(server.generation());
      return next;
    }

    void end(long nowNanos) {
      finished = true;
      finishedNanos = nowNanos;
    }
  }

  /** Starts the listings that are due. Call it every few hundred milliseconds. */
  public void tick() {
    backfill.tick();
    long now = clock.nanos();
    long inFlight = listings.values().stream().filter(each -> each.inFlight).count();
    for (ServerRow server : views.read(this::longestWaitingFirst)) {
      Listing listing = listings.get(server.store());
      boolean due =
          listing == null
              || !listing.generation.equals(server.generation())
              || (listing.finished
                  && (listing.again || now - listing.finishedNanos > intervalNanos(listing)));
      if (!liveness.isLive(server.store(), now) || inFlight >= CONCURRENT_MAX) {
        continue;
      }
      if (due) {
        listing = listing == null ? new Listing(server.generation()) : listing.next(server);
        listings.put(server.store(), listing);
      }
      if (listing != null && !listing.finished && !listing.inFlight) {
        inFlight++;
        listing.sequence = ++lastSequence;
        fetchPage(server, listing);
      }
    }
  }

  /**
   * Sorts the chunkservers by how long they have waited, because some may be due again before all
   * were listed.
   */
  private List<ServerRow> longestWaitingFirst(RowSource rows) {
    return new ChunkIndex(rows).hasValidReplicaIndex()
        ? views.serverList(rows).servers().stream()
            .sorted(Comparator.comparingLong(this::sequenceOf))
            .toList()
        : List.of();
  }

  private long sequenceOf(ServerRow server) {
    Listing listing = listings.get(server.store());
    return listing == null ? 0 : listing.sequence;
  }

  private long intervalNanos(Listing listing) {
    return listing.unsettled ? Math.min(periodNanos, RETRY_NANOS) : periodNanos;
  }

  public void end() {
    listings.clear();
    restoredReplicas.clear();
  }

  /**
   * Returns the known replicas of a restored open chunk. No chunkserver counts as listed until this
   * node has listened for heartbeats for one lease. The search also waits for an unregistered
   * chunkserver that sends heartbeats, because one that joined after the backup must register
   * again.
   */
  public SearchResult search(ChunkId chunk) {
    long now = clock.nanos();
    boolean listened = liveness.hasListened(now);
    return restoredReplicas.search(
        chunk,
        views.read(views::serverList),
        server -> listened && isListed(server),
        store -> liveness.isExpired(store, now),
        liveness.unregistered(now));
  }

  /** Returns the chunkservers that have yet to list their replicas, as {@link #search} does. */
  public SearchResult unlisted() {
    return search(new ChunkId(Long.MAX_VALUE));
  }

  /** Has every chunkserver listed again, and counts none as listed until then. */
  public void forgetListings() {
    listings.clear();
  }

  private boolean isListed(ServerRow server) {
    Listing listing = listings.get(server.store());
    return listing != null && listing.listed && listing.generation.equals(server.generation());
  }

  /**
   * Schedules another listing of a store, because a suspect replica was dropped from the queue or a
   * fence failed.
   */
  public void requestNewReport(StoreId store) {
    Listing listing = listings.get(store);
    if (listing != null) {
      listing.unsettled = true;
      listing.reconciled = false;
    }
  }

  /** Has every chunkserver listed again soon. */
  public void listAllAgain() {
    listings.values().forEach(each -> each.again = true);
  }

  /**
   * Whether the chunkserver was completely listed in its current generation, with no unresolved
   * discrepancy.
   */
  public boolean isReconciled(ServerRow server) {
    Listing listing = listings.get(server.store());
    return listing != null && listing.reconciled && listing.generation.equals(server.generation());
  }

  private void fetchPage(ServerRow server, Listing listing) {
    listing.inFlight = true;
    boolean digests = !listing.cursor.mustList() && views.read(ReplicaDigests::areComplete);
    calls.call(
        new Destination(server.store(), server.address()),
        new ListReplicas(new ChunkId(listing.cursor.from()), REPLICAS_PER_STEP, digests),
        TIMEOUT_NANOS,
        CallListener.of(
            reply -> loop.execute(() -> onPage(server, listing, reply)),
            (failure, detail) -> loop.execute(() -> listing.inFlight = false)));
  }

  private boolean isCurrent(StoreId store, Listing listing) {
    return proposer.isLeader() && listings.get(store) == listing;
  }

  private void onPage(ServerRow server, Listing listing, ChunkReply reply) {
    StoreId store = server.store();
    listing.inFlight = false;
    if (!isCurrent(store, listing)) {
      return;
    }
    if (!(reply instanceof ChunkReply.Replicas || reply instanceof ChunkReply.Digests)) {
      if (reply instanceof ChunkReply.Refused refused && refused.code() == Code.CORRUPT) {
        // An immediate retry would fail in the same way.
        listing.end(clock.nanos());
      }
      return;
    }
    long startNanos = clock.nanos();
    Findings found =
        views.read(rows ->
            reply instanceof ChunkReply.Replicas page
                ? compare(rows, store, listing, page)
                : compare(rows, store, listing, (ChunkReply.Digests) reply));
    found.lostTails().forEach(each -> lostTails.fence(server, each, () -> requestNewReport(store)));
    if (!found.orphans().isEmpty()) {
      proposer.propose(new Command.DropOrphans(store, found.orphans()), answer -> {});
    }
    if (!found.adoptable().isEmpty()) {
      proposer.propose(new Command.PlanCopies(found.adoptable()), answer -> {});
    }
    listing.inFlight = true;
    loop.after(
        Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (clock.nanos() - startNanos)),
        () -> resume(server, listing));
  }

  private void resume(ServerRow server, Listing listing) {
    listing.inFlight = false;
    if (isCurrent(server.store(), listing)) {
      if (listing.finished) {
        tick();
      } else {
        fetchPage(server, listing);
      }
    }
  }

  /**
   * Compares one page with the tables, reports mismatched replicas as suspects, and advances the
   * listing.
   */
  private Findings compare(
      RowSource rows, StoreId store, Listing listing, ChunkReply.Replicas page) {
    long nextChunkId = Counters.read(rows, Counter.NEXT_CHUNK);
    List<ReplicaSummary> all = page.replicas();
    long end =
        page.complete() || all.isEmpty()
            ? nextChunkId
            : all.get(all.size() - 1).chunk().value() + 1;
    ChunkIndex index = new ChunkIndex(rows);
    List<ChunkId> expected =
        index.validOn(
            store,
            new ChunkId(listing.cursor.from()),
            new ChunkId(end),
            /* max= */ REPLICAS_PER_STEP + 1);
    long until =
        expected.size() > REPLICAS_PER_STEP ? expected.get(REPLICAS_PER_STEP).value() : end;
    Map<ChunkId, ReplicaSummary> reported = new HashMap<>();
    all.forEach(each -> reported.put(each.chunk(), each));
    for (ChunkId each : expected) {
      ReplicaSummary found = reported.remove(each);
      if (each.value() < until && !matchesSeal(index.existing(each), store, index, found)) {
        reportSuspect.accept(store, each);
      }
    }
    List<ReplicaSummary> unexpected =
        all.stream().filter(each -> reported.containsKey(each.chunk())).toList();
    Findings found = examine(rows, store, listing, unexpected, until);
    listing.cursor.advanceTo(until);
    if (listing.cursor.isAtEnd() || (until >= nextChunkId && page.complete())) {
      finish(listing);
    }
    return found;
  }

  /** Skips the ranges that agree, after examining their unsealed replicas. */
  private Findings compare(
      RowSource rows, StoreId store, Listing listing, ChunkReply.Digests page) {
    CensusCursor cursor = listing.cursor;
    cursor.compare(rows, store, page);
    List<ReplicaSummary> unsealed =
        page.unsealed().stream().filter(each -> cursor.agreesAt(each.chunk())).toList();
    Findings found =
        examine(rows, store, listing, unsealed, Counters.read(rows, Counter.NEXT_CHUNK));
    if (cursor.isAtEnd()) {
      finish(listing);
    }
    return found;
  }

  private void finish(Listing listing) {
    listing.listed = true;
    listing.reconciled = !listing.unsettled;
    listing.end(clock.nanos());
  }

  /** Decides what to do about replicas that the tables do not list as valid, up to a chunk id. */
  private Findings examine(
      RowSource rows, StoreId store, Listing listing, List<ReplicaSummary> all, long until) {
    ChunkIndex index = new ChunkIndex(rows);
    List<ChunkId> orphans = new ArrayList<>();
    List<CopyPlan> adoptable = new ArrayList<>();
    for (ReplicaSummary each : all) {
      restoredReplicas.record(index, new Replica(store, listing.generation), each);
      if (each.described() && each.fragment() == null && index.isRestored(each.chunk())) {
        salvage.add(index, new Replica(store, listing.generation), each);
      }
      if (each.chunk().value() < until && each.described() && isOrphan(rows, index, store, each)) {
        Fragment fragment = index.row(each.chunk()) == null ? each.fragment() : null;
        ChunkRow coded = fragment == null ? null : index.row(fragment.image().chunk());
        if (fragment != null
            && (coded != null || index.isLost(fragment.image().chunk()))
            && index.isSpared(each.chunk())
            && !new TierIndex(rows).hasImageSinceRestore(fragment.image().chunk())
            && each.state() == ReplicaState.SEALED) {
          StoredFragment stored =
              new StoredFragment(each.prepared(), new Replica(store, listing.generation));
          listing.unsettled |= !restoredFragments.add(fragment, stored, coded);
        } else if (isAdoptable(index, each)) {
          adoptable.add(new CopyPlan(each.chunk(), new Candidate(store, listing.generation)));
        } else if (fragment == null || !new TierIndex(rows).isBeingWritten(fragment)) {
          orphans.add(each.chunk());
        }
      }
    }
    List<ChunkId> lost =
        all.stream()
            .filter(each -> each.chunk().value() < until && LostTailFencer.isLostTail(index, each))
            .map(ReplicaSummary::chunk)
            .toList();
    return new Findings(orphans, adoptable, lost);
  }

  private static boolean matchesSeal(
      ChunkRow row, StoreId store, ChunkIndex index, @Nullable ReplicaSummary found) {
    ChunkRow.Decision decision = row.decision();
    return (decision != null
            && found != null
            && found.state() == ReplicaState.SEALED
            && found.prepared().equals(decision.at()))
        || index.isUnconfirmed(store, row.id());
  }

  /**
   * Whether an unlisted replica of a restored chunk matches its seal. A copy order then finds it
   * complete and makes it valid. A replica that differs is left alone, because it may hold data
   * that the others lack.
   */
  private static boolean isAdoptable(ChunkIndex index, ReplicaSummary replica) {
    ChunkRow row = index.row(replica.chunk());
    ChunkRow.Decision decision = row == null ? null : row.decision();
    return decision != null
        && decision.at().lsn() > 0
        && index.isRestored(replica.chunk())
        && replica.state() == ReplicaState.SEALED
        && replica.prepared().equals(decision.at());
  }

  private static boolean isOrphan(
      RowSource rows, ChunkIndex index, StoreId store, ReplicaSummary replica) {
    ChunkRow row = index.row(replica.chunk());
    ReplicaKey key = new ReplicaKey(store, replica.chunk().value());
    boolean unlisted =
        row == null ? !index.isPlanned(replica.chunk()) : !row.isOpen() && !row.isReplica(store);
    return unlisted && rows.rows(ChunkTables.GARBAGE).get(key) == null;
  }
}
