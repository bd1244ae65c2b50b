package io.oncefs.ops.sim.tier;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimBucket.BucketFault;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.ops.sim.coverage.Feature;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the chunks of the other workloads to buckets and erasure codes, while policies change and
 * the object store fails.
 */
public final class TierWorkload extends ActorWorkload {
  private static final long SECOND = 1_000_000_000L;
  private static final String UNREAD_FILE = "/unread";
  private static final String PREFETCHED_FILE = "/prefetched";
  private static final String REFUSED_FILE = "/refused";
  private static final String ENDANGERED_FILE = "/endangered";
  private static final String RECALLED_FILE = "/recalled";

  private final SplittableRandom random;
  private final Supplier<String> paths;

  /** The names of the buckets and codes, of which the first is used from the start. */
  private final List<String> tiers = new ArrayList<>();

  private final KeyWorkload keys;
  private final boolean withLocks;

  /** Whether policies compress and encrypt. */
  private boolean encodes;

  /**
   * @param paths supplies the paths that get policies
   */
  public TierWorkload(SimCluster cluster, Run run, Set<Feature> features, Supplier<String> paths) {
    super(cluster, run, 0);
    this.random = cluster.scheduler.random();
    this.paths = paths;
    this.withLocks = features.contains(Feature.LOCKS);
    this.keys = new KeyWorkload(cluster, run);
    if (features.contains(Feature.CODES)) {
      tiers.addAll(cluster.servers.size() >= 9 ? List.of("6+3", "3+2") : List.of("3+2"));
      observe(new StripeObserver(cluster, run)::logged);
    }
    if (features.contains(Feature.TIERS)) {
      tiers.addAll(tiers.isEmpty() ? List.of("cool", "cold") : List.of("cold"));
    }
    observe(this::logged);
  }

  private void logged(Command command, Outcome outcome) {
    if (command instanceof Command.ChangeImages change
        && outcome.result() instanceof Result.Cleared applied
        && applied.rows() > 0
        && ErasureCode.named(change.steps().get(0).tier()) == null) {
      cluster
          .coverage()
          .counts()
          .hit(CoverageProbe.valueOf("IMAGE_" + change.steps().get(0).kind()));
    } else if (command instanceof Command.Change logged
        && logged.change() instanceof FileChange.SetPolicy set
        && !outcome.repeated()) {
      boolean refused =
          outcome.result() instanceof Result.Refused refusal
              && refusal.code() == MasterReply.Failed.Code.INVALID;
      if ((refused || outcome.result() instanceof Result.Entry)
          && refused != lacksServers(set.policy())) {
        run.anomaly(set + " got " + outcome.result());
      }
    }
  }

  /** Whether a policy has a code with more fragments than there are chunkservers in service. */
  private boolean lacksServers(@Nullable Policy policy) {
    ErasureCode code = policy == null ? null : ErasureCode.named(policy.tier());
    return code != null
        && cluster.read(rows -> {
          Registry registry = new Registry(rows);
          return registry.all().stream()
              .filter(each -> !registry.isRetiring(each.store()))
              .map(each -> each.chunkserver())
              .distinct()
              .count();
        })
            < code.fragments();
  }

  private boolean takesChunks(String tier) {
    return !lacksServers(new Policy(tier, 0)) && !TierCheck.lacksRacks(tier, cluster);
  }

  @Override
  public void setUp(SimClient client) {
    while (cluster.read(rows -> new Registry(rows).all().size()) < cluster.servers.size()) {
      run.stepFor(SECOND / 20, "the chunkservers to register");
    }
    cluster.bucket.setCredentials(buckets());
    tiers.forEach(each -> define(client, each));
    encodes = random.nextInt(3) > 0;
    if (encodes) {
      keys.createKeys(client);
    }
    setPolicy(client, "/", policy(tiers.get(0), 0));
  }

  /** Returns the part of this workload that changes keys. It acts only if there are any. */
  public ActorWorkload keys() {
    return keys;
  }

  Policy policy(String tier, long afterMillis) {
    return encodes
        ? new Policy(
            tier,
            afterMillis,
            random.nextBoolean(),
            random.nextInt(4) == 0 ? "" : KeyWorkload.KEYS.get(random.nextInt(4) / 3))
        : new Policy(tier, afterMillis);
  }

  /** Perhaps gives a key a new version. The key server must work. */
  void maybeRotate(SimClient client) {
    if (encodes && random.nextBoolean()) {
      keys.rotate(client, KeyWorkload.KEYS.get(0));
    }
  }

  List<String> buckets() {
    return tiers.stream().filter(each -> ErasureCode.named(each) == null).toList();
  }

  /** Defines a tier. The bucket must not have faults. */
  void define(SimClient client, String name) {
    define(client, name, "", name + "/");
  }

  void define(SimClient client, String name, String endpoint, String prefix) {
    ErasureCode code = ErasureCode.named(name);
    int minBytes = 1 + random.nextInt(300);
    Tier tier =
        code == null
            ? new Tier(name, endpoint, "region", "bucket", prefix, minBytes)
            : Tier.of(code, minBytes);
    run.await(
        client.session().change(id -> new TierChange.SetTier(id, tier), MasterReply.Deleted.class),
        "a tier");
  }

  void setPolicy(SimClient client, String path, @Nullable Policy policy) {
    change(client, id -> new FileChange.SetPolicy(id, path, policy));
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return index == 0 ? List.of(new Operator(client)) : List.of();
  }

  @Override
  public boolean isOver() {
    return run.hasEnded();
  }

  /**
   * Stripes are written only seconds after their chunks, and must meet the faults too. The outage
   * of a rack needs more time to have an effect.
   */
  @Override
  public long furtherFaultNanos() {
    return buckets().equals(tiers)
        ? 0
        : random.nextLong(4 * SECOND, (cluster.racks == 0 ? 20 : 40) * SECOND);
  }

  /** Changes policies and the faults of the bucket now and then. */
  private final class Operator extends Actor {
    Operator(SimClient client) {
      super(TierWorkload.this, client);
    }

    @Override
    protected void act() {
      if (random.nextInt(12) == 0) {
        changeFaults();
      }
      if (random.nextInt(12) > 0) {
        next();
        return;
      }
      String path = paths.get();
      Policy policy = anyPolicy();
      then(
          session()
              .change(id -> new FileChange.SetPolicy(id, path, policy), MasterReply.Status.class),
          reply -> next(),
          failure -> next());
    }
  }

  @Nullable Policy anyPolicy() {
    return switch (random.nextInt(6)) {
      case 0 -> null;
      case 1 -> new Policy(Tier.REPLICATED, 0);
      default -> policy(tiers.get(random.nextInt(tiers.size())), random.nextInt(500));
    };
  }

  void changeFaults() {
    Set<BucketFault> faults =
        Stream.of(BucketFault.values())
            .filter(each -> random.nextInt(3) == 0)
            .collect(Collectors.toSet());
    cluster.bucket.setFaults(faults, random.nextInt(4) == 0 ? 1 : 0.2);
  }

  /** Lets the last chunks move under faults too. */
  @Override
  public void settle(SimClient client) {
    run.stepFor(random.nextLong(6 * SECOND), "chunks to move");
    cluster.bucket.setFaults(Set.of(), 0);
  }

  /**
   * {@link TierCheck} has checked where the chunks are, and the other workloads check their bytes.
   */
  @Override
  public void check(SimClient client) {}

  @Override
  public void deleteAll(SimClient client) {
    String tier = tiers.get(random.nextInt(tiers.size()));
    if (encodes && random.nextBoolean() && takesChunks(tier)) {
      keys.followSecret(client, tier);
    }
    if (!buckets().isEmpty()) {
      // The next files may inherit a key.
      keys.repeatLostRotations(client);
      readBadly(client);
      int extra = random.nextInt(4);
      if (extra == 0) {
        refuseOneObject(client);
      } else if (extra == 1) {
        readPrefetched(client);
      } else if (extra == 2) {
        addLifecycleRule(client);
      }
    }
    if (encodes && takesChunks(tier)) {
      if (withLocks) {
        keys.destroyLockedKey(client, tier);
      }
      keys.repeatLostRotations(client);
      KeyedCopies copies = new KeyedCopies(cluster, run, tier);
      copies.setUp(client);
      copies.settle(client);
      copies.check(client);
      copies.deleteAll(client);
    }
  }

  /** Returns a new file once its chunk has had the time to move to a bucket. */
  private FileId writeCold(SimClient client, String path, byte[] content) {
    FileId file = write(client, path, content);
    setPolicy(client, path, policy(buckets().get(0), 0));
    seal(client, path);
    run.stepFor(10 * SECOND, path + " to move");
    return file;
  }

  /** Checks that a chunk comes back from a bucket that has begun to expire its objects. */
  private void addLifecycleRule(SimClient client) {
    FileId file = writeCold(client, ENDANGERED_FILE, new byte[1_000]);
    cluster.bucket.setExpiring(true);
    for (int seconds = 0; hasImage(file) && seconds < 400; seconds++) {
      run.stepFor(SECOND, ENDANGERED_FILE + " to move back");
    }
    if (hasImage(file)) {
      run.anomaly(ENDANGERED_FILE + " stays in a bucket that expires it");
    }
    cluster.bucket.setExpiring(false);
    delete(client, ENDANGERED_FILE);
    run.stepFor(80 * SECOND, "the end of the rule to be noticed");
  }

  private boolean hasImage(FileId file) {
    return cluster.read(rows ->
        new ChunkIndex(rows)
            .firstExtents(file, Integer.MAX_VALUE).stream()
                .anyMatch(each -> new TierIndex(rows).image(each.chunk().id()) != null));
  }

  private void readPrefetched(SimClient client) {
    byte[] content = new byte[1_000];
    random.nextBytes(content);
    FileId file = writeCold(client, PREFETCHED_FILE, content);
    new PrefetchCheck(cluster.bucket, run, client).check(file, content);
    delete(client, PREFETCHED_FILE);
  }

  /**
   * Checks that a chunk is recalled and its object deleted while the bucket refuses every call for
   * the objects before it.
   */
  private void refuseOneObject(SimClient client) {
    writeCold(client, REFUSED_FILE, new byte[1_000]);
    Set<String> refused = Set.copyOf(cluster.bucket.keys());
    writeCold(client, RECALLED_FILE, new byte[1_000]);
    cluster.bucket.refuse(refused);
    delete(client, REFUSED_FILE);
    run.stepFor(20 * SECOND, "the refusals to be noticed");
    setPolicy(client, RECALLED_FILE, new Policy(Tier.REPLICATED, 0));
    for (int seconds = 0; hasOtherChunks(refused) && seconds < 200; seconds++) {
      run.stepFor(SECOND, RECALLED_FILE + " to move back");
    }
    if (hasOtherChunks(refused)) {
      run.anomaly("refused objects keep " + RECALLED_FILE + " in the bucket");
    }
    if (!refused.containsAll(cluster.bucket.keys())) {
      checks().excuse(Excuse.REFUSED_OBJECT_REPLACED);
    }
    cluster.bucket.refuse(Set.of());
    delete(client, RECALLED_FILE);
  }

  /** Whether the bucket has an object of a chunk that none of these keys belongs to. */
  private boolean hasOtherChunks(Set<String> objects) {
    List<String> chunks = objects.stream().map(TierWorkload::withoutAttempt).toList();
    return cluster.bucket.keys().stream().anyMatch(each -> !chunks.contains(withoutAttempt(each)));
  }

  private static String withoutAttempt(String key) {
    return key.substring(0, key.lastIndexOf('-'));
  }

  /**
   * Reads a cold file that no chunkserver has cached while the bucket returns wrong bytes. The read
   * may fail if it has met such bytes, but must not return them. The readers of the other workloads
   * rarely meet this case.
   */
  private void readBadly(SimClient client) {
    byte[] content = new byte[1_000];
    random.nextBytes(content);
    FileId file = writeCold(client, UNREAD_FILE, content);
    FileReadSession reader = run.await(client.session().reader(file), "a reader");
    long beganNanos = cluster.scheduler.nowNanos();
    cluster.bucket.setFaults(Set.of(BucketFault.BAD_READ), 0.5);
    List<Slice> read =
        run.await(
            reader.read(0, content.length, content.length).exceptionally(failed -> List.of()),
            UNREAD_FILE + " to be read");
    cluster.bucket.setFaults(Set.of(), 0);
    checks().completeUnless(read.isEmpty(), Excuse.READ_FAILED);
    if (read.isEmpty()
        ? !cluster.bucket.hasReadBadlySince(beganNanos)
        : !read.equals(List.of(Slice.of(content)))) {
      run.anomaly("a reader of " + UNREAD_FILE + " got wrong bytes, or failed without a fault");
    }
    if (!Arrays.equals(read(client, file), content)) {
      run.anomaly(UNREAD_FILE + " has wrong bytes once the bucket works again");
    }
    delete(client, UNREAD_FILE);
  }
}
