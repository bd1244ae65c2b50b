package io.oncefs.ops.cli.chunk;

import io.oncefs.client.core.Failure;
import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.ops.cli.chunk.ChunkFindings.FaultyChunk;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.cluster.ChunkInspector.Failed;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Verifies every replica of every sealed chunk in a tree. That can take hours, during which the
 * tree changes. Whatever was deleted or moved after it was listed does not count as damage.
 */
final class TreeCheck {
  /** The number of chunks in flight, which is enough to keep a few dozen servers busy. */
  private static final int CHUNKS_IN_FLIGHT = 64;

  private final ChunkInspector inspector;
  private final boolean report;
  private final ReplicaChecks checks;
  private final ChunkFindings findings = new ChunkFindings();
  private final Deque<String> directories = new ArrayDeque<>();
  private final OrderedResults<CheckedChunk> inFlight =
      new OrderedResults<>(CHUNKS_IN_FLIGHT, this::evaluate);

  /** The ids of the chunks that were read, as a sparse bit set, because there may be millions. */
  private final Map<Long, Long> read = new HashMap<>();

  private final Map<ChunkId, CheckedChunk> damaged = new HashMap<>();
  private long files;
  private long skippedDirectories;

  /**
   * @param report whether to report bad replicas to the masters, which then replace them
   */
  TreeCheck(ChunkInspector inspector, boolean report) {
    this(inspector, report, new ReplicaChecks(inspector));
  }

  TreeCheck(ChunkInspector inspector, boolean report, ReplicaChecks checks) {
    this.inspector = inspector;
    this.report = report;
    this.checks = checks;
  }

  /** Checks a file, or everything below a directory. */
  void run(String path) throws Failed, InterruptedException {
    visit(inspector.stat(path));
    while (!directories.isEmpty()) {
      String next = directories.pop();
      if (!runIfExists(() -> inspector.forEachEntry(next, this::visit))) {
        skippedDirectories++;
      }
    }
    inFlight.finish();
  }

  private void visit(FileStatus each) throws Failed, InterruptedException {
    if (each.directory()) {
      directories.push(each.path());
    } else if (runIfExists(() -> inspector.forEachExtent(each.file(), new Chunks(each)))) {
      files++;
    }
  }

  /** Starts the verification of the chunks of one file. */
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
          repeated ? CompletableFuture.completedFuture(List.of()) : checks.start(chunk);
      inFlight.add(
          results.thenApply(replicas -> new CheckedChunk(file, chunk, gap, repeated, replicas)));
    }
  }

  /** Marks a chunk as read, and returns whether it was unread before. */
  private boolean markRead(ChunkId chunk) {
    long bit = 1L << (chunk.value() % Long.SIZE);
    long word = read.getOrDefault(chunk.value() / Long.SIZE, 0L);
    read.put(chunk.value() / Long.SIZE, word | bit);
    return (word & bit) == 0;
  }

  private void evaluate(CheckedChunk listed) throws Failed, InterruptedException {
    CheckedChunk known = listed.repeated() ? withEarlierResults(listed) : listed;
    CheckedChunk checked = known.isHealthy() ? known : recheck(known);
    if (checked == null) {
      return;
    }
    ChunkId id = checked.chunk().description().chunk();
    if (checked.intactReplicas() < checked.replicas().size()) {
      damaged.put(id, checked);
    }
    for (StoreId each : findings.add(checked)) {
      // A report of an image changes nothing but the health of its tier.
      if ((report || !checked.chunk().tier().isEmpty()) && !checked.repeated()) {
        inspector.report(id, each);
      }
    }
  }

  /** Results are evaluated in order, so a chunk that is not known as damaged was found intact. */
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

  /** Verifies the chunk again if its replicas have changed. Returns null if it was deleted. */
  private @Nullable CheckedChunk recheck(CheckedChunk checked) throws Failed, InterruptedException {
    ChunkInfo current = find(checked.chunk().description().chunk());
    if (current == null) {
      return null;
    }
    return replicas(current).equals(replicas(checked.chunk()))
            && current.tier().equals(checked.chunk().tier())
        ? checked
        : checked.with(current, checks.of(current));
  }

  private static List<ReplicaLocation> replicas(ChunkInfo chunk) {
    return chunk.description().replicas();
  }

  /** Returns whether the masters have replaced the bad replicas, or the chunk was deleted. */
  boolean isRepaired(FaultyChunk faulty) throws Failed, InterruptedException {
    ChunkInfo current = find(faulty.chunk());
    if (current == null) {
      return true;
    }
    List<ReplicaLocation> replicas = replicas(current);
    return !faulty.misplaced()
        && (!current.tier().isEmpty()
            || (replicas.size() >= faulty.replication()
                && replicas.stream().noneMatch(each -> faulty.bad().contains(each.store()))))
        && checks.of(current).stream().allMatch(ReplicaCheck::isIntact);
  }

  /** Returns the chunk's current description, or null if it was deleted. */
  private @Nullable ChunkInfo find(ChunkId chunk) throws Failed, InterruptedException {
    try {
      return inspector.describe(chunk);
    } catch (Failed failed) {
      requireNotFound(failed);
      return null;
    }
  }

  /** An operation on a path that may have been deleted since it was listed. */
  private interface Operation {
    void run() throws Failed, InterruptedException;
  }

  private static boolean runIfExists(Operation operation) throws Failed, InterruptedException {
    try {
      operation.run();
      return true;
    } catch (Failed failed) {
      requireNotFound(failed);
      return false;
    }
  }

  private static void requireNotFound(Failed failed) throws Failed {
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

  /** Returns the number of directories that were deleted or moved before they were checked. */
  long skippedDirectories() {
    return skippedDirectories;
  }
}
