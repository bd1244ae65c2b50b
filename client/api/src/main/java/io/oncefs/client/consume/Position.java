package io.oncefs.client.consume;

import io.oncefs.common.FileId;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * How far one file has been read. The original id, the offset and the revision identify the bytes
 * that were read, on every cluster that has a copy of the file.
 *
 * @param key the file on the cluster where it was last seen
 * @param offset where the next record begins
 * @param sinceMillis a wall-clock time before the unread bytes were appended
 * @param complete whether the file is finished or has left the input, and nothing more is to be
 *     read
 * @param name the file's last known path below the input; empty if the input is the file itself
 * @param checksum that of the last bytes that were read; null if no record has led to the offset
 * @param cut set from the skip of a truncation until the position moves again; the checksum is then
 *     null
 */
public record Position(
    Key key,
    long originalId,
    long offset,
    long revision,
    long sinceMillis,
    boolean complete,
    String name,
    @Nullable Checksum checksum,
    @Nullable Cut cut) {
  private static final String CUT = "cut:";

  /** Creates a position without a checksum. */
  public Position(
      Key key,
      long originalId,
      long offset,
      long revision,
      long sinceMillis,
      boolean complete,
      String name) {
    this(key, originalId, offset, revision, sinceMillis, complete, name, null, null);
  }

  /**
   * The CRC-32C of some bytes before an offset. It recognizes them where ids and revisions cannot.
   */
  public record Checksum(int count, int crc) {
    static final int COUNT_MAX = 256;

    /** Covers the end of a range. */
    static Checksum of(byte[] bytes, int from, int to) {
      int count = Math.min(COUNT_MAX, to - from);
      CRC32C crc = new CRC32C();
      crc.update(bytes, to - count, count);
      return new Checksum(count, (int) crc.getValue());
    }

    String text() {
      return count + ":" + Integer.toHexString(crc);
    }

    static Checksum parse(String text) {
      String[] fields = text.split(":", 2);
      int count = Integer.parseInt(fields[0]);
      if (fields.length < 2 || count < 1 || count > COUNT_MAX) {
        throw new NumberFormatException("a checksum is malformed");
      }
      return new Checksum(count, Integer.parseUnsignedInt(fields[1], 16));
    }
  }

  /**
   * How far a file had been read before it was truncated. If a restore or a failover undoes the
   * truncation, the reader continues there, so that it repeats no record.
   */
  public record Cut(long offset, long revision, @Nullable Checksum checksum) {
    String text() {
      return offset + ":" + revision + (checksum == null ? "" : ":" + checksum.text());
    }

    static Cut parse(String text) {
      String[] fields = text.split(":", 3);
      long offset = Long.parseLong(fields[0]);
      if (fields.length < 2 || offset < 1) {
        throw new NumberFormatException("a cut is malformed");
      }
      return new Cut(
          offset, Long.parseLong(fields[1]), fields.length == 2 ? null : Checksum.parse(fields[2]));
    }
  }

  /**
   * Identifies a file. Ids alone do not, because each cluster has its own.
   *
   * @param cluster a hash of the cluster's id
   */
  public record Key(long cluster, long file) {
    String text() {
      return Long.toHexString(cluster) + " " + file;
    }

    static Key parse(String cluster, String file) {
      long id = Long.parseLong(file);
      if (id < 1) {
        throw new NumberFormatException("a file id is positive");
      }
      return new Key(Long.parseUnsignedLong(cluster, 16), id);
    }
  }

  /** Returns the position before the first byte that a file ever had. */
  static Position startOf(long cluster, FileStatus file, String name) {
    return new Position(
        new Key(cluster, file.file().value()),
        file.originalId(),
        0,
        0,
        file.createdMillis(),
        false,
        name);
  }

  /** Returns the position at another offset of a file that has these revisions. */
  Position at(long newOffset, Revisions revisions) {
    return new Position(
        key, originalId, newOffset, revisions.at(newOffset).number(), sinceMillis, false, name);
  }

  /** Returns the position at offset 0, which is in revision 0 of every file. */
  public Position atFileStart() {
    return at(0, Revisions.NONE);
  }

  Position since(long millis) {
    return new Position(key, originalId, offset, revision, millis, complete, name, checksum, cut);
  }

  Position withComplete(boolean newComplete) {
    return new Position(
        key, originalId, offset, revision, sinceMillis, newComplete, name, checksum, cut);
  }

  Position foundAs(Key newKey, String newName) {
    return new Position(
        newKey, originalId, offset, revision, sinceMillis, complete, newName, checksum, cut);
  }

  /** Returns this position with another checksum, and without a cut. */
  Position with(@Nullable Checksum newChecksum) {
    return new Position(
        key, originalId, offset, revision, sinceMillis, complete, name, newChecksum, null);
  }

  Position withCut(Cut newCut) {
    return new Position(
        key, originalId, offset, revision, sinceMillis, complete, name, null, newCut);
  }

  /** Returns the position after the unchanged bytes of a file that has lost some that were read. */
  Position afterCut(long unchanged, Revisions revisions) {
    Position moved = at(unchanged, revisions);
    // Without a new revision, later appends could not be told from bytes that have returned.
    return revisions.at(unchanged + 1).number() > revision
        ? moved.withCut(new Cut(offset, revision, checksum))
        : moved;
  }

  /** Returns the position from which a truncation was skipped, or this one if it has no cut. */
  Position beforeCut() {
    return cut == null
        ? this
        : new Position(
            key,
            originalId,
            cut.offset(),
            cut.revision(),
            sinceMillis,
            false,
            name,
            cut.checksum(),
            null);
  }

  /** Returns this position if the file is still cut here, and otherwise {@link #beforeCut}. */
  Position withCutChecked(long length, Revisions revisions) {
    return isWithin(length, revisions) && beforeCut().unchangedBytes(length, revisions) == offset
        ? this
        : beforeCut();
  }

  /**
   * Returns whether a file of this length and with these revisions has the bytes that were read.
   */
  boolean isWithin(long length, Revisions revisions) {
    return offset <= length && revisions.at(offset).number() == revision;
  }

  /** Returns the offset at which such a file first differs from what was read. */
  long unchangedBytes(long length, Revisions revisions) {
    return revisions.entries().stream()
        .filter(each -> each.number() > revision)
        .mapToLong(Revisions.Entry::start)
        .reduce(Math.min(length, offset), Math::min);
  }

  /**
   * Returns whether a restore or a failover may have taken back the revision that was read. Nothing
   * then says where it began, so bytes before {@link #unchangedBytes} may differ too.
   */
  boolean mayDifferBefore(long unchanged, Revisions revisions) {
    // A promotion or a restore raises the numbers by more than this.
    long gapMin = 1L << 23;
    Revisions.Entry next = revisions.at(unchanged + 1);
    boolean cutLater = next.number() >= revision && next.number() - revision < gapMin;
    return unchanged > 0 && revisions.at(unchanged).number() < revision && !cutLater;
  }

  /**
   * Returns whether bytes that were read may follow {@link #unchangedBytes}. A salvage puts them
   * back under a new revision. They are recognized only if the file still has all of them.
   */
  boolean mayRepeatAfter(long unchanged, long length, Revisions revisions) {
    return unchanged < Math.min(length, offset)
        && revisions.at(unchanged + 1).number() - revision > FileLookup.RESTORE_GAP_MIN;
  }

  /** Returns whether another position in this file follows the same bytes. */
  boolean isAt(Position other) {
    return offset == other.offset && revision == other.revision;
  }

  FileId file() {
    return new FileId(key.file());
  }

  /** Returns one line without its line feed. ops/docs/reference/formats.md has the grammar. */
  public String text() {
    return String.join(
        " ",
        key.text(),
        Long.toString(originalId),
        Long.toString(offset),
        Long.toString(revision),
        Long.toString(sinceMillis),
        (complete ? "complete" : "open")
            + (checksum == null ? "" : ":" + checksum.text())
            + (cut == null ? "" : ":" + CUT + cut.text()),
        "/" + name);
  }

  /** Returns the position that {@link #text} has written, or null if the text is something else. */
  public static @Nullable Position parse(String text) {
    String[] fields = text.split(" ", 8);
    if (fields.length < 8 || !fields[7].startsWith("/")) {
      return null;
    }
    String[] state = fields[6].split(":", 2);
    if (!state[0].equals("complete") && !state[0].equals("open")) {
      return null;
    }
    boolean isCut = state.length > 1 && state[1].startsWith(CUT);
    try {
      Position parsed =
          new Position(
              Key.parse(fields[0], fields[1]),
              Long.parseLong(fields[2]),
              Long.parseLong(fields[3]),
              Long.parseLong(fields[4]),
              Long.parseLong(fields[5]),
              state[0].equals("complete"),
              fields[7].substring(1),
              state.length == 1 || isCut ? null : Checksum.parse(state[1]),
              isCut ? Cut.parse(state[1].substring(CUT.length())) : null);
      return parsed.offset < 0 ? null : parsed;
    } catch (NumberFormatException malformed) {
      return null;
    }
  }
}
