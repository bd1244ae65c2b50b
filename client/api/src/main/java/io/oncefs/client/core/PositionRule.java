package io.oncefs.client.core;

import io.oncefs.common.FileId;
import io.oncefs.common.IdGaps;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.file.Revisions;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a file still has the bytes that a reader has read, and from which offset on it
 * has none that the reader may have read. Whatever cannot be proven is in doubt.
 *
 * <p>{@link Revisions} identify bytes, with one exception. After a restore, the salvage puts chunks
 * of the lost masters back under a new revision. Only their ids tell them from later appends.
 */
public final class PositionRule {
  /** An offset, and the revision of the byte before it. */
  public record Mark(long offset, long revision) {
    public static final Mark NONE = new Mark(0, 0);

    /** Returns the higher offset with the higher revision. */
    public Mark max(Mark other) {
      return new Mark(Math.max(offset, other.offset), Math.max(revision, other.revision));
    }
  }

  /**
   * What is known besides the revisions. With less evidence, more is in doubt.
   *
   * @param chunks consecutive chunks of the file, by the offsets at which they end
   * @param newestChunk the highest chunk id that the reader has seen in the file; 0 unless it knows
   *     that, and also checks the file's truncations itself
   * @param differs whether the bytes before the position contradict its checksum
   */
  public record Evidence(
      FileId file,
      FileLayout layout,
      NavigableMap<Long, ChunkInfo> chunks,
      long newestChunk,
      boolean differs) {
    public static final Evidence NONE =
        of(new FileId(1), FileLayout.endingWith(null), List.of(), 0, false);

    public static Evidence of(
        FileId file, FileLayout layout, List<ChunkInfo> chunks, long newestChunk, boolean differs) {
      NavigableMap<Long, ChunkInfo> byEnd = new TreeMap<>();
      chunks.forEach(each -> byEnd.putIfAbsent(each.isOpen() ? Long.MAX_VALUE : each.end(), each));
      return new Evidence(file, layout, byEnd, newestChunk, differs);
    }

    /** Returns the chunk that has the byte at an offset, or else the next one. */
    private @Nullable ChunkInfo chunkFrom(long offset) {
      Long end = chunks.higherKey(offset);
      return end == null ? null : chunks.get(end);
    }

    /** Returns the last truncation to at most this length. */
    private FileLayout.Cut cutUpTo(long length) {
      return layout.truncations().cuts().stream()
          .filter(each -> each.length() <= length)
          .reduce(new FileLayout.Cut(0, -1), (earlier, later) -> later);
    }
  }

  /**
   * The answer about a position.
   *
   * @param end the lowest offset at which the revisions or the length show a difference; the
   *     position's offset if the bytes are the same
   * @param resume no byte from this offset on was read. It is the position, or the end of a chunk,
   *     of a revision or of the file.
   */
  public record Verdict(Kind kind, long end, long resume) {
    /** How the file relates to what was read. */
    public enum Kind {
      /** The file has the bytes before the position, and all later ones are unread. */
      SAME,
      /** The file has the bytes before {@code end}, and all later ones are unread. */
      CUT,
      /** The file has the bytes before {@code end}. Those up to {@code resume} are in doubt. */
      MAY_REPEAT,
      /** The revision is lost, so all bytes before {@code resume} are in doubt. */
      UNDONE
    }

    public boolean isSame() {
      return kind == Kind.SAME;
    }

    public long doubtStart() {
      return kind == Kind.UNDONE ? 0 : end;
    }
  }

  private PositionRule() {}

  /** Judges a position by the revisions alone. */
  public static Verdict judge(Mark position, long length, Revisions revisions) {
    return judge(position, Mark.NONE, length, revisions, Evidence.NONE);
  }

  /**
   * Judges a position in a file that has this length and these revisions.
   *
   * @param reach bounds the offsets and the revisions of any other bytes that were read
   */
  public static Verdict judge(
      Mark position, Mark reach, long length, Revisions revisions, Evidence evidence) {
    if (position.offset <= length && hasLastByte(position, revisions, evidence)) {
      long end = position.offset;
      long resume = endOfDoubt(position, reach, end, length, revisions, evidence);
      return new Verdict(resume > end ? Verdict.Kind.MAY_REPEAT : Verdict.Kind.SAME, end, resume);
    }
    long end =
        revisions.entries().stream()
            .filter(each -> each.number() > position.revision)
            .mapToLong(Revisions.Entry::start)
            .reduce(Math.min(length, position.offset), Math::min);
    // Unless a later truncation has replaced a missing revision, nothing says where it began.
    long next = revisions.at(end + 1).number();
    boolean cutLater = next >= position.revision && IdGaps.areClose(position.revision, next);
    if (end > 0 && revisions.at(end).number() < position.revision && !cutLater) {
      // The position may lie within a record of the file, so the doubt includes its whole chunk.
      long resume = endOfDoubt(position, reach, end - 1, length, revisions, evidence);
      return new Verdict(Verdict.Kind.UNDONE, end, Math.max(end, resume));
    }
    long resume = endOfDoubt(position, reach, end, length, revisions, evidence);
    return new Verdict(resume > end ? Verdict.Kind.MAY_REPEAT : Verdict.Kind.CUT, end, resume);
  }

  /** If the last byte was trimmed, the next chunk stands in for its own. */
  private static boolean hasLastByte(Mark position, Revisions revisions, Evidence evidence) {
    Revisions.Entry entry = revisions.at(position.offset);
    ChunkInfo chunk = evidence.chunkFrom(position.offset - 1);
    if (evidence.newestChunk != 0) {
      return hasSeenChunk(position, revisions, chunk, evidence);
    } else if (entry.number() == position.revision) {
      return true;
    }
    boolean salvaged =
        chunk != null && isSalvaged(chunk, entry.number(), evidence) && revisions.origin() == 0;
    // The salvage's revision hides that of a truncation to the same offset.
    boolean continuesRevision =
        IdGaps.isRestoreBetween(position.revision, entry.number())
            && revisions.at(entry.start()).number() == position.revision
            && evidence.cutUpTo(entry.start()).length() != entry.start();
    // The lost masters may have replaced the bytes that were read, so the checksum must match.
    return salvaged && continuesRevision && !evidence.differs;
  }

  /** Decides by the ids of the chunks, which show a restore below feature level 9 too. */
  private static boolean hasSeenChunk(
      Mark position, Revisions revisions, @Nullable ChunkInfo chunk, Evidence evidence) {
    Revisions.Entry entry = revisions.at(position.offset);
    long number = entry.number();
    boolean old = chunk != null && !IdGaps.isRestoreBetween(evidence.newestChunk, idOf(chunk));
    boolean own = old && chunk != null && chunk.wasAppendedTo(evidence.file);
    if (number == position.revision) {
      return (chunk != null && chunk.start() < position.offset)
          ? old
          : (own || IdGaps.isRestoreBetween(position.revision, revisions.latest()));
    }
    // A second restore can salvage a chunk that the first one had left out.
    long since = Math.min(evidence.newestChunk, position.revision);
    boolean stale = chunk != null && IdGaps.isRestoreBetween(idOf(chunk), since);
    // The salvage can also bring back a chunk that a lost truncation had cut off.
    boolean fits =
        revisions.origin() != 0
            || revisions.at(entry.start()).number() == position.revision
            || evidence.cutUpTo(entry.start()).length() == entry.start()
            || (chunk != null && idOf(chunk) >= evidence.newestChunk);
    return own && !stale && fits && IdGaps.isRestoreBetween(position.revision, number);
  }

  /**
   * Returns the end of the last piece after {@code from} that may have been read, or {@code from}.
   * A piece lies in one chunk and one revision.
   */
  private static long endOfDoubt(
      Mark position, Mark reach, long from, long length, Revisions revisions, Evidence evidence) {
    long last = Math.min(length, position.max(reach).offset);
    long doubtEnd = from;
    // The lowest revision in which the piece can have been written.
    long written = 0;
    for (long at = 0; from < last && at < last; ) {
      long start = at;
      long number = revisions.at(start + 1).number();
      ChunkInfo chunk = evidence.chunkFrom(start);
      boolean listed = chunk != null && chunk.start() <= start;
      at =
          revisions.entries().stream()
              .mapToLong(Revisions.Entry::start)
              .filter(each -> each > start)
              .reduce(length, Math::min);
      if (chunk != null && !(listed && chunk.isOpen())) {
        at = Math.min(at, listed ? chunk.end() : chunk.start());
      }
      // The chunks of a mirror's copy say nothing about a salvage on its source.
      boolean appended =
          revisions.origin() == 0
              && chunk != null
              && listed
              && !isSalvaged(chunk, number, evidence);
      // A salvage uses only the first revision after its restore.
      appended |= follows(number, position.revision) || follows(number, reach.revision);
      written =
          appended || !IdGaps.isRestoreBetween(written, number)
              ? number
              : Math.max(written, evidence.cutUpTo(start).number());
      long first = Math.max(start, Math.max(from, evidence.layout.firstOffset()));
      if (first < at && (covers(position, first, written) || covers(reach, first, written))) {
        doubtEnd = at;
      }
    }
    return doubtEnd;
  }

  private static boolean isSalvaged(ChunkInfo chunk, long revision, Evidence evidence) {
    return chunk.wasAppendedTo(evidence.file) && IdGaps.isRestoreBetween(idOf(chunk), revision);
  }

  private static boolean follows(long revision, long earlier) {
    return revision > earlier && !IdGaps.isRestoreBetween(earlier, revision);
  }

  private static boolean covers(Mark read, long offset, long revision) {
    return offset < read.offset && revision <= read.revision;
  }

  private static long idOf(ChunkInfo chunk) {
    return chunk.description().chunk().value();
  }
}
