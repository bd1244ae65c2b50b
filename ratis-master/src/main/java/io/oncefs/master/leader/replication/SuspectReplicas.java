package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.leader.replication.ReplicaVerifier.Verdict;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.Result;
import io.oncefs.master.policy.Liveness;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Re-checks replicas that were reported as damaged, different or missing, and removes the bad ones.
 * No report is trusted: the replica's own chunkserver reads it again. Only if it is bad is another
 * replica read, and only if that one is intact is the bad one removed. So a replica is never
 * removed unless another has just been verified.
 *
 * <p>A replica stays suspect until the check is settled. If either replica cannot be read at the
 * moment, the check is retried.
 *
 * <p>Suspects are lost when the leader changes or the queue is full. They are then found and
 * reported again, and count as missed reports until that happens.
 */
public final class SuspectReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(SuspectReplicas.class);
  private static final long REST_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int KNOWN_MAX = 10_000;

  /**
   * A hopeless chunk is read again only while fewer doubts are known: it is reported every minute,
   * and must not hold up those that can be repaired. All its replicas count as doubted anyway.
   */
  private static final int BESIDE_HOPELESS_MAX = 100;

  private static final int AT_ONCE = 4;
  private static final int HOPELESS_PER_TICK = 100;

  private final Proposer proposer;
  private final TableViews views;
  private final Liveness liveness;
  private final ReplicaVerifier verifier;
  private final Clock clock;
  private final MasterMetrics metrics;
  private final Consumer<StoreId> turnedAway;
  private final MissedReports missed = new MissedReports();
  private final RetryQueue<Doubt> agenda =
      new RetryQueue<>(KNOWN_MAX, AT_ONCE, REST_NANOS, this::examine);

  /** Chunks with a bad replica and no other that is whole, as far as was seen. */
  private final Set<ChunkId> hopeless = new LinkedHashSet<>();

  /**
   * @param turnedAway hears of a store whose replica was doubted when there was no room for that:
   *     whether the replica is there is as open as before
   */
  public SuspectReplicas(
      Proposer proposer,
      TableViews views,
      Liveness liveness,
      ChunkCalls calls,
      EventLoop loop,
      Clock clock,
      MasterMetrics metrics,
      Consumer<StoreId> turnedAway) {
    this.proposer = proposer;
    this.views = views;
    this.liveness = liveness;
    this.verifier = new ReplicaVerifier(views, liveness, calls, loop, clock);
    this.clock = clock;
    this.metrics = metrics;
    this.turnedAway = turnedAway;
  }

  private record Doubt(ChunkId chunk, StoreId store) {}

  /** This node leads from now on; what others were told it hears when it is said again. */
  public void begin() {
    end();
    missed.begin(clock.nanos());
  }

  /** A server has started under this leader. */
  public void started(StoreId store) {
    missed.started(store, clock.nanos());
  }

  /** Somebody says that this replica is bad. */
  public void add(ChunkId chunk, StoreId store) {
    if (hopeless.contains(chunk) && agenda.size() >= BESIDE_HOPELESS_MAX) {
      return;
    }
    Doubt doubt = new Doubt(chunk, store);
    if (proposer.leads() && !agenda.add(doubt) && !(makeRoom() && agenda.add(doubt))) {
      turnAway(store);
    }
  }

  /** Nobody goes by the replicas of a silent server. Once it is back it is asked for all it has. */
  private boolean makeRoom() {
    long now = clock.nanos();
    Set<Doubt> givenUp = agenda.giveUp(each -> !liveness.isLive(each.store(), now));
    givenUp.stream().map(Doubt::store).distinct().forEach(this::turnAway);
    return !givenUp.isEmpty();
  }

  private void turnAway(StoreId store) {
    missed.missed(store, clock.nanos());
    turnedAway.accept(store);
  }

  /** Whether something speaks against a replica of the chunk. */
  public boolean speakAgainst(ChunkId chunk, StoreId store) {
    return hopeless.contains(chunk) || agenda.contains(new Doubt(chunk, store));
  }

  /**
   * Whether others have to stay because this replica may be bad: something speaks against it, or
   * may have been missed. Not while its server is silent: nobody goes by that replica then.
   */
  public boolean keepOthers(ChunkId chunk, StoreId store) {
    long now = clock.nanos();
    return liveness.isLive(store, now)
        && (speakAgainst(chunk, store) || missed.mayConcern(store, now));
  }

  /** Whether what this server has to say of damage may not have been heard yet. */
  public boolean mayBeUnheard(StoreId store) {
    return missed.mayConcern(store, clock.nanos());
  }

  /** Chunks of which something speaks against a replica; to be gone through at once. */
  public Stream<ChunkId> chunks() {
    return Stream.concat(hopeless.stream(), agenda.all().map(Doubt::chunk)).distinct();
  }

  /** Chunks that have a damaged replica and no whole one that was found. */
  public long hopeless() {
    return hopeless.size();
  }

  /** To be called every few hundred milliseconds: a chunk that is no more is not damaged. */
  public void tick() {
    agenda.tick(clock.nanos());
    List<ChunkId> some = hopeless.stream().limit(HOPELESS_PER_TICK).toList();
    if (some.isEmpty()) {
      return;
    }
    some.forEach(hopeless::remove);
    // Behind all others: those are looked at next.
    hopeless.addAll(
        views.look(
            rows -> {
              ChunkIndex index = new ChunkIndex(rows);
              return some.stream().filter(each -> index.row(each) != null).toList();
            }));
  }

  public void end() {
    verifier.end();
    agenda.clear();
    hopeless.clear();
  }

  private void examine(Doubt doubt) {
    verifier.verify(doubt.chunk(), doubt.store(), verdict -> heard(doubt, verdict));
  }

  private void putOff(Doubt doubt) {
    agenda.putOff(doubt, clock.nanos());
  }

  private void heard(Doubt doubt, Verdict verdict) {
    if (verdict == Verdict.BAD) {
      LOG.warn("the replica of {} on {} is bad", doubt.chunk(), doubt.store());
      metrics.badReplica();
      readOthers(doubt, found -> letGo(doubt, found));
    } else if (verdict == Verdict.UNKNOWN && hopeless.contains(doubt.chunk())) {
      // This one may never answer again.
      readOthers(doubt, found -> putOff(doubt));
    } else if (verdict == Verdict.UNKNOWN) {
      putOff(doubt);
    } else {
      if (verdict == Verdict.WHOLE) {
        seenWhole(doubt.chunk(), doubt.store());
      }
      agenda.settled(doubt);
    }
  }

  /**
   * The chunk is not hopeless if one of them is whole. Only then are those that were bad doubted,
   * too: else each would raise a doubt about the other without end.
   */
  private void readOthers(Doubt doubt, Consumer<Map<StoreId, Verdict>> then) {
    verifier.findWhole(
        doubt.chunk(),
        doubt.store(),
        found -> {
          having(found, Verdict.WHOLE)
              .forEach(
                  whole -> {
                    seenWhole(doubt.chunk(), whole);
                    having(found, Verdict.BAD).forEach(each -> add(doubt.chunk(), each));
                  });
          then.accept(found);
        });
  }

  private static Stream<StoreId> having(Map<StoreId, Verdict> found, Verdict verdict) {
    return found.keySet().stream().filter(each -> found.get(each) == verdict);
  }

  /** Which of the others were bad while it was hopeless was not kept. */
  private void seenWhole(ChunkId chunk, StoreId whole) {
    if (hopeless.remove(chunk)) {
      verifier.othersThan(chunk, whole).forEach(each -> add(chunk, each));
    }
  }

  /** A bad replica goes if one of the others was whole. */
  private void letGo(Doubt doubt, Map<StoreId, Verdict> others) {
    if (others.containsValue(Verdict.WHOLE)) {
      proposer.propose(
          new Command.DismissReplica(doubt.chunk(), doubt.store(), 1),
          answer -> dismissed(doubt, answer));
    } else if (others.containsValue(Verdict.UNKNOWN)) {
      LOG.warn(
          "{} keeps its bad replica of {} until another replica can be verified",
          doubt.store(),
          doubt.chunk());
      hopeless.add(doubt.chunk());
      putOff(doubt);
    } else {
      LOG.error(
          "no intact replica of {} was found: {} keeps its bad replica",
          doubt.chunk(),
          doubt.store());
      hopeless.add(doubt.chunk());
      agenda.settled(doubt);
    }
  }

  private void dismissed(Doubt doubt, ProposalResult answer) {
    if (answer instanceof ProposalResult.Applied applied
        && applied.result() instanceof Result.Cleared cleared
        && cleared.rows() == 0) {
      // The other one went meanwhile, or this one did.
      examine(doubt);
      return;
    }
    if (answer instanceof ProposalResult.Lost) {
      putOff(doubt);
    } else {
      agenda.settled(doubt);
    }
  }
}
