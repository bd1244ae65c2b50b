package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.DeletionHold;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.StoredFragment;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TierRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.seal.SearchResult;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierStatus;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work on tiers during one period of leadership. It does nothing while the cluster has no
 * tier.
 */
public final class Tiering {
  private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Environment environment;
  private final TierContext context;
  private final KeyMonitor keys;
  private final ChunkMover mover;
  private final TierScan scan;
  private final UndefinedTiers undefinedTiers;
  private final LocationAnnouncer announcer;
  private final RestoredStripes restoredStripes;
  private final Map<String, TierSweep> sweeps = new TreeMap<>();
  private long damagedStripes;

  /**
   * The parts of the master that the work uses.
   *
   * @param sweepMillis how often each bucket is compared with the tables
   * @param seal starts the seal of a chunk, unless it is sealed or being sealed
   * @param openTail starts to open a tail of a file
   * @param suspectReplica reports a replica that may be bad
   * @param isUnrepairable whether a fragment is damaged and cannot be rebuilt
   */
  public record Environment(
      Host host,
      EventLoop loop,
      Proposer proposer,
      TableViews views,
      Liveness liveness,
      ChunkCalls calls,
      MasterMetrics metrics,
      long sweepMillis,
      Consumer<ChunkId> seal,
      Consumer<FileId> openTail,
      BiConsumer<StoreId, ChunkId> suspectReplica,
      Predicate<ChunkId> isUnrepairable,
      LostChunks lostChunks,
      DeletionHold deletions) {}

  public Tiering(Environment environment) {
    this.environment = environment;
    this.context = new TierContext(environment);
    this.keys = new KeyMonitor(context, context.nanos());
    this.mover = new ChunkMover(context, keys);
    this.scan =
        new TierScan(
            context,
            mover,
            new TailRetirement(context, environment.seal(), environment.openTail()));
    this.undefinedTiers = new UndefinedTiers(context);
    this.announcer = new LocationAnnouncer(context);
    this.restoredStripes = new RestoredStripes(context, chunk -> mover.add(chunk, true));
  }

  /** Ends the period. Work in progress has no further effect. */
  public void end() {
    context.end();
  }

  /** Runs the work that is due. Call it every few hundred milliseconds. */
  public void tick() {
    restoredStripes.tick();
    keys.tick();
    List<TierRow> rows = tiers();
    List<Tier> tiers = rows.stream().map(TierRow::tier).toList();
    sweeps.values().removeIf(each -> !tiers.contains(each.tier()));
    if (tiers.isEmpty()) {
      return;
    }
    announcer.tick();
    scan.tick();
    mover.tick();
    long damaged =
        rows.stream().filter(each -> each.tier().isCode()).mapToLong(TierRow::damaged).sum();
    if (damaged > damagedStripes) {
      // After a metadata restore, such a chunk may be in a bucket.
      sweepAgain();
    }
    damagedStripes = damaged;
    long sweepNanos = TimeUnit.MILLISECONDS.toNanos(environment.sweepMillis());
    for (Tier each : tiers) {
      if (!each.isCode()) {
        sweeps
            .computeIfAbsent(each.name(), name -> new TierSweep(context, each, mover, sweepNanos))
            .tick();
      }
      if (!scan.isDestination(each.name())) {
        context.health(each.name()).forget(ChunkRequest.UploadImage.class);
      }
    }
  }

  /** Compares every bucket with the tables soon. */
  public void sweepAgain() {
    sweeps.values().forEach(TierSweep::sweepAgain);
  }

  /** Returns the sweep of a tier, or null if none has begun since its definition last changed. */
  private @Nullable TierSweep sweepOf(Tier tier) {
    TierSweep sweep = sweeps.get(tier.name());
    return sweep != null && sweep.tier().equals(tier) ? sweep : null;
  }

  private List<TierRow> tiers() {
    return context.read(rows -> new TierIndex(rows).tiers());
  }

  /**
   * Checks the image of a chunk that was reported as damaged, if it has one that counts as intact.
   */
  public void onDamageReport(ChunkId chunk) {
    if (context.read(rows -> new TierIndex(rows).hasIntactImage(chunk))) {
      mover.add(chunk, true);
    }
  }

  /**
   * Handles a listed fragment that only the masters before a restore knew of. Returns false if it
   * must be listed again later.
   */
  public boolean onRestoredFragment(
      Fragment fragment, StoredFragment stored, @Nullable ChunkRow chunk) {
    return restoredStripes.add(fragment, stored, chunk);
  }

  /**
   * Says why the tiers may still hold an unknown chunk of the lost masters, or returns an empty
   * string.
   */
  public String awaitedBySalvage() {
    if (undefinedTiers.mayExist()) {
      return "any tiers that the backup lacks";
    }
    for (TierRow each : tiers()) {
      TierSweep sweep = sweepOf(each.tier());
      if (!each.tier().isCode() && (sweep == null || sweep.restored().mayHoldLost())) {
        return "the objects in tier " + each.tier().name();
      }
    }
    return restoredStripes.mayHoldLost() ? "erasure-coded chunks to be decoded" : "";
  }

  /** Returns the locations that the restore is waiting for, because no tier has them. */
  public List<Tier> awaitedLocations() {
    return undefinedTiers.awaitedLocations();
  }

  /** Adds what the tiers have to the search for the replicas of a restored open chunk. */
  public SearchResult search(ChunkId chunk, SearchResult onServers) {
    boolean awaited = restoredStripes.mayHold(chunk);
    Replica recalled = restoredStripes.recalled(chunk);
    for (TierRow each : tiers().stream().filter(row -> !row.tier().isCode()).toList()) {
      TierSweep sweep = sweepOf(each.tier());
      awaited |= sweep == null || sweep.restored().mayHold(chunk);
      if (recalled == null && sweep != null) {
        recalled = sweep.restored().recalled(chunk);
      }
    }
    return onServers.withTiers(
        recalled == null && (awaited || (isInFile(chunk) && undefinedTiers.mayExist())), recalled);
  }

  /** Whether a chunk's file still exists, if only in the trash. */
  private boolean isInFile(ChunkId chunk) {
    return context.read(rows -> {
      ChunkIndex index = new ChunkIndex(rows);
      ChunkRow row = index.row(chunk);
      FileRow file = row == null ? null : index.owner(row);
      return file != null && rows.rows(NamespaceTables.DETACHED).get(file.id()) == null;
    });
  }

  /**
   * Has every live chunkserver try the bucket, and answers with the first failure, or with null if
   * there is none.
   */
  public void probe(Tier tier, Consumer<@Nullable Failed> answer) {
    boolean repeatsMove =
        !context.mayChangeBuckets()
            && undefinedTiers.missingLocations().stream()
                .anyMatch(each -> each.name().equals(tier.name()) && each.hasLocationOf(tier));
    new TierProbe(context, tier, repeatsMove, answer).start();
  }

  /**
   * Answers with the reason why a change of a key must not be logged, or with null if there is
   * none.
   */
  public void check(TierChange.ChangeKey change, Consumer<@Nullable Failed> answer) {
    if (change.action() == TierChange.ChangeKey.Action.ACTIVATE) {
      keys.probe(change.key(), change.check(), answer);
    } else if (change.action() == TierChange.ChangeKey.Action.RETIRE || knowsKeysInUse()) {
      answer.accept(null);
    } else { // The chunkservers may just have been asked for their tiers.
      environment
          .loop()
          .after(
              ANSWER_NANOS,
              () ->
                  answer.accept(
                      knowsKeysInUse()
                          ? null
                          : new Failed(
                              Failed.Code.INVALID,
                              "the masters were restored, and do not know the keys of all cold"
                                  + " chunks yet; define the tiers that the backup lacks, resolve"
                                  + " the problems of tiers that `oncefs cluster health` reports,"
                                  + " and try again")));
    }
  }

  private boolean knowsKeysInUse() {
    List<TierRow> tiers = tiers();

    return context.read(rows -> Counters.read(rows, Counters.Counter.RESTORED_ATTEMPTS_TO)) == 0
        || (!undefinedTiers.mayLackName()
            && !context.read(rows -> new ChunkIndex(rows).isSalvaging())
            && !restoredStripes.mayAdopt()
            && (tiers.isEmpty() || scan.hasDescribedAll())
            && sweeps.values().stream().allMatch(each -> each.restored().isDone()));
  }

  public MasterReply.Tiers status() {
    List<TierStatus> all = new ArrayList<>();
    for (TierRow each : tiers()) {
      String name = each.tier().name();
      long toDelete =
          context.read(rows -> new TierIndex(rows).garbage(name, Counts.COUNT_MAX)).size();
      TierSweep sweep = sweeps.get(name);
      TierHealth health = context.health(name);
      all.add(
          new TierStatus(
              each.tier(),
              each.images(),
              each.bytes(),
              each.bytes() + each.savedBytes(),
              scan.backlogBytes(name),
              each.damaged(),
              toDelete,
              error(each),
              each.damaged() > 0 ? health.damage() : "",
              sweep == null ? "" : sweep.deleter().refusal(),
              health.warnings(),
              scan.keysIn(name)));
    }
    return new MasterReply.Tiers(
        all,
        all.isEmpty() ? -1 : scan.replicatedBytes(),
        !context.mayChangeBuckets(),
        undefinedTiers.awaited(),
        undefinedTiers.awaitedLocations(),
        keys.status());
  }

  private String error(TierRow row) {
    String name = row.tier().name();
    ErasureCode code = row.tier().code();
    String danger = code == null || scan.hasWithheld(name) ? context.dangerOf(row.tier()) : "";
    if (!danger.isEmpty()) {
      return danger;
    } else if (code != null && (row.images() > 0 || scan.backlogBytes(name) > 0)) {
      int hosts = StripeEncoding.place(context, code, 0).size();
      if (hosts < code.fragments()) {
        return "it needs "
            + code.fragments()
            + " chunkservers in service with free space, and has "
            + hosts;
      }
    }
    String error = context.health(name).error();
    TierSweep sweep = sweeps.get(name);
    if (error.isEmpty() && sweep != null) {
      error = sweep.restored().refusal();
    }
    return error.isEmpty() && scan.lacksKey(name)
        ? "a policy names a destroyed key, so its chunks cannot move; change that policy"
        : error;
  }
}
