package io.oncefs.master.core.chunks;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkTables.ExtentKey;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ChunkSpan;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus.Access;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Edits the extent lists of files. Chunk bytes never change, and only sealed chunks are shared or
 * cut.
 *
 * <p>Every extent holds one reference to its chunk. A file also keeps the last sealed chunk that
 * was appended to it, even if none of its bytes remain, because the next tail inherits that chunk's
 * writer table. Such a chunk is {@linkplain FileEdits#pinned pinned} until a later one is sealed,
 * or a finished file has {@linkplain WriterHandovers handed the table over}.
 *
 * <p>Each public method stores the file's new row.
 */
public final class Extents {
  private final Table<ExtentKey, ChunkSpan> places;
  private final Table<ChunkId, FileId> awaited;
  private final Table<FileId, Present> toRelease;
  private final ChunkRows chunks;
  private final ChunkReferences references;
  private final Namespace namespace;
  private final ChunkIndex index;
  private final Counters counters;

  public Extents(
      TableSource tables, ChunkRows chunks, Namespace namespace, ReplicaCommands orders) {
    this.places = tables.table(ChunkTables.EXTENTS);
    this.awaited = tables.table(ChunkTables.AWAITED);
    this.toRelease = tables.table(ChunkTables.TO_RELEASE);
    this.chunks = chunks;
    this.references = new ChunkReferences(tables, chunks, orders);
    this.namespace = namespace;
    this.index = new ChunkIndex(tables::table);
    this.counters = new Counters(tables);
  }

  /** Counts the extents that start at or after an offset, up to {@code max}. */
  public int countFrom(FileRow file, long offset, int max) {
    return Scans.keys(
            places.scan(new ExtentKey(file.id(), offset, 0), ExtentKey.end(file.id())), max)
        .size();
  }

  /** Shortens a file without an open tail to a length between its first offset and its end. */
  public FileRow truncate(FileRow file, long length) {
    FileRow next = file;
    for (FileExtent each :
        index.extentsFrom(new ExtentKey(file.id(), length, 0), Integer.MAX_VALUE)) {
      next = drop(next, each);
    }
    for (FileExtent last : index.extents(file.id(), length, 1)) {
      if (last.end() > length) {
        places.put(last.place(), new ChunkSpan(last.span().offset(), length - last.start()));
      }
    }
    return store(next.withExtents(length, next.chunks()).with(next.edits().truncatedTo(length)));
  }

  /**
   * Raises the first readable offset, which must not pass the sealed length, and drops at most
   * {@code rows} of the extents before it. The leader drops the rest in further steps.
   */
  public FileRow trim(FileRow file, long offset, int rows) {
    long first = Math.max(offset, file.edits().firstOffset());
    FileRow next = file.with(file.edits().trimmedTo(first));
    for (FileExtent each : index.firstExtents(file.id(), rows)) {
      if (each.isBefore(first)) {
        next = drop(next, each);
      }
    }
    return store(next);
  }

  /**
   * Moves the end of a file that is trimmed completely, and has no open tail, to a later offset.
   */
  public FileRow skipTo(FileRow file, long offset) {
    return store(
        file.withExtents(offset, file.chunks()).with(file.edits().trimmedTo(offset).borrowing()));
  }

  /** Adds the readable, sealed bytes of the sources to the end of a file without an open tail. */
  public FileRow append(FileRow target, List<FileRow> sources) {
    FileRow next = target;
    if (sources.stream().anyMatch(source -> source.sealedLength() > source.edits().firstOffset())) {
      next = dropEmptyEnd(target);
    }
    for (FileRow source : sources) {
      next = borrow(next, source, readable(source));
    }
    return store(next);
  }

  /** An empty chunk at the end could sort after the extent that starts at the same offset. */
  private FileRow dropEmptyEnd(FileRow file) {
    FileRow next = file;
    for (FileExtent empty :
        index.extentsFrom(new ExtentKey(file.id(), file.sealedLength(), 0), Integer.MAX_VALUE)) {
      next = drop(next, empty);
    }
    return next;
  }

  /**
   * Extends a file without an open tail towards a length, by the bytes that another file has at the
   * same offsets. Those must be sealed and readable. It adds at most {@code max} extents.
   */
  public FileRow extend(FileRow target, FileRow source, long length, int max) {
    FileRow next = dropEmptyEnd(target);
    for (FileExtent each : index.extents(source.id(), target.sealedLength(), max)) {
      long skipped = next.sealedLength() - each.start();
      if (skipped >= 0) {
        next =
            borrow(
                next,
                each.chunk().id(),
                each.span().offset() + skipped,
                Math.min(each.end(), length) - next.sealedLength());
      }
    }
    return store(next);
  }

  /** Returns the extents from the first readable offset on. */
  public List<FileExtent> readable(FileRow file) {
    long first = file.edits().firstOffset();
    return first == 0
        ? index.firstExtents(file.id(), Integer.MAX_VALUE)
        : index.extents(file.id(), first, Integer.MAX_VALUE);
  }

  /** Adds those bytes of a source's extents that are sealed and not trimmed. */
  private FileRow borrow(FileRow target, FileRow source, List<FileExtent> extents) {
    FileRow next = target;
    for (FileExtent each : extents) {
      long skipped = Math.max(0, source.edits().firstOffset() - each.start());
      next =
          borrow(
              next,
              each.chunk().id(),
              each.span().offset() + skipped,
              each.end() - each.start() - skipped);
    }
    return next;
  }

  /**
   * Gives an empty file the bytes of another, at the same offsets. If that has an open tail, the
   * copy gets it when it is sealed; no other copy may be waiting for it.
   */
  public FileRow copy(FileRow source, FileRow copy) {
    return copy(source, copy, readable(source));
  }

  /**
   * Like {@link #copy(FileRow, FileRow)}, for a source whose extents were read in the same entry.
   */
  public FileRow copy(FileRow source, FileRow copy, List<FileExtent> extents) {
    ChunkId tail = source.tail();
    if (tail != null) {
      awaited.put(tail, copy.id());
    }
    long first = source.edits().firstOffset();
    return store(
        borrow(copy.withExtents(first, 0).with(copy.edits().trimmedTo(first)), source, extents));
  }

  /**
   * Like {@link #copy(FileRow, FileRow, List)} for a file in a snapshot, which also keeps the
   * source's writer table. Usually its newest extent has that table. If the last sealed chunk has
   * no readable bytes, the copy pins it.
   */
  public FileRow copyToSnapshot(FileRow source, FileRow copy, List<FileExtent> extents) {
    FileRow filled = copy(source, copy, extents);
    if (!counters.supports(FeatureLevel.V12)) {
      return filled;
    }
    ChunkId last = lastSealed(source);
    ChunkRow kept = lastUnmoved(extents, source.edits().firstOffset());
    if (last == null) {
      return kept == null ? filled : store(filled.with(filled.edits().withoutWriters()));
    }
    return kept != null && kept.id().equals(last) ? filled : store(pinInSnapshot(filled, last));
  }

  private FileRow pinInSnapshot(FileRow copy, ChunkId chunk) {
    references.add(chunk, copy);
    return copy.with(copy.edits().keepingWriters(chunk));
  }

  /**
   * Like {@link #copy(FileRow, FileRow)} from a file in a snapshot. The copy's first tail inherits
   * the writers that have appended these bytes, so that they do not append them again.
   */
  public FileRow reinstate(FileRow source, FileRow copy) {
    List<FileExtent> extents = readable(source);
    FileRow filled = copy(source, copy, extents);
    if (source.edits().isWithoutWriters()) {
      return filled;
    }
    ChunkId pinned = source.edits().pinned();
    ChunkRow last =
        pinned != null
            ? index.existing(pinned)
            : lastUnmoved(extents, source.edits().firstOffset());
    if (last == null) {
      return filled;
    }
    FileRow reinstated = filled.with(filled.edits().reinstatedUpTo(filled.sealedLength()));
    return store(pinned != null ? pin(reinstated, pinned) : reinstated.withLastChunk(last.id()));
  }

  /**
   * Returns the newest readable chunk that is still at the offsets where it was appended, or null.
   * The chunks of a transaction or a concat have moved, and have the writers of other files.
   */
  private static @Nullable ChunkRow lastUnmoved(List<FileExtent> extents, long firstOffset) {
    return extents.stream()
        .filter(each -> each.end() > Math.max(each.start(), firstOffset))
        .filter(each -> each.chunk().start() + each.span().offset() == each.start())
        .map(FileExtent::chunk)
        .max(Comparator.comparing(ChunkRow::id))
        .orElse(null);
  }

  /** Lets a file forget its writers, which are in a pinned chunk. */
  void forgetWriters(FileRow file) {
    references.release(Objects.requireNonNull(file.edits().pinned()), file);
    store(file.withLastChunk(null).with(file.edits().pinning(null)));
  }

  /**
   * Returns the file of a snapshot that gets this open chunk when it is sealed, or null if there is
   * none.
   */
  @Nullable FileId awaitingCopy(ChunkId chunk) {
    return awaited.get(chunk);
  }

  /**
   * Restarts the age of a file's sealed chunks, by which retention drops them and readers find
   * them.
   */
  public void resetAge(FileRow file, long nowMillis) {
    for (FileExtent each : index.firstExtents(file.id(), Integer.MAX_VALUE)) {
      chunks.put(each.chunk().stamped(chunks.clusterTimeMillis()));
      chunks.putTime(each.chunk(), nowMillis);
    }
  }

  /** Gives a file other options, which its shared chunks must follow too. */
  public FileRow setOptions(FileRow file, FileOptions options) {
    FileRow next = store(file.with(options));
    for (FileExtent each : index.firstExtents(file.id(), Integer.MAX_VALUE)) {
      if (each.chunk().shared()) {
        references.move(each.chunk().id(), file, next);
      }
      chunks.onGoalChanged(each.chunk().id());
    }
    ChunkId pinned = file.edits().pinned();
    if (pinned != null) {
      references.move(pinned, file, next);
      chunks.onGoalChanged(pinned);
    }
    chunks.markReplicationChanged();
    return next;
  }

  private FileRow borrow(FileRow file, ChunkId chunk, long offset, long length) {
    if (length <= 0) {
      return file;
    }
    places.put(
        new ExtentKey(file.id(), file.sealedLength(), chunk.value()),
        new ChunkSpan(offset, length));
    references.add(chunk, file);
    return file.withExtents(file.sealedLength() + length, file.chunks() + 1)
        .with(file.edits().borrowing());
  }

  private FileRow drop(FileRow file, FileExtent extent) {
    places.delete(extent.place());
    FileRow next = file.withExtents(file.sealedLength(), file.chunks() - 1);
    ChunkId chunk = extent.chunk().id();
    if (file.edits().pinned() == null && chunk.equals(lastSealed(file))) {
      return next.with(next.edits().pinning(chunk));
    }
    references.release(chunk, file);
    return next;
  }

  private @Nullable ChunkId lastSealed(FileRow file) {
    ChunkId tail = file.tail();
    return tail == null ? file.lastChunk() : index.existing(tail).predecessor();
  }

  /** Makes a sealed chunk the file's last and pinned one. The caller must store the result. */
  FileRow pin(FileRow file, ChunkId chunk) {
    references.add(chunk, file);
    ChunkId before = file.edits().pinned();
    if (before != null) {
      references.release(before, file);
    }
    return file.withLastChunk(chunk).with(file.edits().pinning(chunk));
  }

  FileRow store(FileRow file) {
    namespace.put(file);
    long first = file.edits().firstOffset();
    Access access = file.edits().access();
    boolean holdsUnreadableBytes =
        (index.pinnedBytes(file) > 0
                && (access == Access.WRITABLE
                    || (access == Access.FINISHED && counters.supports(FeatureLevel.V11))))
            || (first > 0
                && index.firstExtents(file.id(), 1).stream()
                    .anyMatch(each -> each.isBefore(first)));
    if (holdsUnreadableBytes) {
      toRelease.put(file.id(), Present.HERE);
    } else if (toRelease.get(file.id()) != null) {
      toRelease.delete(file.id());
    }
    return file;
  }

  /**
   * Follows the seal of a file's tail: releases the pinned chunk, and completes a copy that waits
   * for the tail.
   */
  void sealed(ChunkRow chunk, long modifiedMillis) {
    FileRow file = namespace.tree().existing(chunk.file());
    ChunkId pinned = file.edits().pinned();
    if (pinned != null && !chunk.isRemoved()) {
      references.release(pinned, file);
      store(file.with(file.edits().pinning(null)));
    }
    FileId waiting = awaited.get(chunk.id());
    if (waiting != null) {
      awaited.delete(chunk.id());
      FileRow copy = namespace.tree().row(waiting);
      if (copy != null && !namespace.isDetached(waiting)) {
        completeCopy(copy, chunk, modifiedMillis);
      }
    }
  }

  /** A tail without bytes can still have recorded sequences. */
  private void completeCopy(FileRow copy, ChunkRow tail, long modifiedMillis) {
    boolean hasBytes = tail.sealedLength() > 0;
    if (!hasBytes && (tail.isRemoved() || !counters.supports(FeatureLevel.V12))) {
      return;
    }
    ChunkId earlier = copy.edits().pinned();
    if (earlier != null) {
      references.release(earlier, copy);
    }
    store(
        hasBytes
            ? borrow(
                    copy.with(copy.edits().keepingWriters(null)), tail.id(), 0, tail.sealedLength())
                .modified(modifiedMillis)
            : pinInSnapshot(copy, tail.id()));
  }

  /** Releases a chunk that was sealed empty and so is in no extent. */
  void releaseRemoved(ChunkId chunk, FileRow file) {
    references.release(chunk, file);
  }

  /**
   * Drops at most {@code max} extents of a deleted file without an open tail. Returns how many;
   * fewer means that none is left.
   */
  int reclaim(FileRow file, int max) {
    FileRow next = file;
    int rows = 0;
    if (file.edits().equals(FileEdits.NONE)) {
      // From each chunk to the one before it, because a scan would pass over all rows that earlier
      // steps deleted.
      for (ChunkId last = file.lastChunk(); last != null && rows < max; rows++) {
        ChunkRow row = index.existing(last);
        places.delete(ExtentKey.of(row));
        references.release(last, file);
        last = row.predecessor();
        next = next.withoutTail(last);
      }
    } else {
      for (FileExtent each : index.firstExtents(file.id(), max)) {
        places.delete(each.place());
        references.release(each.chunk().id(), file);
        next = next.withExtents(next.sealedLength(), next.chunks() - 1);
        rows++;
      }
      ChunkId pinned = file.edits().pinned();
      if (rows < max && pinned != null) {
        references.release(pinned, file);
      }
      toRelease.delete(file.id());
    }
    if (rows > 0) {
      namespace.put(next);
    }
    return rows;
  }
}
