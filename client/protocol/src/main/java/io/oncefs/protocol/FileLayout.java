package io.oncefs.protocol;

import io.oncefs.protocol.file.Revisions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes which bytes a file has, as of one read at the masters.
 *
 * @param firstOffset the first readable offset; above 0 after a trim
 * @param sealedLength the file's length without its open tail
 * @param finished whether the file can never grow: it is final, or part of a snapshot
 * @param lastChunk the last chunk that was appended to, whose writer table the next tail inherits;
 *     null if there is none. If it is sealed, it need not be the end of the file, nor part of the
 *     file at all.
 * @param reinstatedLength how much of the file has come from a snapshot, together with the
 *     snapshot's writers; {@link #NOT_REINSTATED} if it has only ever had its own writers
 */
public record FileLayout(
    long firstOffset,
    long sealedLength,
    boolean finished,
    Truncations truncations,
    @Nullable ChunkInfo lastChunk,
    Revisions revisions,
    long reinstatedLength) {

  public static final long NOT_REINSTATED = -1;

  /** The layout of a file that was only appended to, and ends with this chunk or is empty. */
  public static FileLayout endingWith(@Nullable ChunkInfo last) {
    return new FileLayout(
        0,
        last == null ? 0 : last.end(),
        false,
        Truncations.NONE,
        last,
        Revisions.NONE,
        NOT_REINSTATED);
  }

  public boolean isReinstated() {
    return reinstatedLength != NOT_REINSTATED;
  }

  /** Whether an extent has records of the writers that the file has got from a snapshot. */
  public boolean isInherited(ChunkInfo extent) {
    return extent.isInheritedUpTo(reinstatedLength);
  }

  /** Returns the open chunk at the end of the file, or null if there is none. */
  public @Nullable ChunkInfo openTail() {
    return lastChunk != null && lastChunk.isOpen() ? lastChunk : null;
  }

  /**
   * The truncations of a file. A reader remembers their {@link #count}, and can then tell which of
   * the bytes that it knows are still the same.
   *
   * @param cuts ascending in both number and length. A cut is left out if a later one went at least
   *     as deep.
   */
  public record Truncations(List<Cut> cuts) {
    public static final Truncations NONE = new Truncations(List.of());

    /**
     * Beyond this many cuts, the two oldest are merged, which can only make a reader fail too
     * early.
     */
    public static final int CUTS_MAX = 16;

    public Truncations {
      cuts = List.copyOf(cuts);
    }

    /** Returns how often the file was truncated. */
    public long count() {
      return cuts.isEmpty() ? 0 : cuts.get(cuts.size() - 1).number();
    }

    /** Returns how many bytes all truncations after the first {@code count} have left unchanged. */
    public long unchangedSince(long count) {
      for (Cut cut : cuts) {
        if (cut.number() > count) {
          return cut.length();
        }
      }
      return Long.MAX_VALUE;
    }

    /** Returns these truncations followed by one to the given length. */
    public Truncations then(long length) {
      List<Cut> remaining = new ArrayList<>(cuts);
      remaining.removeIf(cut -> cut.length() >= length);
      remaining.add(new Cut(count() + 1, length));
      if (remaining.size() > CUTS_MAX) {
        Cut oldest = remaining.remove(0);
        remaining.set(0, new Cut(remaining.get(0).number(), oldest.length()));
      }
      return new Truncations(remaining);
    }
  }

  /** The file's truncation with this number, counted from 1, and the length that it left. */
  public record Cut(long number, long length) {}

  public FileLayout withLastChunk(ChunkInfo chunk) {
    return new FileLayout(
        firstOffset, sealedLength, finished, truncations, chunk, revisions, reinstatedLength);
  }
}
