package io.oncefs.client.consume;

import io.oncefs.common.FileId;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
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
 */
public record Position(
    Key key,
    long originalId,
    long offset,
    long revision,
    long sinceMillis,
    boolean complete,
    String name) {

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
    return new Position(key, originalId, offset, revision, millis, complete, name);
  }

  Position withComplete(boolean newComplete) {
    return new Position(key, originalId, offset, revision, sinceMillis, newComplete, name);
  }

  Position foundAs(Key newKey, String newName) {
    return new Position(newKey, originalId, offset, revision, sinceMillis, complete, newName);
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
        complete ? "complete" : "open",
        "/" + name);
  }

  /** Returns the position that {@link #text} has written, or null if the text is something else. */
  public static @Nullable Position parse(String text) {
    String[] fields = text.split(" ", 8);
    if (fields.length < 8
        || !(fields[6].equals("complete") || fields[6].equals("open"))
        || !fields[7].startsWith("/")) {
      return null;
    }
    try {
      Position parsed =
          new Position(
              Key.parse(fields[0], fields[1]),
              Long.parseLong(fields[2]),
              Long.parseLong(fields[3]),
              Long.parseLong(fields[4]),
              Long.parseLong(fields[5]),
              fields[6].equals("complete"),
              fields[7].substring(1));
      return parsed.offset < 0 ? null : parsed;
    } catch (NumberFormatException malformed) {
      return null;
    }
  }
}
