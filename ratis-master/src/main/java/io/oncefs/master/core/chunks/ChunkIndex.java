package io.oncefs.master.core.chunks;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkTables.ExtentKey;
import io.oncefs.master.core.chunks.ChunkTables.Reference;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.core.tiers.TierTables;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ChunkRow.Decision;
import io.oncefs.master.model.row.ChunkSpan;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ImageRow;
import io.oncefs.master.tables.Cursor;
import io.oncefs.master.tables.Rows;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FragmentLocation;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterReply.DropOrder;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterReply.SealOrder;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Provides read-only queries of the chunk tables. */
public final class ChunkIndex {
  private static final int OWNERS_MAX = 16;

  private final RowSource source;
  private final Rows<ChunkId, ChunkRow> chunks;
  private final Rows<ExtentKey, ChunkSpan> extentRows;
  private final Registry registry;

  public ChunkIndex(RowSource source) {
    this.source = source;
    this.chunks = source.rows(ChunkTables.CHUNKS);
    this.extentRows = source.rows(ChunkTables.EXTENTS);
    this.registry = new Registry(source);
  }

  public @Nullable ChunkRow row(ChunkId chunk) {
    return chunks.get(chunk);
  }

  /** Returns a row that must exist, because another row refers to it. */
  public ChunkRow existing(ChunkId chunk) {
    ChunkRow row = row(chunk);
    if (row == null) {
      throw new InvariantBroken("no row for " + chunk + ", which another row refers to");
    }
    return row;
  }

  /**
   * Lists the file's chunks from the one that covers the offset on, or the last one if none does.
   */
  public List<ChunkInfo> list(FileId file, long offset, int max) {
    return extents(file, offset, max).stream().map(this::info).toList();
  }

  /**
   * Like {@link #list(FileId, long, int)}. Every reader begins by asking for the end of a file. If
   * the file was only appended to, that is its last chunk, whose row is cached, so no table is
   * scanned.
   */
  public List<ChunkInfo> list(FileRow file, long offset, int max) {
    ChunkId last = file.lastChunk();
    return offset == Long.MAX_VALUE && last != null && file.edits().equals(FileEdits.NONE)
        ? List.of(info(existing(last)))
        : list(file.id(), offset, max);
  }

  /** Like {@link #list(FileId, long, int)}, but returns the extents with their rows. */
  public List<FileExtent> extents(FileId file, long offset, int max) {
    ExtentKey from = ExtentKey.first(file);
    long after = offset == Long.MAX_VALUE ? offset : offset + 1;
    for (ExtentKey covering :
        Scans.keys(extentRows.scanDown(from, new ExtentKey(file, after, 0)), 1)) {
      from = covering;
    }
    return extentsFrom(from, max);
  }

  /** Returns the first extents of a file, including trimmed ones that are not released yet. */
  public List<FileExtent> firstExtents(FileId file, int max) {
    return extentsFrom(ExtentKey.first(file), max);
  }

  List<FileExtent> extentsFrom(ExtentKey from, int max) {
    List<FileExtent> page = new ArrayList<>();
    try (Cursor<ExtentKey, ChunkSpan> cursor = extentRows.scan(from, ExtentKey.end(from.file()))) {
      while (page.size() < max && cursor.next()) {
        ExtentKey place = cursor.key();
        page.add(new FileExtent(place, cursor.value(), existing(new ChunkId(place.chunk()))));
      }
    }
    return page;
  }

  private ChunkInfo info(FileExtent extent) {
    ChunkInfo whole = info(extent.chunk());
    ChunkSpan span = extent.span();
    return span.equals(ChunkSpan.WHOLE)
        ? whole
        : new ChunkInfo(
            whole.description(),
            whole.sealedAt(),
            new ChunkInfo.Extent(extent.start(), span.offset(), span.length()),
            "",
            List.of(),
            null,
            List.of());
  }

  /** Returns the length of a file's pinned chunk, or 0 if it has none. */
  public long pinnedBytes(FileRow file) {
    ChunkId pinned = file.edits().pinned();
    return pinned == null ? 0 : existing(pinned).sealedLength();
  }

  /** Returns the trimmed bytes that a file still keeps on the disks, and those that it pins. */
  public long unreadableBytes(FileRow file) {
    long first = file.edits().firstOffset();
    List<FileExtent> head =
        first == 0 || file.chunks() == 0 ? List.of() : firstExtents(file.id(), 1);
    return pinnedBytes(file) + (head.isEmpty() ? 0 : Math.max(0, first - head.get(0).start()));
  }

  /** Returns the layout of a file, or null if it was only appended to. */
  public @Nullable FileLayout layout(FileRow file) {
    FileEdits edits = file.edits();
    ChunkId last = file.lastChunk();
    Revisions revisions = new RevisionIndex(source).of(file);
    return edits.equals(FileEdits.NONE) && revisions.equals(Revisions.NONE)
        ? null
        : new FileLayout(
            edits.firstOffset(),
            file.sealedLength(),
            edits.access() != Access.WRITABLE,
            edits.truncations(),
            last == null ? null : info(existing(last)),
            revisions,
            edits.reinstatedLength());
  }

  /**
   * Returns the file whose options decide how a chunk is replicated. Of the files that share it,
   * that is the one with the highest replication. A bounded number of permanently deleted files are
   * skipped. A fragment has none.
   */
  public @Nullable FileRow owner(ChunkRow chunk) {
    if (chunk.isFragment()) {
      return null;
    }
    FileId owner = chunk.shared() ? null : chunk.file();
    if (owner == null) {
      try (Cursor<Reference, Long> cursor =
          source
              .rows(ChunkTables.REFERENCES)
              .scan(Reference.first(chunk.id()), Reference.end(chunk.id()))) {
        for (int i = 0; i < OWNERS_MAX && cursor.next(); i++) {
          owner = cursor.key().file();
          if (source.rows(NamespaceTables.DETACHED).get(owner) == null) {
            break;
          }
        }
      }
    }
    return owner == null ? null : new FileTree(source).row(owner);
  }

  /** Returns the stripe of a chunk, or null if it has no erasure-coded image. */
  public @Nullable Stripe stripe(ChunkId chunk) {
    ImageRow image = new TierIndex(source).image(chunk);
    ErasureCode code = image == null ? null : image.code();
    return image == null || code == null
        ? null
        : new Stripe(
            chunk,
            code,
            IntStream.range(0, code.fragments())
                .mapToObj(index -> existing(new ChunkId(image.attempt() + index)))
                .toList());
  }

  /** Returns the stripe that a fragment belongs to. */
  public Stripe stripeOf(ChunkRow fragment) {
    Stripe stripe = stripe(Objects.requireNonNull(fragment.predecessor()));
    Checks.invariant(
        stripe != null && stripe.contains(fragment.id()), "%s is in no stripe", fragment.id());
    return stripe;
  }

  /** Returns the location of a chunk's image, or null if it has none. */
  public @Nullable ImageLocation locateImage(ChunkRow chunk) {
    TierIndex tiers = new TierIndex(source);
    ImageRow image = tiers.image(chunk.id());
    if (image == null) {
      return null;
    }
    Stripe stripe = stripe(chunk.id());
    List<FragmentLocation> fragments =
        stripe == null
            ? List.of()
            : stripe.fragments().stream()
                .map(each -> new FragmentLocation(decision(each).at(), valid(each, decision(each))))
                .toList();
    return new ImageLocation(
        tiers.existing(image.tier()).tier(),
        new ImageId(chunk.id(), image.attempt()),
        decision(chunk).at(),
        image.bytes(),
        fragments,
        image.encoding());
  }

  /** Returns all files that refer to a chunk, including deleted ones. */
  public List<FileId> referrers(ChunkRow chunk) {
    return chunk.shared()
        ? Scans.keys(
                source
                    .rows(ChunkTables.REFERENCES)
                    .scan(Reference.first(chunk.id()), Reference.end(chunk.id())),
                Integer.MAX_VALUE)
            .stream()
            .map(Reference::file)
            .toList()
        : List.of(chunk.file());
  }

  /**
   * Returns the file whose writers a chunk has. That is the one it was appended to, unless a
   * finished file has {@linkplain WriterHandovers handed its writers over} to it.
   */
  public FileId fileOfWriters(ChunkRow chunk) {
    if (chunk.shared() && chunk.sealedLength() == 0) {
      for (FileId each : referrers(chunk)) {
        FileRow file = new FileTree(source).row(each);
        if (!each.equals(chunk.file()) && file != null && chunk.id().equals(file.lastChunk())) {
          return each;
        }
      }
    }
    return chunk.file();
  }

  /**
   * Whether the open or the next tail of a file inherits its writer table from this sealed chunk.
   */
  public boolean holdsWriterTable(ChunkRow chunk) {
    FileRow file = new FileTree(source).row(chunk.file());
    if (file == null || file.edits().access() != Access.WRITABLE) {
      return false;
    }
    ChunkId tail = file.tail();
    return chunk.id().equals(tail == null ? file.lastChunk() : existing(tail).predecessor());
  }

  /**
   * Returns open chunks, oldest first.
   *
   * @param from the lowest id to return; null to start with the oldest
   */
  public List<ChunkRow> open(@Nullable ChunkId from, int max) {
    return Scans.keys(source.rows(ChunkTables.OPEN).scan(from, null), max).stream()
        .map(this::existing)
        .toList();
  }

  /** Returns the seals that this store has not confirmed, oldest first. */
  public List<SealOrder> unconfirmed(StoreId store, int max) {
    return Scans.keys(
            source
                .rows(ChunkTables.UNCONFIRMED)
                .scan(new ReplicaKey(store, 0), new ReplicaKey(store, Long.MAX_VALUE)),
            max)
        .stream()
        .map(copy -> existing(new ChunkId(copy.chunk())))
        .map(row -> new SealOrder(row.id(), decision(row).at()))
        .toList();
  }

  /**
   * Holds a page of a store's delete orders.
   *
   * @param next the chunk at which the next page starts; null if this is the last page
   */
  public record Drops(List<DropOrder> orders, @Nullable ChunkId next) {
    public Drops {
      orders = List.copyOf(orders);
    }
  }

  /**
   * Returns the delete orders that this store may carry out now, sorted by chunk.
   *
   * @param from the first chunk to scan
   * @param scannedMax the most rows to scan
   * @param max the most orders to return
   * @param mayDelete whether a chunk, which is null if it no longer exists, can lose this replica
   *     now, by the order with this number
   */
  public Drops drops(
      StoreId store,
      ChunkId from,
      int scannedMax,
      int max,
      BiPredicate<@Nullable ChunkRow, Long> mayDelete) {
    List<DropOrder> orders = new ArrayList<>();
    int scanned = 0;
    try (Cursor<ReplicaKey, Long> cursor = ofStore(ChunkTables.GARBAGE, store, from.value())) {
      while (cursor.next()) {
        ChunkId chunk = new ChunkId(cursor.key().chunk());
        if (scanned >= scannedMax || orders.size() >= max) {
          return new Drops(orders, chunk);
        }
        scanned++;
        if (mayDelete.test(row(chunk), cursor.value())) {
          orders.add(new DropOrder(cursor.value(), chunk));
        }
      }
    }
    return new Drops(orders, null);
  }

  /** Returns this store's copy orders, sorted by chunk. */
  public List<CopyOrder> copies(StoreId store, int max) {
    List<CopyOrder> copies = new ArrayList<>();
    try (Cursor<ReplicaKey, Long> cursor = ofStore(ChunkTables.ARRIVING, store, 0)) {
      while (copies.size() < max && cursor.next()) {
        ChunkRow row = existing(new ChunkId(cursor.key().chunk()));
        copies.add(new CopyOrder(cursor.value(), info(row)));
      }
    }
    return copies;
  }

  /** Whether the store has any delete or copy order. */
  public boolean hasOrders(StoreId store) {
    return !Scans.keys(ofStore(ChunkTables.GARBAGE, store, 0), 1).isEmpty()
        || !Scans.keys(ofStore(ChunkTables.ARRIVING, store, 0), 1).isEmpty();
  }

  private Cursor<ReplicaKey, Long> ofStore(
      TableSpec<ReplicaKey, Long> orders, StoreId store, long from) {
    return source
        .rows(orders)
        .scan(new ReplicaKey(store, from), new ReplicaKey(store, Long.MAX_VALUE));
  }

  /**
   * Returns a page of the sealed chunks that have a valid replica on this store, sorted by id.
   *
   * @param end the exclusive upper bound
   */
  public List<ChunkId> validOn(StoreId store, ChunkId from, ChunkId end, int max) {
    return Scans.keys(
            source
                .rows(ChunkTables.VALID)
                .scan(new ReplicaKey(store, from.value()), new ReplicaKey(store, end.value())),
            max)
        .stream()
        .map(copy -> new ChunkId(copy.chunk()))
        .toList();
  }

  /**
   * Whether the index behind {@link #validOn} exists. Tables of an older version get it with the
   * first new entry.
   */
  public boolean hasValidReplicaIndex() {
    return Counters.read(source, Counter.VALID_KNOWN) > 0;
  }

  public boolean isUnconfirmed(StoreId store, ChunkId chunk) {
    return source.rows(ChunkTables.UNCONFIRMED).get(new ReplicaKey(store, chunk.value())) != null;
  }

  /**
   * Whether the chunk predates a metadata restore. The lost masters may have moved its replicas, so
   * its row can be trusted only after the chunkservers have listed their replicas.
   */
  public boolean isRestored(ChunkId chunk) {
    return chunk.value() < Counters.read(source, Counter.SPARED_TO);
  }

  /** Whether these tables were ever restored. */
  public boolean hasRestoredChunks() {
    return Counters.read(source, Counter.SPARED_TO) > 0;
  }

  /**
   * Whether the lost masters may have issued or used this id, which is then not deleted as an
   * orphan.
   */
  public boolean isSpared(ChunkId chunk) {
    return isRestored(chunk) && chunk.value() >= Counters.read(source, Counter.SPARED_FROM);
  }

  /** Whether an administrator has given up whatever the lost masters stored under this id. */
  public boolean isDiscarded(ChunkId chunk) {
    return chunk.value() < Counters.read(source, Counter.LOST_DISCARDED_TO);
  }

  /** Whether this may be a chunk that only the lost masters knew of, and that can be salvaged. */
  public boolean isLost(ChunkId chunk) {
    return isSpared(chunk)
        && !isDiscarded(chunk)
        && Counters.level(source).includes(FeatureLevel.V9)
        && row(chunk) == null
        && !wasFreed(chunk);
  }

  /** Whether these masters are known to have freed a chunk with a spared id. */
  boolean wasFreed(ChunkId chunk) {
    return Counters.level(source).includes(FeatureLevel.V9)
        && source.rows(TierTables.FREED).get(chunk) != null;
  }

  /**
   * Whether the files from before a restore wait for the chunks that only the lost masters knew of.
   */
  public boolean isSalvaging() {
    return Counters.read(source, Counter.SALVAGING) > 0;
  }

  /**
   * Returns the refusal for a file that may not grow or be cut yet, because its chain of chunks
   * would fork; otherwise null.
   */
  public @Nullable Refused refusalDuringSalvage(FileId file) {
    return isSalvaging() && file.value() < Counters.read(source, Counter.SPARED_TO)
        ? new Refused(
            Code.UNAVAILABLE,
            "the masters were restored, and are still looking for the last chunks of "
                + file
                + "; an administrator can follow that with `oncefs metadata report`")
        : null;
  }

  /**
   * Whether the lost masters may have sealed this replica at a later position. That is possible if
   * the current seal excludes the replica, and the replica has not confirmed it.
   */
  public boolean mayBeLonger(ChunkRow row, StoreId store) {
    return isRestored(row.id())
        && !row.isRemoved()
        && !row.isValid(store)
        && isUnconfirmed(store, row.id());
  }

  /**
   * Returns the LSN that follows the last committed round in an open chunk, or 0 if it has none.
   */
  public long decidedLsn(ChunkId chunk) {
    Long lsn = source.rows(ChunkTables.DECIDED_LSN).get(chunk);
    return lsn == null ? 0 : lsn;
  }

  /** Whether lost masters may have committed small transactions in this open chunk. */
  public boolean mayHoldLostRounds(ChunkId chunk) {
    return isRestored(chunk) && Counters.level(source).includes(FeatureLevel.V4);
  }

  /** Whether the id is reserved for the successor of an open chunk. */
  public boolean isPlanned(ChunkId chunk) {
    try (Cursor<ChunkId, Long> cursor = source.rows(ChunkTables.PLANNED).scan(null, chunk)) {
      while (cursor.next()) {
        if (cursor.value() == chunk.value()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the id that is reserved for the successor of an open chunk, or null if there is none.
   */
  public @Nullable ChunkId plannedSuccessor(ChunkId chunk) {
    Long id = source.rows(ChunkTables.PLANNED).get(chunk);
    return id == null ? null : new ChunkId(id);
  }

  /** Returns the id below which every chunk is sealed, and no chunk will be opened. */
  public ChunkId floor() {
    if (isSalvaging()) {
      return new ChunkId(
          Math.min(Counters.read(source, Counter.SPARED_FROM), firstUnsealed().value()));
    }
    return firstUnsealed();
  }

  private ChunkId firstUnsealed() {
    for (ChunkId oldest : Scans.keys(source.rows(ChunkTables.OPEN).scan(null, null), 1)) {
      return oldest;
    }
    return new ChunkId(Counters.read(source, Counter.NEXT_CHUNK));
  }

  /** Describes a chunk for clients and chunkservers. */
  public ChunkInfo info(ChunkRow row) {
    Decision decision = row.decision();
    return new ChunkInfo(
        new ChunkDescription(
            row.id(),
            row.file(),
            row.start(),
            row.capacity(),
            decision == null ? locations(row) : valid(row, decision),
            predecessor(row),
            recordBytesMax(row),
            decision == null ? new MirrorIndex(source).versionOf(row.file()) : 0),
        decision == null ? null : decision.at());
  }

  /** See {@link ChunkDescription#recordBytesMax}. */
  private int recordBytesMax(ChunkRow chunk) {
    FileRow file =
        chunk.isOpen() && chunk.capacity() < Limits.RECORD_BYTES_MAX
            ? source.rows(NamespaceTables.FILES).get(chunk.file())
            : null;
    return file == null || file.options().chunkBytes() <= chunk.capacity()
        ? 0
        : (int) Math.min(Limits.RECORD_BYTES_MAX, file.options().chunkBytes());
  }

  /** Returns the current locations of all replicas in the row, valid or not. */
  public List<ReplicaLocation> locations(ChunkRow row) {
    return row.replicas().stream().map(registry::locate).toList();
  }

  private List<ReplicaLocation> valid(ChunkRow row, Decision decision) {
    return row.replicas().stream()
        .filter((Replica replica) -> decision.valid().contains(replica.store()))
        .map(registry::locate)
        .toList();
  }

  private @Nullable Predecessor predecessor(ChunkRow successor) {
    ChunkId chunk = successor.predecessor();
    if (chunk == null) {
      return null;
    }
    ChunkRow row = row(chunk);
    if (row == null) {
      // The predecessor was trimmed or truncated away. Only a sealed chunk can have such a
      // predecessor.
      return new Predecessor(chunk, Position.ZERO, List.of());
    }
    Decision decision = decision(row);
    // The last chunk of a finished file or a snapshot can be in a tier, from which any chunkserver
    // reads it.
    boolean onlyInTier =
        successor.isOpen()
            && !successor.isFragment()
            && !row.file().equals(successor.file())
            && decision.valid().isEmpty()
            && new TierIndex(source).image(chunk) != null;
    return new Predecessor(
        chunk, decision.at(), onlyInTier ? locations(successor) : valid(row, decision));
  }

  private static Decision decision(ChunkRow row) {
    Decision decision = row.decision();
    if (decision == null) {
      throw new InvariantBroken(row.id() + " is treated as sealed but has no decision");
    }
    return decision;
  }
}
