package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.model.StoredFragment;
import io.oncefs.master.model.TierRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.seal.SearchResult;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ErasureCode;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.ImageId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.Tier;
import io.oncefs.protocol.TierStatus;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work on tiers during one period of leadership. It does nothing while the cluster has no
 * tier.
 */
public final class Tiering {
  private final Environment environment;
  private final TierContext context;
  private final ChunkMover mover;
  private final TierScan scan;
  private final ImageDeleter deleter;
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
      BiConsumer<StoreId, ChunkId> suspectReplica) {}

  public Tiering(Environment environment) {
    this.environment = environment;
    this.context = new TierContext(environment);
    this.mover = new ChunkMover(context);
    this.scan =
        new TierScan(
            context,
            mover,
            new TailRetirement(context, environment.seal(), environment.openTail()));
    this.deleter = new ImageDeleter(context);
    this.restoredStripes = new RestoredStripes(context);
  }

  /** Ends the period. Work in progress has no further effect. */
  public void end() {
    context.end();
  }

  /** Runs the work that is due. Call it every few hundred milliseconds. */
  public void tick() {
    restoredStripes.tick();
    List<TierRow> rows = tiers();
    List<Tier> tiers = rows.stream().map(TierRow::tier).toList();
    sweeps.values().removeIf(each -> !tiers.contains(each.tier()));
    if (tiers.isEmpty()) {
      return;
    }
    scan.tick();
    mover.tick();
    long damaged =
        rows.stream().filter(each -> each.tier().isCode()).mapToLong(TierRow::damaged).sum();
    if (damaged > damagedStripes) {
      // After a metadata restore, such a chunk may be in a bucket.
      sweeps.values().forEach(TierSweep::sweepAgain);
    }
    damagedStripes = damaged;
    long sweepNanos = TimeUnit.MILLISECONDS.toNanos(environment.sweepMillis());
    for (Tier each : tiers) {
      if (!each.isCode()) {
        sweeps
            .computeIfAbsent(each.name(), name -> new TierSweep(context, each, mover, sweepNanos))
            .tick();
        deleter.tick(each);
      }
      if (!scan.isDestination(each.name())) {
        context.health(each.name()).forget(ChunkRequest.UploadImage.class);
      }
    }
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
  public boolean onRestoredFragment(Fragment fragment, StoredFragment stored, ChunkRow chunk) {
    return restoredStripes.add(fragment, stored, chunk);
  }

  /** Whether stripes from before a metadata restore wait to be adopted. */
  public boolean hasRestoredStripes() {
    return !restoredStripes.isEmpty();
  }

  /** Adds what the tiers have to the search for the replicas of a restored open chunk. */
  public SearchResult search(ChunkId chunk, SearchResult onServers) {
    boolean awaited = restoredStripes.mayHold(chunk);
    Replica recalled = restoredStripes.recalled(chunk);
    for (TierRow each : tiers().stream().filter(row -> !row.tier().isCode()).toList()) {
      TierSweep sweep = sweeps.get(each.tier().name());
      awaited |= sweep == null || sweep.restored().mayHold(chunk);
      recalled = recalled == null && sweep != null ? sweep.restored().recalled(chunk) : recalled;
    }
    return onServers.withTiers(awaited && recalled == null, recalled);
  }

  /**
   * Has every live chunkserver try the bucket, and answers with the first failure, or with null if
   * there is none.
   */
  public void probe(Tier tier, Consumer<@Nullable Failed> answer) {
    List<ServerRow> live = context.liveServers();
    if (live.isEmpty()) {
      answer.accept(
          new Failed(Failed.Code.UNAVAILABLE, "no chunkserver is live to try the bucket"));
    }
    Set<ServerRow> awaited = new HashSet<>(live);
    for (ServerRow server : live) {
      context.call(
          server,
          new ChunkRequest.ProbeTier(tier),
          reply -> {
            if (!awaited.remove(server)) {
              return;
            }
            if (reply instanceof ChunkReply.Refused refused) {
              awaited.clear();
              answer.accept(
                  new Failed(
                      refused.detail() == ChunkRequest.TierTask.BUCKET_FAILED
                          ? Failed.Code.INVALID
                          : Failed.Code.UNAVAILABLE,
                      "chunkserver "
                          + server.address()
                          + " cannot use "
                          + tier.url()
                          + ": "
                          + refused.message()));
            } else if (awaited.isEmpty()) {
              requireImages(tier, server, answer);
            }
          });
    }
  }

  /** A tier that holds chunks may get another endpoint only if that leads to the same objects. */
  private void requireImages(Tier tier, ServerRow server, Consumer<@Nullable Failed> answer) {
    TierRow current = context.read(rows -> new TierIndex(rows).tier(tier.name()));
    boolean moved =
        current != null
            && current.images() > 0
            && !current.tier().endpoint().equals(tier.endpoint());
    ImageId sample = moved ? context.read(rows -> new TierIndex(rows).anyImage(tier.name())) : null;
    if (sample == null) {
      answer.accept(null);
      return;
    }
    String before = new ImageId(sample.chunk(), sample.attempt() - 1).name();
    context.call(
        server,
        new ChunkRequest.ListImages(tier, before, 1),
        reply -> {
          if (!(reply instanceof ChunkReply.Images page)) {
            answer.accept(new Failed(Failed.Code.UNAVAILABLE, "the bucket could not be listed"));
          } else if (page.images().stream().anyMatch(each -> each.id().equals(sample))) {
            answer.accept(null);
          } else {
            answer.accept(
                new Failed(
                    Failed.Code.INVALID,
                    "tier "
                        + tier.name()
                        + " has objects that this endpoint lacks, such as "
                        + sample.name()
                        + "; to move them, define another tier and change the policies"));
          }
        });
  }

  public MasterReply.Tiers status() {
    List<TierStatus> all = new ArrayList<>();
    for (TierRow each : tiers()) {
      String name = each.tier().name();
      long toDelete =
          context.read(rows -> new TierIndex(rows).garbage(name, Counts.COUNT_MAX)).size();
      all.add(
          new TierStatus(
              each.tier(),
              each.images(),
              each.bytes(),
              scan.backlogBytes(name),
              each.damaged(),
              toDelete,
              error(each)));
    }
    return new MasterReply.Tiers(all, all.isEmpty() ? -1 : scan.replicatedBytes());
  }

  private String error(TierRow row) {
    String name = row.tier().name();
    ErasureCode code = row.tier().code();
    if (code != null && (row.images() > 0 || scan.backlogBytes(name) > 0)) {
      int hosts = StripeEncoding.place(context, code, 0).size();
      if (hosts < code.fragments()) {
        return "it needs "
            + code.fragments()
            + " chunkservers in service with free space, and has "
            + hosts;
      }
    }
    return context.health(name).error();
  }
}
