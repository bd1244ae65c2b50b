package io.oncefs.client;

import io.oncefs.client.core.PositionRule;
import io.oncefs.protocol.file.Revisions;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the bytes of a file are still the ones that a program has seen.
 *
 * <p>A file begins in revision 0. A new revision begins at its end when it is truncated, and when
 * it first grows after a restore of the masters or the promotion of a mirror. A file's {@linkplain
 * FileInfo#originalId original id}, a length and the revision {@linkplain #at at} that length
 * identify all bytes before that length. So store the revision with an offset, and check it with
 * {@link #proves} before you continue there.
 *
 * <p>A file remembers 16 revisions. The bytes of older ones then count as changed.
 */
public final class FileRevisions {
  /** The revisions of a file that is entirely in revision 0. */
  public static final FileRevisions NONE = new FileRevisions(Revisions.NONE);

  private final Revisions revisions;

  private FileRevisions(Revisions revisions) {
    this.revisions = revisions;
  }

  static FileRevisions of(Revisions revisions) {
    return revisions.equals(Revisions.NONE) ? NONE : new FileRevisions(revisions);
  }

  long originalId(long id) {
    return revisions.origin() != 0 ? revisions.origin() : id;
  }

  /** Returns the revision of the last byte before a length; 0 for the length 0. */
  public long at(long length) {
    return revisions.at(length).number();
  }

  /**
   * Returns whether the bytes before an offset are still those that had a revision then.
   *
   * @param length the length of the file that has these revisions
   */
  public boolean proves(long offset, long revision, long length) {
    return PositionRule.judge(new PositionRule.Mark(offset, revision), length, revisions).isSame();
  }

  /** Returns the offset at which the revision {@linkplain #at at} a length begins. */
  public long startAt(long length) {
    return revisions.at(length).start();
  }

  /**
   * Returns whether bytes that are appended from now on may begin a new revision, because the
   * masters were restored or the file is a mirror's copy. To learn their revision, look the file up
   * again after the append.
   */
  public boolean pending() {
    return revisions.pending();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FileRevisions that && revisions.equals(that.revisions);
  }

  @Override
  public int hashCode() {
    return revisions.hashCode();
  }

  @Override
  public String toString() {
    return revisions.toString();
  }
}
