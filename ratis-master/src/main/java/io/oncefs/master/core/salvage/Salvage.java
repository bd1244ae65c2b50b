package io.oncefs.master.core.salvage;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.IdGaps;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.chunks.Tails;
import io.oncefs.master.core.chunks.WriterHandovers;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierTables;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.SalvageRow;
import io.oncefs.master.model.row.SalvageRow.Kind;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.file.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the adoption of chunks that only the lost masters knew of.
 *
 * <p>A chunk continues a file if its predecessor is the file's last chunk, with the same seal, and
 * it starts at the file's length. Its writer table then is the one that the file would give its
 * next tail. Any other chunk begins a file in {@link LostAndFound}, which its successors continue
 * by the same rule.
 */
public final class Salvage {
  private static final Result SKIPPED = new Result.Cleared(0);

  private final Counters counters;
  private final Namespace namespace;
  private final Tails tails;
  private final LostAndFound lostAndFound;
  private final WriterHandovers handovers;
  private final ChunkIndex index;
  private final Registry registry;

  public Salvage(
      Counters counters,
      Namespace namespace,
      Tails tails,
      LostAndFound lostAndFound,
      WriterHandovers handovers) {
    this.handovers = handovers;
    this.counters = counters;
    this.namespace = namespace;
    this.tails = tails;
    this.lostAndFound = lostAndFound;
    this.index = new ChunkIndex(namespace.tables()::table);
    this.registry = new Registry(namespace.tables()::table);
  }

  /**
   * Keeps the restored files from growing, and forgets which ones an earlier salvage has completed.
   */
  public void afterRestore() {
    counters.raise(Counter.SALVAGING, 1);
    markFreed();
    Table<FileId, SalvageRow> salvaged = namespace.tables().table(NamespaceTables.SALVAGED);
    for (FileId each : Scans.keys(salvaged.scan(null, null), Integer.MAX_VALUE)) {
      if (Objects.requireNonNull(salvaged.get(each)).kind() == Kind.COMPLETED) {
        salvaged.delete(each);
      }
    }
  }

  /**
   * The range of lost ids may include chunks that were freed before the restored entry, and are not
   * deleted yet.
   */
  private void markFreed() {
    TableSource tables = namespace.tables();
    Stream.concat(
            Scans.keys(tables.table(ChunkTables.GARBAGE).scan(null, null), Integer.MAX_VALUE)
                .stream()
                .map(each -> new ChunkId(each.chunk())),
            Scans.keys(tables.table(TierTables.GARBAGE).scan(null, null), Integer.MAX_VALUE)
                .stream()
                .map(each -> each.id().chunk()))
        .forEach(each -> {
          if (index.isLost(each)) {
            tables.table(TierTables.FREED).put(each, Present.HERE);
          }
        });
  }

  /**
   * Returns the new tail, or the tail that must be sealed first. Does nothing if the chunk is no
   * longer lost.
   */
  public Result adopt(Command.AdoptChunk chunk, long nowMillis) {
    List<Replica> replicas =
        chunk.replicas().stream().filter(each -> registry.row(each.store()) != null).toList();
    if (!index.isLost(chunk.chunk()) || replicas.isEmpty()) {
      return SKIPPED;
    } else if (isBeingDeleted(chunk.chunk())) {
      namespace.tables().table(TierTables.FREED).put(chunk.chunk(), Present.HERE);
      return SKIPPED;
    }
    for (FileRow file : candidates(chunk)) {
      ChunkId tail = file.tail();
      if (tail != null && index.isRestored(tail)) {
        return new Result.Blocked(List.of(tail));
      } else if (tail == null && continues(chunk, file) && !index.isPlanned(chunk.chunk())) {
        if (namespace.tables().table(NamespaceTables.SALVAGED).get(file.id()) == null) {
          namespace.set(
              NamespaceTables.SALVAGED,
              file.id(),
              new SalvageRow(Kind.COMPLETED, file.id(), chunk.start()));
        }
        return link(file, chunk, replicas);
      }
    }
    if (index.isPlanned(chunk.chunk())) {
      return SKIPPED;
    }
    FileRow giver = giverOf(chunk);
    if (giver != null) {
      return handovers.open(giver, chunk.chunk(), replicas, nowMillis);
    }
    FileOptions options = new FileOptions(chunk.replication(), 1, FileOptions.DEFAULT.chunkBytes());
    FileRow created =
        lostAndFound.create(
            new SalvageRow(Kind.DETACHED, chunk.file(), chunk.start()), options, nowMillis);
    return link(created, chunk, replicas);
  }

  /**
   * Returns whether anything but the salvage has changed a file's bytes since a chunk was lost. A
   * late chunk must not continue such a file. Readers could not tell it from new appends, and would
   * skip or repeat records.
   */
  public static boolean hasMovedOn(RowSource rows, FileId id, ChunkId chunk) {
    FileRow file = new FileTree(rows).row(id);
    if (file == null) {
      return false;
    }
    RevisionIndex index = new RevisionIndex(rows);
    ChunkId lastId = file.lastChunk();
    ChunkRow last = lastId == null ? null : new ChunkIndex(rows).row(lastId);
    boolean endsWithLast =
        last != null
            && (last.isOpen() || last.start() + last.sealedLength() == file.sealedLength());
    int sinceRestore = index.revisionsSinceRestore(file);
    if (sinceRestore > 0) {
      return sinceRestore > 1
          || !endsWithLast
          || rows.rows(NamespaceTables.SALVAGED).get(id) == null;
    }
    // The chunk may have missed the salvage of an earlier restore.
    Revisions revisions = index.of(file);
    return revisions.origin() == 0
        && IdGaps.isRestoreBetween(chunk.value(), revisions.latest())
        && (!endsWithLast || file.edits().truncations().count() > 0);
  }

  /**
   * Returns the finished file whose writer table the lost masters have handed to this chunk, or
   * null. A file from {@link LostAndFound} has chunks of another file, whose successors hold data.
   */
  private @Nullable FileRow giverOf(Command.AdoptChunk chunk) {
    Predecessor predecessor = chunk.predecessor();
    FileRow file =
        handovers.giverOf(chunk.file(), predecessor == null ? null : predecessor.chunk());
    if (file == null || file.sealedLength() != chunk.start() || !follows(chunk, file.lastChunk())) {
      return null;
    }
    SalvageRow salvaged = namespace.tables().table(NamespaceTables.SALVAGED).get(file.id());
    return salvaged == null || salvaged.kind() == Kind.COMPLETED ? file : null;
  }

  /**
   * An adopted chunk keeps the offsets at which its appends were acknowledged, and belongs to only
   * one file.
   */
  private Result link(FileRow file, Command.AdoptChunk chunk, List<Replica> replicas) {
    Checks.invariant(
        file.tail() == null && file.sealedLength() == chunk.start(),
        "%s does not begin at the end of %s",
        chunk.chunk(),
        file.id());
    Checks.invariant(index.row(chunk.chunk()) == null, "%s is adopted twice", chunk.chunk());
    return tails.link(file, chunk.chunk(), replicas, chunk.capacity());
  }

  /** A restore below feature level 9 has not marked the chunks that it found freed. */
  private boolean isBeingDeleted(ChunkId chunk) {
    return registry.all().stream()
        .anyMatch(each ->
            namespace
                    .tables()
                    .table(ChunkTables.GARBAGE)
                    .get(new ReplicaKey(each.store(), chunk.value()))
                != null);
  }

  /**
   * Returns the files that the chunk may continue: its own, and the one that has got its
   * predecessor.
   */
  private List<FileRow> candidates(Command.AdoptChunk chunk) {
    List<FileRow> files = new ArrayList<>();
    // The leader has made the same check, but a change may have been logged since.
    boolean apart =
        chunk.apart()
            || (counters.supports(FeatureLevel.V11)
                && hasMovedOn(namespace.tables()::table, chunk.file(), chunk.chunk()));
    FileRow own = apart ? null : namespace.tree().row(chunk.file());
    if (own != null
        && !own.directory()
        && own.edits().access() == Access.WRITABLE
        && namespace.tree().isLive(own.id())) {
      files.add(own);
    }
    Predecessor predecessor = chunk.predecessor();
    ChunkRow before = predecessor == null ? null : index.row(predecessor.chunk());
    FileRow other = before == null ? null : namespace.tree().row(before.file());
    if (other != null && lostAndFound.holds(other)) {
      files.add(other);
    }
    return files;
  }

  /**
   * An empty last chunk is passed over, because the lost masters may have removed it from the file.
   */
  private boolean continues(Command.AdoptChunk chunk, FileRow file) {
    ChunkId last = file.lastChunk();
    ChunkRow lastRow = last == null ? null : index.existing(last);
    return file.sealedLength() == chunk.start()
        && (follows(chunk, last)
            || (lastRow != null
                && lastRow.sealedLength() == 0
                && index.isRestored(lastRow.id())
                && lastRow.id().compareTo(chunk.chunk()) < 0
                && follows(chunk, lastRow.predecessor())));
  }

  private boolean follows(Command.AdoptChunk chunk, @Nullable ChunkId other) {
    Predecessor predecessor = chunk.predecessor();
    if (predecessor == null || other == null) {
      return predecessor == null && other == null;
    }
    ChunkRow row = index.row(other);
    ChunkRow.Decision decision = row == null ? null : row.decision();
    return predecessor.chunk().equals(other)
        && decision != null
        && decision.at().equals(predecessor.sealedAt());
  }
}
