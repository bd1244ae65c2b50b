package io.oncefs.ops.sim.tier;

import io.oncefs.common.FileId;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimArchive;
import io.oncefs.ops.sim.cluster.SimBucket.BucketFault;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimMaster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.tier.ImageId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a backup of the masters once the other workloads have been checked, or stops their archive.
 * It lets chunks move on and {@link SalvageWorkload} append, and restores that state. Nothing that
 * was acknowledged may be lost, and neither the bucket nor the archive may change until the restore
 * is confirmed.
 */
public final class RestoreWorkload extends ActorWorkload {
  private static final long SECOND = 1_000_000_000L;

  /**
   * A file that is written just before the backup, so that its tail is still open in the backup.
   */
  private static final String LATE_FILE = "/late";

  /** A file that grows by a concatenation after the backup, which the salvage does not repeat. */
  private static final String LOST_FILE = "/lost";

  private static final String LOST_PART = "/lost-part";

  /** A tier that is defined after the backup. */
  private static final String LATE_TIER = "late";

  private static final int READ_ATTEMPTS = 20;

  private final SplittableRandom random;
  private final @Nullable TierWorkload tiers;
  private final List<ActorWorkload> others;
  private final byte[] lateContent;
  private final SalvageWorkload salvage;
  private final StrandedReplica stranded;
  private final boolean strands;

  /** What takes the other workloads' models back, by the number of entries that may be restored. */
  private final NavigableMap<Integer, List<Runnable>> rollbacks = new TreeMap<>();

  /** The objects that the lost masters, but not the restored ones, have ordered to be changed. */
  private final Set<String> lostOrders = new HashSet<>();

  private @Nullable FileId lateFile;
  private String lateEndpoint = "";
  private boolean restored;
  private boolean rehearsing;
  private boolean hadLateOrder;

  /**
   * @param others the workloads whose models must follow the restore
   * @param strands whether the lost masters leave a {@link StrandedReplica} instead of moving
   *     chunks; that needs a cluster without an archive, which would hold back their deletions
   */
  public RestoreWorkload(
      SimCluster cluster,
      Run run,
      @Nullable TierWorkload tiers,
      List<ActorWorkload> others,
      boolean strands) {
    super(cluster, run, 0);
    this.random = cluster.scheduler.random();
    this.tiers = tiers;
    this.others = others;
    this.salvage = new SalvageWorkload(cluster, run);
    this.stranded = new StrandedReplica(cluster, run);
    this.strands = strands;
    this.lateContent = new byte[400 + random.nextInt(20_000)];
    random.nextBytes(lateContent);
    observe((command, outcome) -> {
      if (!rollbacks.isEmpty()) {
        noteModels();
      }
    });
  }

  private void noteModels() {
    rollbacks.put(cluster.observedEntries(), others.stream().map(ActorWorkload::onBackup).toList());
  }

  @Override
  public void setUp(SimClient client) {}

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return List.of();
  }

  @Override
  public void settle(SimClient client) {}

  /** Backs up and restores the masters. The cluster must then settle, and be checked again. */
  public void restore(SimClient client) {
    cluster.network.onChunkRequest(this::onRequest);
    moveFor(client, 4 * SECOND);
    grow(client, LOST_FILE);
    lateFile = write(client, LATE_FILE, lateContent);
    noteModels();
    salvage.create(client, tiers);
    SimArchive archive = cluster.archive;
    if (archive != null) {
      awaitArchive(archive);
    }
    salvage.begin();
    if (strands) {
      stranded.setUp(client);
    }
    int backup = cluster.backUp();
    if (archive != null) {
      archive.setDown(true);
    }
    boolean discards = random.nextBoolean();
    boolean replacesOriginal = random.nextInt(4) == 0;
    TierWorkload lateTier =
        random.nextInt(3) == 0 && !strands && tiers != null && !tiers.buckets().isEmpty()
            ? tiers
            : null;
    FileStatus lost = discards ? grow(client, LOST_PART) : null;
    if (strands) {
      stranded.strand(client);
    } else {
      diverge(client, lateTier);
    }

    cluster.masters.forEach(SimNode::kill);
    stranded.onMastersLost();
    run.stepFor(SECOND, "the masters to stop");
    salvage.stop();
    int entries = archive == null ? backup : archive.read();
    cluster.restore(entries, 1L << 33, replacesOriginal);
    Set<String> archived = archive == null ? Set.of() : archive.names();
    Objects.requireNonNull(rollbacks.floorEntry(entries)).getValue().forEach(Runnable::run);
    rollbacks.clear();
    restored = true;
    if (!replacesOriginal) {
      cluster.bucket.onChange(this::onUnconfirmedChange);
    }
    cluster.masters.forEach(SimNode::start);
    if (random.nextInt(3) == 0) {
      rehearse();
    }
    CompletableFuture<?> early = salvage.appendEarly(client);
    recover(client, lateTier);
    cluster.bucket.onChange(key -> {});
    if (!replacesOriginal) {
      checks().completeUnless(hadLateOrder, Excuse.LATE_ORDER_OF_LOST_MASTERS);
    }
    if (archive != null && !replacesOriginal && !archive.names().equals(archived)) {
      run.anomaly("the archive was changed before the restore was confirmed");
    }
    confirm(client, false);
    salvage.awaitSalvage(client);
    run.await(early, "an append during the salvage");
    salvage.verify(client, archive != null);
    if (discards) {
      confirm(client, true);
      hitIf(true, CoverageProbe.RESTORE_DISCARDED);
    }
    seal(client, LATE_FILE);
    if (lost != null) {
      awaitLastChunk(client, lost.file());
      checkRevision(lost, grow(client, LOST_FILE));
    }
  }

  private void onRequest(String from, ChunkRequest request) {
    if (rehearsing && cluster.masterAddresses.contains(from)) {
      run.anomaly("a restored master sent " + request + " before any chunkserver had reported");
    } else if (request instanceof ChunkRequest.UploadImage upload) {
      onOrder(upload.id());
    } else if (request instanceof ChunkRequest.DeleteImages delete) {
      delete.ids().forEach(this::onOrder);
    }
  }

  private void onOrder(ImageId object) {
    if (restored) {
      lostOrders.remove(object.name());
    } else {
      lostOrders.add(object.name());
    }
  }

  private void onUnconfirmedChange(String key) {
    if (lostOrders.contains(key.substring(key.lastIndexOf('/') + 1))) {
      hadLateOrder = true;
    } else {
      run.anomaly(key + " was changed before the restore was confirmed");
    }
  }

  /** The masters refuse it until the chunkservers have reported. */
  private void confirm(SimClient client, boolean discards) {
    String what = "the confirmation of the restore";
    salvage.await(
        client,
        () ->
            run.await(
                client
                    .session()
                    .change(
                        id -> new TierChange.ConfirmRestore(id, discards, true),
                        MasterReply.Deleted.class)
                    .handle((done, refused) -> refused == null),
                what),
        what);
  }

  /**
   * Waits until the archive has everything so far, because the other workloads' models include
   * that.
   */
  private void awaitArchive(SimArchive archive) {
    archive.setDown(false);
    int entries = cluster.backUp();
    for (int seconds = 0; seconds < 100; seconds++) {
      if (cluster.masters.stream()
          .map(SimMaster::statusIfLeading)
          .anyMatch(each -> each != null && each.archive().index() >= entries - 1)) {
        return;
      }
      run.stepFor(SECOND / 2, "the archive to catch up");
    }
    run.anomaly("the archive does not reach entry " + (entries - 1));
  }

  /**
   * An append needs the writer table in the file's last chunk. The masters may take longer than its
   * timeout to find that chunk again, if faults made their first attempts fail.
   */
  private void awaitLastChunk(SimClient client, FileId file) {
    for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
      CompletableFuture<Boolean> readable =
          client
              .session()
              .reader(file)
              .thenCompose(
                  reader -> reader.length().thenCompose(end -> reader.read(end - 1, 1, end)))
              .handle((bytes, failed) -> failed == null);
      if (run.await(readable, "a read of " + LOST_FILE)) {
        return;
      }
      run.stepFor(5 * SECOND, "the last chunk to be found");
    }
    run.anomaly(LOST_FILE + " stays unreadable after the restore");
  }

  /**
   * Adds bytes to the file whose last ones the restore loses, and returns its status.
   *
   * @param through the file that they are appended to; another one is then concatenated
   */
  private FileStatus grow(SimClient client, String through) {
    cluster.bucket.setFaults(Set.of(), 0);
    byte[] bytes = new byte[500];
    random.nextBytes(bytes);
    write(client, through, bytes);
    if (!through.equals(LOST_FILE)) {
      change(client, id -> new FileChange.Concat(id, LOST_FILE, List.of(through), false));
    }
    seal(client, LOST_FILE);
    return run.await(
            client.session().ask(new MasterRequest.Stat(LOST_FILE), MasterReply.Status.class),
            "a stat")
        .status();
  }

  /**
   * An offset from before the restore must not pass for one of the bytes that have taken its place.
   */
  private void checkRevision(FileStatus lost, FileStatus now) {
    long length = lost.sealedLength();
    if (now.sealedLength() != length
        || now.revisions().at(length).equals(lost.revisions().at(length))) {
      run.anomaly(now + " cannot be told from " + lost + ", which the restore has lost");
    }
  }

  /** Makes the changes that the restore will undo. */
  private void diverge(SimClient client, @Nullable TierWorkload lateTier) {
    cluster.bucket.setFaults(Set.of(), 0);
    if (random.nextBoolean()) {
      change(client, id -> new FileChange.Concat(id, LATE_FILE, List.of(), true));
    }
    if (tiers != null) {
      tiers.maybeRotate(client);
    }
    if (lateTier != null) {
      cluster.bucket.setCredentials(
          Stream.concat(lateTier.buckets().stream(), Stream.of(LATE_TIER)).toList());
      lateTier.define(client, LATE_TIER);
      lateTier.setPolicy(
          client, random.nextBoolean() ? LATE_FILE : "/", lateTier.policy(LATE_TIER, 0));
      run.stepFor(random.nextLong(16 * SECOND), "chunks to move to the new tier");
      if (lateContent.length % 3 == 0) {
        // The simulated store has the same objects at every endpoint.
        lateEndpoint = "http://moved";
        lateTier.define(client, LATE_TIER, lateEndpoint, LATE_TIER + "/");
        run.stepFor(4 * SECOND, "the chunkservers to record the move");
      }
    }
    moveFor(client, 16 * SECOND);
  }

  /**
   * Runs the restored masters as in a rehearsal, in which the chunkservers belong to other masters.
   */
  private void rehearse() {
    for (SimServer server : cluster.servers) {
      cluster.masterAddresses.forEach(master -> cluster.network.cut(server.address, master));
    }
    rehearsing = true;
    run.stepFor(4 * SECOND, "the rehearsal");
    rehearsing = false;
    cluster.network.heal();
  }

  /** Lets the restored masters find their chunks, and defines the tier that they lack. */
  private void recover(SimClient client, @Nullable TierWorkload lateTier) {
    if (random.nextInt(4) == 0) {
      // The chunkservers then list their replicas before the bucket can be listed.
      cluster.bucket.setFaults(Set.of(BucketFault.DOWN), 1);
      run.stepFor(14 * SECOND, "the restored tails to be fenced");
    }
    moveFor(client, 6 * SECOND);
    cluster.bucket.setFaults(Set.of(), 0);
    if (lateTier != null) {
      if (random.nextBoolean()) {
        salvage.stopWaiting();
      }
      run.stepFor(25 * SECOND, "the restored tails to be sealed");
      hitIf(
          tierStatus(client).awaitedTiers().contains(LATE_TIER),
          CoverageProbe.RESTORE_WITHOUT_TIER);
      if (lateContent.length % 2 == 0) {
        // A backup from before a move of the tier has such a definition too.
        lateTier.define(client, LATE_TIER, "", "elsewhere/");
        run.stepFor(10 * SECOND, "the wrong location to be searched");
        hitIf(
            !tierStatus(client).awaitedLocations().isEmpty(),
            CoverageProbe.RESTORE_WITH_MOVED_TIER);
      }
      lateTier.define(client, LATE_TIER, lateEndpoint, LATE_TIER + "/");
    }
  }

  private MasterReply.Tiers tierStatus(SimClient client) {
    return run.await(
        client.session().ask(new MasterRequest.ListTiers(), MasterReply.Tiers.class), "the tiers");
  }

  private void hitIf(boolean reached, CoverageProbe probe) {
    if (reached) {
      cluster.coverage().counts().hit(probe);
    }
  }

  /**
   * Changes the policy of the root, and lets chunks move while servers crash and the bucket fails.
   */
  private void moveFor(SimClient client, long nanosMax) {
    if (tiers != null) {
      tiers.setPolicy(client, "/", tiers.anyPolicy());
    }
    for (int step = 0; step < 2; step++) {
      run.stepFor(random.nextLong(nanosMax / 2), "chunks to move");
      if (tiers != null && random.nextInt(3) == 0) {
        tiers.changeFaults();
      }
      if (random.nextInt(4) == 0) {
        List<? extends SimNode> nodes = random.nextBoolean() ? cluster.masters : cluster.servers;
        SimNode node = nodes.get(random.nextInt(nodes.size()));
        node.kill();
        node.start();
      }
    }
  }

  @Override
  public void check(SimClient client) {
    stranded.check(client);
    if (lateFile != null && !Arrays.equals(read(client, lateFile), lateContent)) {
      run.anomaly(
          LATE_FILE
              + " has other bytes than the "
              + lateContent.length
              + " that were acknowledged");
    }
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, LATE_FILE);
    delete(client, LOST_FILE);
    salvage.deleteAll(client);
    stranded.deleteAll(client);
  }
}
