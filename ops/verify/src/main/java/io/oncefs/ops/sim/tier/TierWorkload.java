package io.oncefs.ops.sim.tier;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.Outcome;
import io.oncefs.master.model.Result;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimBucket.BucketFault;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.edit.EditWorkload;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ErasureCode;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.FileProperties.Policy;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.Tier;
import io.oncefs.protocol.TierChange;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the edit workload while policies change and the object store fails. When that has been
 * checked, it takes a backup of the masters, lets chunks move on, restores the backup, and has
 * everything checked again.
 */
public class TierWorkload extends EditWorkload {
  private static final long SECOND = 1_000_000_000L;

  /**
   * A file that is written just before the backup, so that its tail is still open in the backup.
   */
  private static final String LATE_FILE = "/late";

  private final SplittableRandom random;
  private final List<String> tiers;
  private byte[] lateContent = new byte[0];
  private @Nullable FileId lateFile;

  public TierWorkload(SimCluster cluster, Run run, int changes) {
    this(cluster, run, changes, List.of("cool", "cold"));
  }

  /**
   * @param tiers the names of buckets and codes, of which the first is used from the start
   */
  TierWorkload(SimCluster cluster, Run run, int changes, List<String> tiers) {
    super(cluster, run, changes);
    this.tiers = tiers;
    this.random = cluster.scheduler.random();
    cluster.raft.observer = cluster.raft.observer.andThen(this::count);
  }

  /** Counts the rare branches that a logged command has reached. */
  void count(Command command, Outcome outcome) {
    if (command instanceof Command.ChangeImages change
        && outcome.result() instanceof Result.Cleared applied
        && applied.rows() > 0) {
      cluster
          .coverage()
          .counts()
          .hit(CoverageProbe.valueOf("IMAGE_" + change.steps().get(0).kind()));
    }
  }

  @Override
  public void setUp(SimClient client) {
    super.setUp(client);
    for (String name : tiers) {
      ErasureCode code = ErasureCode.named(name);
      int minBytes = 1 + random.nextInt(300);
      Tier tier =
          code == null
              ? new Tier(name, "", "region", "bucket", name + "/", minBytes)
              : Tier.of(code, minBytes);
      run.await(
          client
              .session()
              .change(id -> new TierChange.SetTier(id, tier), MasterReply.Deleted.class),
          "a tier");
    }
    change(client, id -> new FileChange.SetPolicy(id, "/", new Policy(tiers.get(0), 0)));
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    List<Actor> all = new ArrayList<>(super.actors(client, index));
    if (index == 0) {
      all.add(new Operator(client));
    }
    return all;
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
      String path = List.of("/", anyDirectory(), anyPath()).get(random.nextInt(3));
      Policy policy = anyPolicy();
      then(
          session()
              .change(id -> new FileChange.SetPolicy(id, path, policy), MasterReply.Status.class),
          reply -> next(),
          failure -> next());
    }
  }

  private @Nullable Policy anyPolicy() {
    return switch (random.nextInt(6)) {
      case 0 -> null;
      case 1 -> new Policy(Tier.REPLICATED, 0);
      default -> new Policy(tiers.get(random.nextInt(tiers.size())), random.nextInt(500));
    };
  }

  private void changeFaults() {
    Set<BucketFault> faults =
        Stream.of(BucketFault.values())
            .filter(each -> random.nextInt(3) == 0)
            .collect(Collectors.toSet());
    cluster.bucket.setFaults(faults, random.nextInt(4) == 0 ? 1 : 0.2);
  }

  /** Lets the last chunks move under faults too. */
  @Override
  public void settle(SimClient client) {
    super.settle(client);
    run.stepFor(random.nextLong(6 * SECOND), "chunks to move");
    cluster.bucket.setFaults(Set.of(), 0);
  }

  @Override
  public boolean disturb(SimClient client) {
    // The files no longer change, and the model cannot follow a log that is rolled back.
    cluster.raft.observer = this::count;
    moveFor(client, 4 * SECOND);
    writeLateFile(client);
    int backup = cluster.backUp();
    cluster.bucket.setFaults(Set.of(), 0);
    if (random.nextBoolean()) {
      change(client, id -> new FileChange.Concat(id, LATE_FILE, List.of(), true));
    }
    moveFor(client, 16 * SECOND);
    cluster.masters.forEach(SimNode::kill);
    run.stepFor(SECOND, "the masters to stop");
    cluster.restore(backup, 1L << 33);
    cluster.masters.forEach(SimNode::start);
    if (random.nextInt(4) == 0) {
      // The chunkservers then list their replicas before the bucket can be listed.
      cluster.bucket.setFaults(Set.of(BucketFault.DOWN), 1);
      run.stepFor(14 * SECOND, "the restored tails to be fenced");
    }
    moveFor(client, 6 * SECOND);
    cluster.bucket.setFaults(Set.of(), 0);
    seal(client, LATE_FILE);
    return true;
  }

  /**
   * Changes the policy of the root, and lets chunks move while servers crash and the bucket fails.
   */
  private void moveFor(SimClient client, long nanosMax) {
    Policy policy = anyPolicy();
    change(client, id -> new FileChange.SetPolicy(id, "/", policy));
    for (int step = 0; step < 2; step++) {
      run.stepFor(random.nextLong(nanosMax / 2), "chunks to move");
      if (random.nextInt(3) == 0) {
        changeFaults();
      }
      if (random.nextInt(4) == 0) {
        SimNode node =
            random.nextBoolean()
                ? cluster.masters.get(random.nextInt(cluster.masters.size()))
                : cluster.servers.get(random.nextInt(cluster.servers.size()));
        node.kill();
        node.start();
      }
    }
  }

  private void writeLateFile(SimClient client) {
    lateContent = new byte[400 + random.nextInt(20_000)];
    random.nextBytes(lateContent);
    lateFile = write(client, LATE_FILE, lateContent);
  }

  private FileId write(SimClient client, String path, byte[] content) {
    FileId file =
        change(
                client,
                id ->
                    new MasterRequest.CreateFile(
                        id, path, new FileOptions(3, 2, 64 << 10), true, true))
            .file();

    AppendSession writer =
        run.await(client.session().appender(file, SimClient.WRITER_SETTINGS), "a writer");
    run.await(
        writer.append(0, Slice.of(content), ChunkRequest.AppendRecord.ANY_LENGTH), "an append");
    return file;
  }

  @Override
  public void check(SimClient client) {
    super.check(client);
    if (lateFile != null) {
      FileReadSession reader = run.await(client.session().reader(lateFile), "a reader");
      long length = run.await(reader.length(), "the length of " + LATE_FILE);
      ByteArrayOutputStream read = new ByteArrayOutputStream();
      if (length > 0) {
        run.await(reader.read(0, (int) length, length), LATE_FILE + " to be read")
            .forEach(each -> read.writeBytes(each.toBytes()));
      }
      if (!Arrays.equals(read.toByteArray(), lateContent)) {
        run.anomaly(
            LATE_FILE
                + " has "
                + length
                + " other bytes than the "
                + lateContent.length
                + " that were acknowledged");
      }
    }
  }

  /**
   * After the backup, the model does not see the empty tails that the masters open, which count
   * towards a quota.
   */
  @Override
  protected void checkUsage(SimClient client) {
    if (lateFile == null) {
      super.checkUsage(client);
    }
  }

  /**
   * Reads a cold file that no chunkserver has cached while the bucket returns wrong bytes. The read
   * may fail, but must not return them. The readers of the workload rarely meet this case.
   */
  private void readBadly(SimClient client) {
    String path = "/unread";
    byte[] content = new byte[1_000];
    random.nextBytes(content);
    FileId file = write(client, path, content);
    change(client, id -> new FileChange.SetPolicy(id, path, new Policy(tiers.get(0), 0)));
    seal(client, path);
    run.stepFor(10 * SECOND, path + " to move");
    FileReadSession reader = run.await(client.session().reader(file), "a reader");
    cluster.bucket.setFaults(Set.of(BucketFault.BAD_READ), 0.5);
    List<Slice> read =
        run.await(
            reader
                .read(0, content.length, content.length)
                .exceptionally(failed -> List.of(Slice.of(content))),
            path + " to be read");
    cluster.bucket.setFaults(Set.of(), 0);
    if (!read.equals(List.of(Slice.of(content)))) {
      run.anomaly("a reader of " + path + " got wrong bytes from the bucket");
    }
    delete(client, path);
  }

  @Override
  public void deleteAll(SimClient client) {
    if (ErasureCode.named(tiers.get(0)) == null) {
      readBadly(client);
    }
    super.deleteAll(client);
    delete(client, LATE_FILE);
  }
}
