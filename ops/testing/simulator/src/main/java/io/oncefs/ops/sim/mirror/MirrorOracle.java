package io.oncefs.ops.sim.mirror;

import io.oncefs.common.FileId;
import io.oncefs.master.core.feed.FeedIndex;
import io.oncefs.master.core.mirror.IncompleteCopies;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.transactions.TransactionIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FeedRow;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.ops.sim.mirror.TreeHistory.Piece;
import io.oncefs.ops.sim.mirror.TreeHistory.Version;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the logs of both clusters until the promotion. After every entry at the target, each
 * transaction must be there whole or not at all, with its name. In the end, every byte that a copy
 * ever had must be that of its source.
 */
final class MirrorOracle {
  /**
   * A part of a source transaction.
   *
   * @param inside whether its file was in the tree at the commit
   */
  private record Part(FileId file, long truncations, long offset, long end, boolean inside) {}

  private record Commit(String name, long sequence, List<Part> parts) {}

  /** A copy as of the last entry at the target. */
  record Copy(FileRow row, CopyRow origin, long length) {}

  final TreeHistory source;
  final TreeHistory target;

  /** The copies in the target's tree, by their sources. */
  final Map<FileId, Copy> copies = new LinkedHashMap<>();

  private final SimCluster sourceCluster;
  final SimCluster targetCluster;
  private final String targetRoot;
  private final ActorWorkload.Run run;
  private final Map<FileId, FileId> sourceOf = new HashMap<>();
  private final Map<FileId, FileRow> sourceFiles = new HashMap<>();

  /**
   * The source files that have been outside the tree, whose copies may therefore be missing or
   * incomplete.
   */
  private final Set<FileId> left = new HashSet<>();

  private final Map<Long, TransactionStatus> begun = new HashMap<>();
  private final List<Commit> commits = new ArrayList<>();
  private final KeptData kept = new KeptData();

  /** The paths of the source's files, by the number of the feed's next event. */
  private final NavigableMap<Long, Map<FileId, String>> pathsAt = new TreeMap<>();

  /** The source files whose copies could not be read after the last entry before the promotion. */
  private final Set<FileId> unreadable = new HashSet<>();

  /** The first offset of each file that a retention at the target was about to delete. */
  private final Map<FileId, Long> emptiedAt = new HashMap<>();

  private @Nullable MirrorRow mirror;

  /** It does not check the transactions that were decided before it was created. */
  MirrorOracle(
      SimCluster sourceCluster,
      String sourceRoot,
      SimCluster targetCluster,
      String targetRoot,
      ActorWorkload.Run run) {
    this.sourceCluster = sourceCluster;
    this.targetCluster = targetCluster;
    this.targetRoot = targetRoot;
    this.run = run;
    this.source = new TreeHistory(sourceCluster, sourceRoot);
    this.target = new TreeHistory(targetCluster, targetRoot);
    sourceCluster.read(this::observeSource);
    sourceCluster
        .read(rows -> new TransactionIndex(rows).undecided(0))
        .transactions()
        .forEach(each -> begun.put(each.id(), each));
    sourceCluster.raft.observer =
        sourceCluster.raft.observer.andThen(
            (command, outcome) -> run.guarded(() -> onSourceEntry(command, outcome)));
    targetCluster.raft.observer =
        targetCluster.raft.observer.andThen(
            (command, outcome) -> run.guarded(() -> onTargetEntry(command)));
  }

  private void onTargetEntry(Command command) {
    targetCluster.read(this::observeTarget);
    if (command instanceof Command.DeleteEmptied delete) {
      targetCluster
          .read(rows -> Optional.ofNullable(new FileTree(rows).row(delete.file())))
          .ifPresent(row -> emptiedAt.put(row.id(), row.edits().firstOffset()));
    }
  }

  /** Returns whether a retention has deleted a promoted copy after all its bytes had expired. */
  boolean wasEmptied(Copy copy) {
    return emptiedAt.getOrDefault(copy.row().id(), -1L) >= copy.length();
  }

  /** Returns whether the mirror says that it lacks something that is in the tree. */
  boolean isListing() {
    return mirror != null && mirror.progress().listing();
  }

  @Nullable Phase phase() {
    return mirror == null ? null : mirror.phase();
  }

  private boolean observeSource(RowSource rows) {
    source.observe(rows, row -> row.edits().truncations().count());
    Set<FileId> absent = new HashSet<>(sourceFiles.keySet());
    for (FileRow each : source.entries.values()) {
      sourceFiles.put(each.id(), each);
      absent.remove(each.id());
      if (!each.directory()) {
        kept.observe(rows, each);
      }
    }
    FileRow top = source.entries.get("");
    FeedRow feed = top == null ? null : new FeedIndex(rows).of(top.id());
    if (feed != null) {
      pathsAt.computeIfAbsent(feed.end().number(), number -> paths());
    }
    return left.addAll(absent);
  }

  private Map<FileId, String> paths() {
    Map<FileId, String> paths = new HashMap<>();
    source.entries.forEach((path, row) -> paths.put(row.id(), path));
    return paths;
  }

  private void onSourceEntry(Command command, Outcome outcome) {

    sourceCluster.read(this::observeSource);
    if (outcome.result() instanceof Result.Transaction step
        && !outcome.repeated()
        && step.changed()) {
      TransactionStatus status = step.status();
      begun.put(status.id(), status);
      if (status.state() == TransactionStatus.State.COMMITTED) {
        addCommit(
            status,
            status.parts().stream()
                .map(each -> new RoundMember.Range(each.target(), each.offset(), each.length(), ""))
                .toList());
      }
    } else if (command instanceof Command.CommitRound round
        && outcome.result() instanceof Result.Cleared) {
      round.members().forEach(each -> addCommit(statusOf(each), each.parts()));
    }
  }

  private TransactionStatus statusOf(RoundMember member) {
    if (member.opening() == null) {
      return Objects.requireNonNull(begun.get(member.transaction()));
    }
    BeginTransaction begin = member.begin();
    return new TransactionStatus(
        0,
        begin == null ? "" : begin.name(),
        begin == null ? 0 : begin.sequence(),
        TransactionStatus.State.COMMITTED,
        0,
        0,
        List.of());
  }

  private void addCommit(TransactionStatus status, List<RoundMember.Range> ranges) {
    commits.add(
        new Commit(
            status.name(),
            status.sequence(),
            ranges.stream().filter(each -> each.length() > 0).map(this::partOf).toList()));
  }

  private Part partOf(RoundMember.Range range) {
    FileRow file = sourceCluster.read(rows -> new FileTree(rows).existing(range.target()));
    return new Part(
        file.id(),
        file.edits().truncations().count(),
        range.offset(),
        range.offset() + range.length(),
        sourceFiles.containsKey(file.id()));
  }

  private FileRow sourceRow(FileId file) {
    return Objects.requireNonNull(sourceFiles.get(file));
  }

  private boolean observeTarget(RowSource rows) {
    MirrorIndex.Enclosing found = new MirrorIndex(rows).at(targetRoot);
    if (found == null || phase() == Phase.PROMOTED) {
      return false;
    }
    hitIf(
        mirror != null && mirror.lease().holder() != found.row().lease().holder(),
        CoverageProbe.MIRROR_TAKEN_OVER);
    hitIf(
        mirror != null && mirror.health().skippedBytes() < found.row().health().skippedBytes(),
        CoverageProbe.MIRROR_SKIPPED);
    mirror = found.row();
    target.observe(rows, row -> originOf(rows, row).truncations());
    copies.clear();
    for (FileRow each : target.entries.values()) {
      if (!each.directory()) {
        CopyRow origin = originOf(rows, each);
        sourceOf.put(each.id(), origin.source());
        copies.put(origin.source(), new Copy(each, origin, target.length(rows, each)));
      }
    }
    Map<FileId, String> expected =
        Objects.requireNonNull(pathsAt.floorEntry(found.row().progress().position().number()))
            .getValue();
    if (phase() == Phase.PROMOTED) {
      copies.values().forEach(each -> checkRetention(rows, each, expected));
    } else {
      findUnreadable(rows, expected);
    }
    if (phase() != Phase.COPYING) {
      commits.forEach(each -> checkWhole(rows, each, expected.keySet()));
    }
    return true;
  }

  /**
   * A deleted file stays in the copy while its replacement is postponed. It then gets the later
   * retentions of its directory.
   */
  private void checkRetention(RowSource rows, Copy copy, Map<FileId, String> expected) {
    String threat = kept.threatTo(rows, copy, copy.origin().source());
    if (threat == null) {
      run.checks().complete(Check.PROMOTED_RETENTION);
      return;
    }
    String path = new FileTree(rows).pathOf(copy.row().id());
    boolean replaced =
        !expected.containsKey(copy.origin().source())
            && unreadable.stream()
                .filter(each -> (targetRoot + expected.get(each)).equals(path))
                .anyMatch(each -> kept.threatTo(rows, copy, each) == null);
    if (!run.checks().excuseIf(replaced, Excuse.REPLACED_COPY_KEPT)) {
      run.anomaly(threat);
    }
  }

  /** A forced promotion reveals these files, as its documentation says. */
  private void findUnreadable(RowSource rows, Map<FileId, String> expected) {
    unreadable.clear();
    MirrorIndex index = new MirrorIndex(rows);
    long id = Objects.requireNonNull(mirror).id();
    List<FileId> late = index.late(id, Integer.MAX_VALUE);
    hitIf(!late.isEmpty(), CoverageProbe.MIRROR_LATE);
    if (isListing() || !late.isEmpty()) {
      List<String> incomplete =
          new IncompleteCopies(rows).describe(Objects.requireNonNull(mirror), Integer.MAX_VALUE);
      expected.forEach((file, path) -> {
        if (incomplete.stream().anyMatch((targetRoot + path)::startsWith)
            && new IncompleteCopies(rows)
                    .refusalToLookUp(new FileTree(rows).walk(new FilePath(targetRoot + path)))
                != null) {
          unreadable.add(file);
        }
      });
      hitIf(!unreadable.isEmpty(), CoverageProbe.MIRROR_INCOMPLETE);
    }
    // A late copy that waits in the staging directory has no path yet.
    late.stream()
        .filter(each -> Objects.requireNonNull(index.copyOf(id, each)).state().held())
        .forEach(unreadable::add);
  }

  private static CopyRow originOf(RowSource rows, FileRow file) {
    return Objects.requireNonNull(
        rows.rows(MirrorTables.COPIES).get(file.id()), "a file in the mirror is no copy");
  }

  /**
   * @param expected the files that were in the tree at the mirror's position in the feed
   */
  private void checkWhole(RowSource rows, Commit commit, Set<FileId> expected) {
    Set<Boolean> present = new HashSet<>();
    for (Part each : commit.parts()) {
      Excuse excuse = excuseFor(each, expected);
      if (phase() == Phase.PROMOTED && sourceFiles.containsKey(each.file())) {
        count(excuse);
      }
      if (excuse == null) {
        if (!each.inside()) {
          present.add(true);
        }
        Copy copy = copies.get(each.file());
        long length =
            copy == null || copy.origin().truncations() < each.truncations() ? 0 : copy.length();
        present.add(length > each.offset());
        present.add(length >= each.end());
      }
    }
    if (!commit.name().isEmpty() && !present.isEmpty()) {
      TransactionRow last = new TransactionIndex(rows).lastCommit(commit.name());
      present.add(last != null && last.status().sequence() >= commit.sequence());
    }
    if (present.size() > 1) {
      run.anomaly("the mirror has only some of the parts or the name of " + commit);
    }
  }

  /** Returns why a copy may lack a part although it has the others, or null if it may not. */
  private @Nullable Excuse excuseFor(Part part, Set<FileId> expected) {
    if (!(part.inside() || expected.contains(part.file())) || left.contains(part.file())) {
      return Excuse.PART_LEFT_TREE;
    } else if (unreadable.contains(part.file())) {
      return Excuse.PART_INCOMPLETE;
    }
    FileEdits edits = sourceRow(part.file()).edits();
    return edits.truncations().unchangedSince(part.truncations()) >= part.end()
            && edits.firstOffset() <= part.offset()
        ? null
        : Excuse.PART_EDITED;
  }

  private void count(@Nullable Excuse excuse) {
    if (excuse == null) {
      run.checks().complete(Check.MIRRORED_PART);
    } else {
      run.checks().excuse(excuse);
    }
  }

  /** Checks that every version of every copy is a prefix of the same version of its source. */
  void checkBytes() {
    for (Version each : target.versions()) {
      Version origin =
          new Version(Objects.requireNonNull(sourceOf.get(each.file())), each.truncations());
      hitIf(each.truncations() > 0, CoverageProbe.MIRROR_CUT);
      List<Piece> expected = source.pieces(origin);
      // A copy may still have bytes that its source had trimmed by the time of a truncation.
      long from = each.truncations() == 0 ? 0 : sourceRow(origin.file()).edits().firstOffset();
      for (Piece piece : target.pieces(each)) {
        if (!isAmong(piece, from, expected)) {
          run.anomaly(
              "the bytes of "
                  + each
                  + " from "
                  + piece.offset()
                  + " to "
                  + piece.end()
                  + " are not those of "
                  + origin);
        }
      }
    }
  }

  private static boolean isAmong(Piece piece, long from, List<Piece> expected) {
    long start = Math.max(from, piece.offset());
    long missing = Math.max(0, piece.end() - start);
    for (Piece each : expected) {
      long offset = Math.max(start, each.offset());
      int count = (int) (Math.min(piece.end(), each.end()) - offset);
      if (count > 0
          && piece
              .bytes()
              .slice((int) (offset - piece.offset()), count)
              .equals(each.bytes().slice((int) (offset - each.offset()), count))) {
        missing -= count;
      }
    }
    return missing == 0;
  }

  /**
   * Returns the last sequence of each name that the copy has, after the promotion. That of {@link
   * SiteWriters} belongs to another mirror.
   */
  Map<String, Long> lastSequences() {
    Map<String, Long> last = new TreeMap<>();
    for (Commit each : commits) {
      TransactionRow row =
          each.name().isEmpty() || each.name().equals(SiteWriters.NAME)
              ? null
              : targetCluster
                  .read(rows ->
                      Optional.ofNullable(new TransactionIndex(rows).lastCommit(each.name())))
                  .orElse(null);
      if (row != null) {
        last.put(each.name(), row.status().sequence());
      }
    }
    return last;
  }

  /**
   * Returns the sequences of a name that were begun on the source and never committed. It leaves
   * out those that a commit has passed at level 8, which the manual says count as committed.
   */
  List<Long> uncommitted(String name) {
    return begun.values().stream()
        .filter(each -> each.name().equals(name))
        .map(TransactionStatus::sequence)
        .filter(sequence ->
            commits.stream()
                .filter(each -> each.name().equals(name) && each.sequence() >= sequence)
                .findFirst()
                .map(next -> next.sequence() > sequence)
                .orElse(true))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns how the target's tree differs from the source's. */
  List<String> differences() {
    return differences(
        sourceCluster.read(rows -> source.describe(rows)),
        targetCluster.read(rows -> target.describe(rows)));
  }

  static List<String> differences(Map<String, String> expected, Map<String, String> actual) {
    return Stream.concat(expected.keySet().stream(), actual.keySet().stream())
        .distinct()
        .filter(path -> !Objects.equals(expected.get(path), actual.get(path)))
        .map(path -> "'" + path + "' is " + actual.get(path) + " instead of " + expected.get(path))
        .toList();
  }

  /** Returns whether the mirror still polls a file. */
  boolean hasActiveCopies() {
    return !targetCluster
        .read(rows -> new MirrorIndex(rows).active(Objects.requireNonNull(mirror).id(), 0, 1))
        .isEmpty();
  }

  void hitIf(boolean reached, CoverageProbe probe) {
    if (reached) {
      sourceCluster.coverage().counts().hit(probe);
    }
  }
}
