package io.oncefs.ops.sim.mirror;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.FileExtent;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.LockIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.ChunkSpan;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Remembers the extents that each file of a tree has had, so that its bytes at any version can be
 * rebuilt afterwards.
 */
final class TreeHistory {
  /** A file between two truncations of the source. */
  record Version(FileId file, long truncations) {}

  /** Bytes of a file at an offset. */
  record Piece(long offset, Slice bytes) {
    long end() {
      return offset + bytes.length();
    }
  }

  private final SimCluster cluster;
  private final String root;
  private final Map<Version, Map<ChunkTables.ExtentKey, FileExtent>> extents =
      new LinkedHashMap<>();

  /** The extents that each version got from a concat, which may be of the file's own clone. */
  private final Map<Version, Set<ChunkTables.ExtentKey>> added = new HashMap<>();

  /** The row that each version had when its extents were last read. */
  private final Map<Version, FileRow> observed = new HashMap<>();

  /** The rows of the entries that are in the tree now, by their relative paths. */
  final Map<String, FileRow> entries = new TreeMap<>();

  TreeHistory(SimCluster cluster, String root) {
    this.cluster = cluster;
    this.root = root;
  }

  /** Looks at the tree after a log entry. */
  void observe(RowSource rows, ToLongFunction<FileRow> truncations) {
    entries.clear();
    FileTree tree = new FileTree(rows);
    FileRow top = tree.walk(new FilePath(root)).found();
    if (top != null) {
      collect(tree, "", top);
    }
    ChunkIndex index = new ChunkIndex(rows);
    for (FileRow each : entries.values()) {
      if (!each.directory()) {
        Version version = new Version(each.id(), truncations.applyAsLong(each));
        // A change of the extents also changes the file's row.
        if (!each.equals(observed.put(version, each))) {
          observe(
              version,
              each.chunks() > 0 ? index.firstExtents(each.id(), Integer.MAX_VALUE) : List.of());
        }
      }
    }
  }

  private void observe(Version version, List<FileExtent> present) {
    boolean first = !extents.containsKey(version);
    Map<ChunkTables.ExtentKey, FileExtent> known =
        extents.computeIfAbsent(version, unseen -> new LinkedHashMap<>());
    Set<ChunkTables.ExtentKey> earlier =
        addedTo(new Version(version.file(), version.truncations() - 1));
    for (FileExtent each : present) {
      boolean isNew = known.put(each.place(), each) == null;
      if (isNew
          && (first ? earlier.contains(each.place()) : !each.span().equals(ChunkSpan.WHOLE))) {
        added.computeIfAbsent(version, unseen -> new HashSet<>()).add(each.place());
      }
    }
  }

  private Set<ChunkTables.ExtentKey> addedTo(Version version) {
    return added.getOrDefault(version, Set.of());
  }

  private void collect(FileTree tree, String path, FileRow row) {
    entries.put(path, row);
    if (row.directory()) {
      tree.children(row.id(), "", Integer.MAX_VALUE)
          .forEach(each -> collect(tree, path + "/" + each.name(), each));
    }
  }

  Set<Version> versions() {
    return extents.keySet();
  }

  /** Returns the committed length of a file. */
  long length(RowSource rows, FileRow file) {
    ChunkId tail = file.tail();
    return file.sealedLength()
        + (tail == null
            ? 0
            : batches(rows, tail).stream().mapToLong(each -> each.payload().length()).sum());
  }

  private List<Batch> batches(RowSource rows, ChunkId chunk) {
    return cluster.oracle.committedBatches(chunk, new ChunkIndex(rows).decidedLsn(chunk));
  }

  /** Returns all bytes that a version has had, including trimmed ones. */
  List<Piece> pieces(Version version) {
    List<Piece> pieces = new ArrayList<>();
    for (FileExtent each : extents.getOrDefault(version, Map.of()).values()) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      cluster
          .read(rows -> batches(rows, each.chunk().id()))
          .forEach(batch -> all.writeBytes(batch.payload().toBytes()));
      Slice chunk = Slice.of(all.toByteArray());
      pieces.add(
          new Piece(
              each.start(),
              each.span().equals(ChunkSpan.WHOLE)
                  ? chunk
                  : chunk.slice((int) each.span().offset(), (int) each.span().length())));
    }
    return pieces;
  }

  /**
   * Returns the present bytes of a file at their offsets. Those before its first offset are zeros.
   */
  byte[] content(RowSource rows, FileRow file) {
    byte[] all = new byte[(int) length(rows, file)];
    for (FileExtent each : new ChunkIndex(rows).firstExtents(file.id(), Integer.MAX_VALUE)) {
      ByteArrayOutputStream chunk = new ByteArrayOutputStream();
      batches(rows, each.chunk().id())
          .forEach(batch -> chunk.writeBytes(batch.payload().toBytes()));
      int count = each.span().equals(ChunkSpan.WHOLE) ? chunk.size() : (int) each.span().length();
      System.arraycopy(
          chunk.toByteArray(), (int) each.span().offset(), all, (int) each.start(), count);
    }
    Arrays.fill(all, 0, (int) file.edits().firstOffset(), (byte) 0);
    return all;
  }

  /**
   * Returns the appends of named writers that a version has whole, in order. Those that were cut
   * off and came back with a clone count as truncated.
   */
  List<Batch> namedAppends(Version version) {
    List<Batch> appends = new ArrayList<>();
    for (FileExtent each : extents.getOrDefault(version, Map.of()).values()) {
      boolean own =
          each.chunk().file().equals(version.file())
              && each.chunk().start() == each.start()
              && each.span().offset() == 0
              && !addedTo(version).contains(each.place());
      long end = each.span().equals(ChunkSpan.WHOLE) ? Long.MAX_VALUE : each.end();
      for (Batch batch :
          own ? cluster.read(rows -> batches(rows, each.chunk().id())) : List.<Batch>of()) {
        int at = 0;
        for (IdempotencyRecord record : batch.records()) {
          if (record.writer().isNamed()
              && record.length() > 0
              && record.offset() + record.length() <= end) {
            appends.add(new Batch(List.of(record), batch.payload().slice(at, record.length())));
          }
          at += record.length();
        }
      }
    }
    appends.sort(Comparator.comparingLong(each -> each.records().get(0).offset()));
    return appends;
  }

  /** Describes everything but the bytes of each entry that a complete mirror must have too. */
  Map<String, String> describe(RowSource rows) {
    Map<String, String> described = new TreeMap<>();
    entries.forEach((path, row) ->
        described.put(
            path,
            stateOfCopy(rows, path, row)
                + (row.directory()
                    ? " with " + new LockIndex(rows).own(row.id()).describe()
                    : identity(rows, row)
                        + " from "
                        + row.edits().firstOffset()
                        + " to "
                        + length(rows, row)
                        + " modified "
                        + row.modifiedMillis()
                        + (row.edits().access() == FileStatus.Access.WRITABLE
                            ? ""
                            : ", finished"))));
    return described;
  }

  /** Returns what the offsets and ETags at the end of a file are made of. */
  private String identity(RowSource rows, FileRow file) {
    Revisions revisions = new RevisionIndex(rows).of(file);
    return " of file "
        + revisions.originalId(file.id())
        + " in revision "
        + revisions.at(length(rows, file)).number()
        + " after "
        + file.edits().truncations().count()
        + " truncations";
  }

  private static String stateOfCopy(RowSource rows, String path, FileRow row) {
    EntryState own = EventRecorder.stateOf(rows, row);
    EntryState state =
        path.isEmpty() ? new PropertyIndex(rows).withInheritedRetention(row, own) : own;
    EntryState.Extras extras =
        (path.isEmpty() ? new PropertyIndex(rows).withInheritedPolicy(row, state) : state).extras();
    if (extras == null) {
      return (rows.rows(NamespaceTables.SNAPSHOTS).get(row.id()) == null ? state : state.exempt())
          .with(null)
          .toString();
    }
    EntryState.InSnapshot snapshot = extras.snapshot();
    return state.with(null)
        + " "
        + extras.quota()
        + " "
        + extras.policy()
        + (snapshot == null
            ? ""
            : " in a snapshot of "
                + snapshot.createdMillis()
                + " with "
                + snapshot.saved()
                + " "
                + snapshot.keyPolicy());
  }
}
