package io.oncefs.master.model.row;

import io.oncefs.common.FileId;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import java.util.Comparator;
import java.util.List;

/**
 * Consecutive sequences of a transaction name that were all committed to the same files.
 *
 * @param mirror the mirror that has copied the commits; 0 if they were made in this cluster
 * @param files the files that got bytes, in ascending order. With a mirror, these are the ids of
 *     the source's files, because their copies may not exist yet.
 */
public record CommitRun(long first, long last, long mirror, List<FileId> files) {
  public CommitRun {
    files = files.stream().sorted(Comparator.comparingLong(FileId::value)).toList();
  }

  /** Returns the run that consists of one transaction of this cluster. */
  public static CommitRun of(TransactionStatus commit) {
    return new CommitRun(
        commit.sequence(),
        commit.sequence(),
        0,
        commit.parts().stream().filter(Part::hasBytes).map(Part::target).toList());
  }

  public boolean isContinuedBy(CommitRun next) {
    return next.first == last + 1 && next.mirror == mirror && next.files.equals(files);
  }

  public CommitRun between(long newFirst, long newLast) {
    return new CommitRun(newFirst, newLast, mirror, files);
  }
}
