package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.Copy;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.CopyPlan;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.seal.SearchResult;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.Destination;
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
 * <p>Confirmations report the changes between two comparisons, so a change never requires a full
 * list.
 */
public final class ChunkReportReconciler {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** So many servers are asked at a time, so that a few that are silent do not hold it up. */
  private static final int AT_ONCE = 8;

  /** After each step so many times as long as it took: all of them have a quarter of the loop. */
  private static final int REST = 4 * AT_ONCE - 1;

  private static final long REST_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

  /** After a survey whose doubts could not be settled. */
  private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** So many of each side one step compares: the loop is held for a few milliseconds. */
  private static final int REPLICAS_PER_STEP = 500;

  private final Proposer proposer;
  private final TableViews views;
  private final Liveness liveness;
  private final ChunkCalls calls;
  private final EventLoop loop;
  private final Clock clock;
  private final long periodNanos;
  private final BiConsumer<StoreId, ChunkId> doubt;
  private final Map<StoreId, Survey> surveys = new HashMap<>();

  private final LostTailFencer lostTails;
  private final PostRestoreReplicas strays = new PostRestoreReplicas();
  private long turns;

  public ChunkReportReconciler(
      Proposer proposer,
      TableViews views,
      Liveness liveness,
      ChunkCalls calls,
      EventLoop loop,
      Clock clock,
      long periodMillis,
      BiConsumer<StoreId, ChunkId> doubt) {
    this.proposer = proposer;
    this.views = views;
    this.liveness = liveness;
    this.calls = calls;
    this.loop = loop;
    this.clock = clock;
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
    this.doubt = doubt;
    this.lostTails = new LostTailFencer(calls, loop);
  }

  /** What is nobody's, what should be adopted, and what has to be fenced. */
  private record Found(List<ChunkId> orphans, List<CopyPlan> spares, List<ChunkId> lostTails) {}

  /** Of one server under one generation. */
  private static final class Survey {
    private final Generation generation;
    private long from = 1;

    /** Of all turns that servers were given, the last one of this server. */
    private long turn;

    /** Whether the server is being asked, or will be after a rest. */
    private boolean underWay;

    private boolean over;

    /** Whether the server has said of all chunks what it holds, now or in an earlier survey. */
    private boolean listed;

    private boolean seen;

    /** Whether something that was amiss is as open as before. */
    private boolean unsettled;

    private long overSinceNanos;

    Survey(Generation generation) {
      this.generation = generation;
    }

    /** What was seen of one start of a server stays seen while it is asked again. */
    Survey next(ServerRow server) {
      Survey next = new Survey(server.generation());
      next.seen = seen && generation.equals(server.generation());
      next.listed = listed && generation.equals(server.generation());
      return next;
    }

    void end(long nowNanos) {
      over = true;
      overSinceNanos = nowNanos;
    }
  }

  /** Begins with servers whose turn it is; to be called every few hundred milliseconds. */
  public void tick() {
    long now = clock.nanos();
    long underWay = surveys.values().stream().filter(each -> each.underWay).count();
    for (ServerRow server : views.look(this::toAsk)) {
      Survey survey = surveys.get(server.store());
      boolean due =
          survey == null
              || !survey.generation.equals(server.generation())
              || (survey.over && now - survey.overSinceNanos > gapNanos(survey));
      if (!liveness.isLive(server.store(), now) || underWay >= AT_ONCE) {
        continue;
      }
      if (due) {
        survey = survey == null ? new Survey(server.generation()) : survey.next(server);
        surveys.put(server.store(), survey);
      }
      if (survey != null && !survey.over && !survey.underWay) {
        underWay++;
        survey.turn = ++turns;
        ask(server, survey);
      }
    }
  }

  /** Who has waited longest comes first: others may be due again before all have had a turn. */
  private List<ServerRow> toAsk(RowSource rows) {
    return new ChunkIndex(rows).isValidKnown()
        ? views.roster(rows).servers().stream()
            .sorted(Comparator.comparingLong(this::lastTurn))
            .toList()
        : List.of();
  }

  private long lastTurn(ServerRow server) {
    Survey survey = surveys.get(server.store());
    return survey == null ? 0 : survey.turn;
  }

  private long gapNanos(Survey survey) {
    return survey.unsettled ? Math.min(periodNanos, AGAIN_NANOS) : periodNanos;
  }

  public void end() {
    surveys.clear();
    strays.clear();
  }

  /**
   * Where there is something of an open chunk that came back with a backup. Nobody counts as asked
   * before this node has listened for a lease. A server that is heard of and not registered is
   * waited for: one that came after the backup has yet to register again.
   */
  public SearchResult search(ChunkId chunk) {
    long now = clock.nanos();
    boolean listened = liveness.hasListened(now);
    return strays.search(
        chunk,
        views.look(views::roster),
        server -> listened && isListed(server),
        store -> liveness.isExpired(store, now),
        liveness.stranger(now));
  }

  private boolean isListed(ServerRow server) {
    Survey survey = surveys.get(server.store());
    return survey != null && survey.listed && survey.generation.equals(server.generation());
  }

  /** A doubt about what this server has was given up, or a fence failed: it is asked once more. */
  public void unsettled(StoreId store) {
    Survey survey = surveys.get(store);
    if (survey != null) {
      survey.unsettled = true;
      survey.seen = false;
    }
  }

  /** Whether this start of the server was asked for all it has, and what was amiss was settled. */
  public boolean hasSeen(ServerRow server) {
    Survey survey = surveys.get(server.store());
    return survey != null && survey.seen && survey.generation.equals(server.generation());
  }

  private void ask(ServerRow server, Survey survey) {
    survey.underWay = true;
    calls.call(
        new Destination(server.store(), server.address()),
        new ListReplicas(new ChunkId(survey.from), REPLICAS_PER_STEP),
        TIMEOUT_NANOS,
        CallListener.of(
            reply -> loop.execute(() -> heard(server, survey, reply)),
            (failure, detail) -> loop.execute(() -> survey.underWay = false)));
  }

  private boolean isCurrent(StoreId store, Survey survey) {
    return proposer.leads() && surveys.get(store) == survey;
  }

  private void heard(ServerRow server, Survey survey, ChunkReply reply) {
    StoreId store = server.store();
    survey.underWay = false;
    if (!isCurrent(store, survey)) {
      return;
    }
    if (!(reply instanceof ChunkReply.Replicas page)) {
      if (reply instanceof ChunkReply.Refused refused && refused.code() == Code.CORRUPT) {
        // Asked again at once it would say the same.
        survey.end(clock.nanos());
      }
      return;
    }
    long begun = clock.nanos();
    Found found = views.look(rows -> compare(rows, store, survey, page));
    found.lostTails().forEach(each -> lostTails.fence(server, each, () -> unsettled(store)));
    if (!found.orphans().isEmpty()) {
      proposer.propose(new Command.DropOrphans(store, found.orphans()), answer -> {});
    }
    if (!found.spares().isEmpty()) {
      proposer.propose(new Command.PlanCopies(found.spares()), answer -> {});
    }
    survey.underWay = true;
    loop.after(
        Math.max(REST_NANOS_MIN, REST * (clock.nanos() - begun)), () -> goOn(server, survey));
  }

  private void goOn(ServerRow server, Survey survey) {
    survey.underWay = false;
    if (isCurrent(server.store(), survey)) {
      if (survey.over) {
        tick();
      } else {
        ask(server, survey);
      }
    }
  }

  /** Says what is nobody's, doubts what is not as it should be, and moves the survey on. */
  private Found compare(RowSource rows, StoreId store, Survey survey, ChunkReply.Replicas page) {
    long ever = Counters.read(rows, Counter.NEXT_CHUNK);
    List<ReplicaSummary> all = page.replicas();
    long end =
        page.complete() || all.isEmpty() ? ever : all.get(all.size() - 1).chunk().value() + 1;
    ChunkIndex index = new ChunkIndex(rows);
    List<ChunkId> due =
        index.validOn(
            store, new ChunkId(survey.from), new ChunkId(end), /* max= */ REPLICAS_PER_STEP + 1);
    long until = due.size() > REPLICAS_PER_STEP ? due.get(REPLICAS_PER_STEP).value() : end;
    Map<ChunkId, ReplicaSummary> here = new HashMap<>();
    all.forEach(each -> here.put(each.chunk(), each));
    for (ChunkId each : due) {
      ReplicaSummary found = here.remove(each);
      if (each.value() < until && !isAsDecided(index.existing(each), store, index, found)) {
        doubt.accept(store, each);
      }
    }
    List<ChunkId> orphans = new ArrayList<>();
    List<CopyPlan> spares = new ArrayList<>();
    for (ReplicaSummary each : all) {
      strays.note(index, new Replica(store, survey.generation), each);
      if (here.containsKey(each.chunk())
          && each.chunk().value() < until
          && each.described()
          && isOrphan(rows, index, store, each)) {
        if (isSpare(index, each)) {
          spares.add(new CopyPlan(each.chunk(), new Candidate(store, survey.generation)));
        } else {
          orphans.add(each.chunk());
        }
      }
    }
    survey.from = Math.max(survey.from, until);
    if (survey.from >= ever && page.complete()) {
      survey.listed = true;
      survey.seen = !survey.unsettled;
      survey.end(clock.nanos());
    }
    List<ChunkId> lost =
        all.stream()
            .filter(each -> each.chunk().value() < until && LostTailFencer.isOfOne(index, each))
            .map(ReplicaSummary::chunk)
            .toList();
    return new Found(orphans, spares, lost);
  }

  private static boolean isAsDecided(
      ChunkRow row, StoreId store, ChunkIndex index, @Nullable ReplicaSummary found) {
    ChunkRow.Decision decision = row.decision();
    return (decision != null
            && found != null
            && found.state() == ReplicaState.SEALED
            && found.prepared().equals(decision.at()))
        || index.isUnconfirmed(store, row.id());
  }

  /**
   * A whole replica that masters which are lost knew of: the order to copy it finds it complete,
   * and makes it a valid one. One that is not equal stays as it is: it may hold what the others
   * lack.
   */
  private static boolean isSpare(ChunkIndex index, ReplicaSummary replica) {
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
    Copy copy = new Copy(store, replica.chunk().value());
    boolean nobodys =
        row == null ? !index.isPlanned(replica.chunk()) : !row.isOpen() && !row.isReplica(store);
    return nobodys && rows.rows(ChunkTables.GARBAGE).get(copy) == null;
  }
}
