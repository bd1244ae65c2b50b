package io.oncefs.hadoop.spark;

import io.oncefs.client.InputPosition;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a checkpoint belongs to what a query reads. The paths have no authority, because a
 * cluster can have several names. The positions identify the cluster instead.
 *
 * @param path the absolute path of the input
 * @param renamedFrom another path whose checkpoints are accepted
 * @param format the value of the option {@code recordFormat}
 */
record InputIdentity(String path, String renamedFrom, String format) {
  private static final Logger LOG = LoggerFactory.getLogger(InputIdentity.class);

  static InputIdentity of(StreamOptions options, FileSystem fs) {
    return new InputIdentity(
        normalize(options.path(), fs), normalize(options.renamedFrom(), fs), options.formatName());
  }

  private static String normalize(String text, FileSystem fs) {
    String path =
        new Path(text).makeQualified(fs.getUri(), fs.getWorkingDirectory()).toUri().getPath();
    String bare = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    return bare.isEmpty() ? "/" : bare;
  }

  StreamOffset offset(String entry, long forgotten) {
    return new StreamOffset.Logged(path, format, entry, forgotten);
  }

  String pathOf(InputPosition file) {
    return file.name().isEmpty() || path.equals("/")
        ? path + file.name()
        : path + "/" + file.name();
  }

  /** Refuses an offset for another input or format. An offset of version 1 records neither. */
  void check(StreamOffset offset) {
    if (!(offset instanceof StreamOffset.Logged logged)) {
      return;
    }
    if (!logged.input.equals(path) && !logged.input.equals(renamedFrom)) {
      throw new IllegalStateException(
          "the checkpoint is for the input "
              + logged.input
              + ", not "
              + path
              + ". If the input was renamed, set renamedFrom="
              + logged.input
              + ". To read another input, use a new checkpointLocation");
    }
    if (!logged.format.equals(format)) {
      throw new IllegalStateException(
          "the checkpoint for "
              + path
              + " has recordFormat="
              + logged.format
              + ", not "
              + format
              + ". Set that format, or use a new checkpointLocation");
    }
  }

  boolean isRenamedSince(StreamOffset offset) {
    return offset instanceof StreamOffset.Logged logged && !logged.input.equals(path);
  }

  /**
   * Refuses to read files again. A query that keeps running after its input was renamed sees all
   * files leave, and drops their positions in time. File ids increase, so a file with a higher id
   * than those is certainly unread.
   *
   * @param unknown the files at the new path that have no position
   */
  void checkRename(StreamOffset.Logged start, List<InputPosition> unknown, boolean fails) {
    for (InputPosition each : unknown) {
      if (each.fileId() <= start.forgotten) {
        String problem =
            pathOf(each)
                + " may have been read in "
                + start.input
                + ", but the checkpoint has no position in it any more";
        if (fails) {
          throw new IllegalStateException(
              problem
                  + ". Leave it out with exclude, or set failOnDataLoss=false to read it from its"
                  + " start");
        }
        LOG.warn("{}; reading it from its start", problem);
      }
    }
  }

  /**
   * Refuses the files of another cluster, and copies that have taken the place of their originals.
   *
   * @param after the positions after a batch, including those that it has dropped
   */
  void checkFiles(List<InputPosition> before, List<InputPosition> after) {
    Set<String> keys = BatchLog.byKey(after).keySet();
    if (!before.isEmpty()
        && !(before.stream().allMatch(each -> keys.contains(each.fileKey()))
            && after.stream().allMatch(before.get(0)::isOnClusterOf))) {
      throw new IllegalStateException(
          "the checkpoint is for other files than those in "
              + path
              + "; a query cannot continue on a mirror or another cluster. Use a new"
              + " checkpointLocation");
    }
  }
}
