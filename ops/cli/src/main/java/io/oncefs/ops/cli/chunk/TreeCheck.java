package io.oncefs.ops.cli.chunk;

import io.oncefs.client.core.Failure;
import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.ops.cli.chunk.ChunkFindings.Trouble;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.cluster.ChunkInspector.Failed;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Has every replica of every sealed chunk in a tree read. That takes hours, and the tree changes
 * meanwhile: what was deleted or moved since it was listed is no damage.
 */
final class TreeCheck {
  /** So many are read or wait for their servers: enough to keep some dozens of these at work. */
  private static final int CHUNKS_AT_ONCE = 64;

  private final ChunkInspector inquiry;
  private final boolean report;
  private final ReplicaChecks checks;
  private final ChunkFindings findings = new ChunkFindings();
  private final Deque<String> directories = new ArrayDeque<>();
  private final OrderedResults<CheckedChunk> underWay =
      new OrderedResults<>(CHUNKS_AT_ONCE, this::judge);

  /** The ids of the chunks that were read, as a sparse bit set, because there may be millions. */
  private final Map<Long, Long> read = new HashMap<>();

  private final Map<ChunkId, CheckedChunk> damaged = new HashMap<>();
  private long files;
  private long passedOver;

  /**
   * @param report whether the masters are told of bad replicas, and so replace them
   */
  TreeCheck(ChunkInspector inquiry, boolean report) {
    this.inquiry = inquiry;
    this.report = report;
    this.checks = new ReplicaChecks(inquiry::begin);
  }

  /** Looks at all that lies at a path or below it. */
  void run(String path) throws Failed, InterruptedException {
    visit(inquiry.stat(path));
    while (!directories.isEmpty()) {
      String next = directories.pop();
      if (!isThere(() -> inquiry.forEachEntry(next, this::visit))) {
        passedOver++;
      }
    }
    underWay.end();
  }

  private void visit(FileStatus each) throws Failed, InterruptedException {
    if (each.directory()) {
      directories.push(each.path());
    } else if (isThere(() -> inquiry.forEachExtent(each.file(), new Chunks(each)))) {
      files++;
    }
  }

  /** Has the chunks of one file read. */
  private final class Chunks implements ChunkInspector.ExtentVisitor {
    private final FileStatus file;
    private long end;
    private @Nullable Long truncations;

    Chunks(FileStatus file) {
      this.file = file;
    }

    @Override
    public void visit(ChunkInfo chunk, FileLayout layout) throws Failed, InterruptedException {
      // After a truncation, the extents that were listed earlier may be gone.
      boolean truncated = truncations != null && truncations != layout.truncations().count();
      long gap = truncated ? 0 : chunk.start() - Math.max(end, layout.firstOffset());
      truncations = layout.truncations().count();
      end = chunk.end();
      boolean repeated = !chunk.isOpen() && !markRead(chunk.description().chunk());
      CompletableFuture<List<ReplicaCheck>> results =
          repeated ? CompletableFuture.completedFuture(List.of()) : checks.begin(chunk);
      underWay.add(
          results.thenApply(replicas -> new CheckedChunk(file, chunk, gap, repeated, replicas)));
    }
  }

  /** Returns whether this is the first time. */
  private boolean markRead(ChunkId chunk) {
    long bit = 1L << (chunk.value() % Long.SIZE);
    long word = read.getOrDefault(chunk.value() / Long.SIZE, 0L);
    read.put(chunk.value() / Long.SIZE, word | bit);
    return (word & bit) == 0;
  }

  private void judge(CheckedChunk listed) throws Failed, InterruptedException {
    CheckedChunk known = listed.repeated() ? withEarlierResults(listed) : listed;
    CheckedChunk checked = known.isAtGoal() ? known : asOfNow(known);
    if (checked == null) {
      return;
    }
    ChunkId id = checked.chunk().description().chunk();
    if (checked.wholeReplicas() < checked.replicas().size()) {
      damaged.put(id, checked);
    }
    for (StoreId each : findings.add(checked)) {
      if (report && !checked.repeated()) {
        inquiry.report(id, each);
      }
    }
  }

  /** Results are judged in order, so a chunk that is not known as damaged was found intact. */
  private CheckedChunk withEarlierResults(CheckedChunk listed) {
    CheckedChunk earlier = damaged.get(listed.chunk().description().chunk());
    if (earlier != null) {
      return listed.with(earlier.chunk(), earlier.replicas());
    }
    return listed.with(
        listed.chunk(),
        replicas(listed.chunk()).stream()
            .map(each -> new ReplicaCheck(each, ReplicaCheck.Finding.WHOLE, ""))
            .toList());
  }

  /** Reads the replicas again if they are others by now; null if the chunk has gone. */
  private @Nullable CheckedChunk asOfNow(CheckedChunk checked) throws Failed, InterruptedException {
    ChunkInfo now = find(checked.chunk().description().chunk());
    if (now == null) {
      return null;
    }
    return replicas(now).equals(replicas(checked.chunk()))
        ? checked
        : checked.with(now, checks.of(now));
  }

  private static List<ReplicaLocation> replicas(ChunkInfo chunk) {
    return chunk.description().replicas();
  }

  /** Whether the masters have replaced what was bad, or the chunk has gone. */
  boolean isMended(Trouble trouble) throws Failed, InterruptedException {
    ChunkInfo now = find(trouble.chunk());
    if (now == null) {
      return true;
    }
    List<ReplicaLocation> replicas = replicas(now);
    return !trouble.misplaced()
        && replicas.size() >= trouble.goal()
        && replicas.stream().noneMatch(each -> trouble.bad().contains(each.store()))
        && checks.of(now).stream().allMatch(ReplicaCheck::isWhole);
  }

  /** Null if it has gone. */
  private @Nullable ChunkInfo find(ChunkId chunk) throws Failed, InterruptedException {
    try {
      return inquiry.describe(chunk);
    } catch (Failed failed) {
      requireGone(failed);
      return null;
    }
  }

  /** Looks at what was there when it was listed. */
  private interface Look {
    void run() throws Failed, InterruptedException;
  }

  private static boolean isThere(Look look) throws Failed, InterruptedException {
    try {
      look.run();
      return true;
    } catch (Failed failed) {
      requireGone(failed);
      return false;
    }
  }

  private static void requireGone(Failed failed) throws Failed {
    Failure.Kind kind = failed.failure().kind();
    if (kind != Failure.Kind.NOT_FOUND && kind != Failure.Kind.NOT_A_DIRECTORY) {
      throw failed;
    }
  }

  ChunkFindings findings() {
    return findings;
  }

  long files() {
    return files;
  }

  /** Directories that were deleted or moved before they were looked into. */
  long passedOver() {
    return passedOver;
  }
}
