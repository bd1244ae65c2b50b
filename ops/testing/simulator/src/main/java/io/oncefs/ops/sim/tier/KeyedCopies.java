package io.oncefs.ops.sim.tier;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.FileExtent;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.Tier;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Takes the chunks of encrypted files through random restores, copies, moves and policies, while
 * each earlier holder is deleted. A chunk must never get an image without a key, unless the reply
 * to a change of a policy has announced that.
 */
final class KeyedCopies extends ActorWorkload {
  private static final long SECOND = 1_000_000_000L;
  private static final String TOP = "/keyed-copies";
  private static final int FILES = 3;
  private static final int STEPS = 4;
  private static final int WAIT_SECONDS_MAX = 300;

  private final SplittableRandom random;
  private final String tier;

  /** The chunks that must stay encrypted, each with the directory of the file that now holds it. */
  private final Map<ChunkId, String> holders = new LinkedHashMap<>();

  private final Set<ChunkId> storedInClear = new HashSet<>();
  private int directories;

  private enum Step {
    CLONE,
    CONCAT,
    SNAPSHOT_RESTORE,
    TRASH_RESTORE,
    MOVE,
    POLICY
  }

  KeyedCopies(SimCluster cluster, Run run, String tier) {
    super(cluster, run, 0);
    this.random = cluster.scheduler.random();
    this.tier = tier;
  }

  @Override
  public void setUp(SimClient client) {
    observe((command, outcome) -> {
      if (command instanceof Command.ChangeImages change) {
        change.steps().stream()
            .filter(each -> each.kind() == ImageStep.Kind.RELEASE && each.encoding().key() == null)
            .forEach(each -> storedInClear.add(each.id().chunk()));
      }
    });
    for (int i = 0; i < FILES; i++) {
      String directory = newDirectory(client, withKey());
      FileId file = write(client, fileIn(directory), new byte[1_000]);
      change(client, id -> new FileChange.Concat(id, fileIn(directory), List.of(), true));
      holders.put(
          cluster.read(rows ->
              new ChunkIndex(rows)
                  .firstExtents(file, Integer.MAX_VALUE).stream()
                      .map(FileExtent::chunk)
                      .filter(each -> each.sealedLength() > 0)
                      .findFirst()
                      .orElseThrow()
                      .id()),
          directory);
    }
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return List.of();
  }

  @Override
  public void settle(SimClient client) {
    for (int i = 0; i < STEPS; i++) {
      run.stepFor(random.nextBoolean() ? 1 : random.nextLong(8 * SECOND), "chunks to move");
      requireNoneInClear();
      for (ChunkId each : List.copyOf(holders.keySet())) {
        step(client, each);
      }
    }
  }

  private void step(SimClient client, ChunkId chunk) {
    String from = Objects.requireNonNull(holders.get(chunk));
    Step step = Step.values()[random.nextInt(Step.values().length)];
    boolean stays = step == Step.POLICY;
    String to = stays ? from : newDirectory(client, anyPolicy());
    String source = fileIn(from);
    String target = fileIn(to);
    holders.put(chunk, to);
    switch (step) {
      case CLONE -> change(client, id -> new FileChange.Clone(id, target, source));
      case CONCAT -> {
        change(
            client,
            id -> new MasterRequest.CreateFile(id, target, FileOptions.DEFAULT, false, true));
        change(client, id -> new FileChange.Concat(id, target, List.of(source), true));
      }
      case SNAPSHOT_RESTORE -> restore(client, from, to);
      case TRASH_RESTORE -> {
        delete(client, source);
        change(client, id -> new MasterRequest.Undelete(id, source, target));
      }
      case MOVE -> {
        if (!move(client, chunk, source, target)) {
          holders.put(chunk, from);
          stays = true;
        }
      }
      case POLICY -> {
        Policy policy = anyPolicy();
        mayAnnounce(client, chunk, id -> new FileChange.SetPolicy(id, from, policy));
      }
    }
    if (!stays) {
      delete(client, from);
    }
  }

  /** Returns false if the masters refuse the move until the feature level is raised. */
  private boolean move(SimClient client, ChunkId chunk, String source, String target) {
    boolean beforeRaise = !cluster.read(Counters::level).includes(FeatureLevel.V12);
    checks().completeUnless(beforeRaise, Excuse.MOVED_BEFORE_RAISE);
    CompletableFuture<MasterReply.Status> reply =
        client
            .session()
            .change(
                id -> new MasterRequest.Rename(id, source, target, false),
                MasterReply.Status.class);
    Throwable thrown = run.await(reply.handle((_, failure) -> failure), "a move without faults");
    if (beforeRaise
        && thrown != null
        && OperationFailed.failureOf(thrown).kind() == Failure.Kind.UPGRADE_REQUIRED) {
      return false;
    } else if (!run.await(reply, "a move without faults").lostKey().isEmpty() && beforeRaise) {
      holders.remove(chunk);
    }
    return true;
  }

  private void restore(SimClient client, String from, String to) {
    String snapshot = to + "-snapshot";
    change(client, id -> new FileChange.CreateSnapshot(id, snapshot, from));
    run.stepFor(2 * SECOND, "the snapshot");
    delete(client, fileIn(from));
    change(client, id -> new FileChange.Clone(id, fileIn(to), fileIn(snapshot)));
    run.await(
        client
            .session()
            .change(id -> new FileChange.DeleteSnapshot(id, snapshot), MasterReply.Deleted.class),
        "the snapshot to be deleted");
  }

  private void mayAnnounce(
      SimClient client, ChunkId chunk, Function<RequestId, MasterRequest.Change> change) {
    if (!run.await(
            client.session().change(change, MasterReply.Status.class), "a change without faults")
        .lostKey()
        .isEmpty()) {
      holders.remove(chunk);
    }
  }

  private static String fileIn(String directory) {
    return directory + "/file";
  }

  private String newDirectory(SimClient client, Policy policy) {
    String path = TOP + "/" + directories++;
    change(client, id -> new MasterRequest.MakeDirectory(id, path, true));
    change(client, id -> new FileChange.SetPolicy(id, path, policy));
    return path;
  }

  private Policy withKey() {
    return new Policy(
        tier,
        random.nextInt(5_000),
        random.nextBoolean(),
        KeyWorkload.KEYS.get(random.nextInt(KeyWorkload.KEYS.size())));
  }

  private Policy anyPolicy() {
    return switch (random.nextInt(4)) {
      case 0 -> withKey();
      case 1 -> new Policy(Tier.REPLICATED, 0);
      default -> new Policy(tier, 0);
    };
  }

  private void requireNoneInClear() {
    holders.forEach((chunk, directory) -> {
      if (storedInClear.remove(chunk)) {
        run.anomaly(chunk + " in " + directory + " has lost its key unannounced");
      }
    });
  }

  @Override
  public void check(SimClient client) {
    run.stepFor(10 * SECOND, "the last policies to take effect");
    for (int seconds = 0; !holders.keySet().stream().allMatch(this::hasImage); seconds++) {
      Checks.invariant(seconds < WAIT_SECONDS_MAX, "some of %s stay replicated", holders);
      run.stepFor(SECOND, "the copies to be encrypted");
    }
    requireNoneInClear();
  }

  private boolean hasImage(ChunkId chunk) {
    return cluster.read(rows -> new TierIndex(rows).image(chunk) != null);
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, TOP);
  }
}
