package io.oncefs.client.consume.input;

import io.oncefs.client.consume.Position;
import io.oncefs.client.consume.Skip;
import io.oncefs.client.core.PositionRule.Verdict;

/** Describes the bytes that a reader at a position in a file would skip, and why. */
record Skips(String path, Position position) {
  /** Describes the loss of whatever follows the position. */
  Skip rest(String what) {
    String problem = path + " " + what + "; the position in it is " + position.offset();
    return new Skip(
        path,
        position.offset(),
        Skip.UNKNOWN,
        Skip.Cause.FILE_LOST,
        problem,
        "giving up the rest of the file");
  }

  Skip upTo(long offset, Skip.Cause cause, String problem) {
    long from = position.offset();
    long count = offset > from ? offset - from : Skip.UNKNOWN;
    return new Skip(
        path, Math.min(from, offset), count, cause, problem, "continuing at offset " + offset);
  }

  /** Describes the skip from a position that has not survived to where the reader can resume. */
  Skip afterLoss(Verdict loss) {
    long count = loss.resume() - loss.doubtStart();
    return new Skip(
        path,
        loss.doubtStart(),
        count > 0 ? count : Skip.UNKNOWN,
        Skip.Cause.POSITION_LOST,
        path + " was read up to offset " + position.beforeCut().offset() + describe(loss),
        "continuing at offset " + loss.resume());
  }

  private String describe(Verdict loss) {
    if (loss.kind() == Verdict.Kind.UNDONE) {
      return ", in a revision that a restore or a failover has undone or renumbered, so it may"
          + " have unread records before offset "
          + loss.resume()
          + ", from its start on";
    }
    String doubt =
        "the records from offset " + loss.end() + " to " + loss.resume() + " may have been read";
    if (loss.end() == position.beforeCut().offset()) {
      return ", but after a restore or a failover, " + doubt + " before an earlier skip";
    }
    return ", but only its first "
        + loss.end()
        + " bytes are known to be the same: it was truncated, or has changed in a restore or a"
        + " failover"
        + (loss.kind() == Verdict.Kind.CUT ? "" : ", and " + doubt);
  }

  /** Describes the bytes before a reader's bound that the file no longer has. */
  Skip beforeBound(long left, long bound) {
    String problem =
        path
            + " was to be read up to offset "
            + bound
            + ", but was truncated, or changed by a restore or a failover, so it can be read only"
            + " up to offset "
            + left;
    return new Skip(path, left, bound - left, Skip.Cause.SHORTENED, problem, "ending there");
  }

  String recordThat(String problem) {
    return "the record at offset " + position.offset() + " of " + path + " " + problem;
  }
}
