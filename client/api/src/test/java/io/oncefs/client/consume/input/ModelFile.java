package io.oncefs.client.consume.input;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.FileId;
import io.oncefs.common.IdGaps;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.file.Revisions;
import java.util.ArrayList;
import java.util.List;

/**
 * One file as the masters keep it. Each record is one character, and differs from all others. The
 * revisions are numbered as the masters' {@code RevisionIndex} does it.
 *
 * @param lastChunk the last chunk that was appended to, even if it was cut off; 0 if none was
 * @param restoredBelow the first id after the last restore; 0 if there was none
 * @param gap that of the last promotion
 */
record ModelFile(
    String text,
    int first,
    List<Extent> extents,
    boolean open,
    long lastChunk,
    Revisions revisions,
    Truncations cuts,
    long restoredBelow,
    long gap) {
  static final FileId ID = new FileId(2);
  static final ModelFile EMPTY =
      new ModelFile("", 0, List.of(), false, 0, Revisions.NONE, Truncations.NONE, 0, 0);

  private static final FileId OTHER = new FileId(3);

  /** A chunk that was appended to this file, or else one that a commit or a concat has added. */
  record Extent(long chunk, boolean own, int start) {}

  int length() {
    return text.length();
  }

  /** Appends to the open chunk. */
  ModelFile append(String records) {
    return new ModelFile(
        text + records, first, extents, open, lastChunk, revisions, cuts, restoredBelow, gap);
  }

  ModelFile add(long chunk, boolean own, boolean isOpen, String records) {
    List<Extent> more = new ArrayList<>(extents);
    more.add(new Extent(chunk, own, length()));
    Revisions next = revisions.pending() ? begin(length()) : revisions;
    long last = own ? chunk : lastChunk;
    return new ModelFile(text + records, first, more, isOpen, last, next, cuts, restoredBelow, gap);
  }

  ModelFile truncate(int length) {
    return new ModelFile(
        text.substring(0, length),
        first,
        extents.stream().filter(each -> each.start < length).toList(),
        false,
        lastChunk,
        begin(length),
        cuts.then(length),
        restoredBelow,
        gap);
  }

  private Revisions begin(int start) {
    long base = Math.max(Math.max(revisions.latest(), cuts.count()), restoredBelow);
    boolean inherited = revisions.origin() != 0 && revisions.pending();
    return revisions.then(new Revisions.Entry(base + (inherited ? gap : 1), start));
  }

  /** See the masters' {@code Salvage.hasMovedOn}. */
  boolean hasMovedOn(long chunk) {
    long sinceRestore = revisions.latest() - restoredBelow;
    long start = revisions.at(Long.MAX_VALUE).start();
    boolean onlySalvaged =
        (sinceRestore == 1 || sinceRestore == gap)
            && start < length()
            && extents.stream().allMatch(each -> each.start < start || each.chunk < restoredBelow);
    if (sinceRestore > 0) {
      return !onlySalvaged;
    }
    return revisions.origin() == 0
        && IdGaps.isRestoreBetween(chunk, revisions.latest())
        && (cuts.count() > 0 || extents.get(extents.size() - 1).chunk != lastChunk);
  }

  ModelFile trim() {
    return new ModelFile(
        text, first + 1, extents, open, lastChunk, revisions, cuts, restoredBelow, gap);
  }

  /** The chunk that was open keeps what the lost masters have appended to it. */
  ModelFile restored(long firstId, String openChunk) {
    String kept =
        open ? text.substring(0, extents.get(extents.size() - 1).start) + openChunk : text;
    Revisions pending = new Revisions(revisions.entries(), true, revisions.origin());
    return new ModelFile(kept, first, extents, false, lastChunk, pending, cuts, firstId, gap);
  }

  /** Returns a copy of this version, whose only chunk has a new id, after its promotion. */
  ModelFile promoted(long chunk, long wallMillis) {
    return new ModelFile(
        text,
        first,
        text.isEmpty() ? List.of() : List.of(new Extent(chunk, true, 0)),
        false,
        chunk,
        revisions.forCopyOf(ID),
        cuts,
        0,
        IdGaps.ofPromotion(wallMillis));
  }

  /** Returns whether a record would end at an offset, whatever the sizes of the records. */
  boolean isBoundary(long offset) {
    return offset <= first
        || offset == length()
        || extents.stream().anyMatch(each -> each.start == offset)
        || revisions.entries().stream().anyMatch(each -> each.start() == offset);
  }

  FileLayout layout() {
    return new FileLayout(first, length(), false, cuts, null, revisions, FileLayout.NOT_REINSTATED);
  }

  /** Lists the chunks from an offset on, as the masters do. */
  List<ChunkInfo> chunksFrom(long offset) {
    List<ChunkInfo> chunks = new ArrayList<>();
    for (int i = 0; i < extents.size(); i++) {
      Extent each = extents.get(i);
      boolean isLast = i == extents.size() - 1;
      int end = isLast ? length() : extents.get(i + 1).start;
      boolean isOpen = isLast && open;
      if (isOpen || end > Math.max(offset, first)) {
        ChunkDescription description =
            new ChunkDescription(
                new ChunkId(each.chunk), each.own ? ID : OTHER, each.start, 9, List.of(), null);
        var seal = new io.oncefs.common.Position(1, end - each.start, Digest.NONE);
        chunks.add(new ChunkInfo(description, isOpen ? null : seal));
      }
    }
    return chunks;
  }

  long newestChunk() {
    return extents.stream().mapToLong(Extent::chunk).max().orElse(0);
  }
}
