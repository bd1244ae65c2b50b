package io.oncefs.protocol.feed;

import io.oncefs.common.FileId;
import java.util.ArrayList;
import java.util.List;

/**
 * The name and sequence of a committed transaction.
 *
 * @param aborted lower sequences of the name that were aborted, and so are never duplicates. They
 *     ascend, and are the last {@link #ABORTED_MAX} if there are more.
 * @param owner the user who has claimed the name; empty if none has, or if that is not known
 * @param first every sequence from this one to {@code sequence} was committed to the same files; 0
 *     if the files are not known
 * @param files those files, by their ids in the cluster that reports the commit. The event of a
 *     commit has none, because each of the files has its own event.
 */
public record NamedCommit(
    String name, long sequence, List<Long> aborted, String owner, long first, List<FileId> files) {

  public static final int ABORTED_MAX = 100;

  /** The encoded size at which a list of commits is cut, far below the limit of a message. */
  public static final int PAGE_BYTES = 1 << 20;

  public NamedCommit {
    aborted = List.copyOf(aborted);
    files = List.copyOf(files);
  }

  /** Describes a commit whose files are not known. */
  public NamedCommit(String name, long sequence, List<Long> aborted, String owner) {
    this(name, sequence, aborted, owner, 0, List.of());
  }

  public NamedCommit withFiles(List<FileId> newFiles) {
    return first == 0 ? this : new NamedCommit(name, sequence, aborted, owner, first, newFiles);
  }

  public NamedCommit withoutFiles() {
    return new NamedCommit(name, sequence, aborted, owner);
  }

  /** Returns whether a later commit of the same name says all that this one says. */
  public boolean isCoveredBy(NamedCommit later) {
    return later.aborted.isEmpty() && later.first == first && later.files.equals(files);
  }

  /**
   * Returns this commit with the sequence of a later one that {@linkplain #isCoveredBy covers} it.
   */
  public NamedCommit then(NamedCommit later) {
    return new NamedCommit(name, later.sequence, aborted, later.owner, first, files);
  }

  /** Returns its approximate encoded size. Stored totals of feeds depend on this formula. */
  public long bytes() {
    return name.length() + (long) Long.BYTES * (aborted.size() + files.size());
  }

  /** Splits commits into pages of at most {@code max} commits, and about {@link #PAGE_BYTES}. */
  public static List<List<NamedCommit>> pages(List<NamedCommit> commits, int max) {
    List<List<NamedCommit>> pages = new ArrayList<>();
    int start = 0;
    long bytes = 0;
    for (int end = 1; end <= commits.size(); end++) {
      bytes += commits.get(end - 1).bytes();
      if (end == commits.size() || end - start == max || bytes >= PAGE_BYTES) {
        pages.add(commits.subList(start, end));
        start = end;
        bytes = 0;
      }
    }
    return pages;
  }
}
