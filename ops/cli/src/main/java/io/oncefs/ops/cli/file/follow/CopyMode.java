package io.oncefs.ops.cli.file.follow;

import static io.oncefs.ops.cli.file.follow.Fingerprint.WINDOW_BYTES;

import java.io.IOException;
import java.util.Arrays;

/** Selects how to interpret a file that begins with the whole content of the preceding copy. */
public enum CopyMode {
  /** The file continues the copy, unless both only repeat the same lines. */
  AUTO,
  /** Every rotation empties the log, so the lines were written again. */
  DISTINCT,
  /** A rotation may leave the log as it is, like logrotate's {@code copy}. */
  CUMULATIVE;

  /** Whether a file begins with the content of another, judging by the first and the last bytes. */
  static boolean startsWith(LogFile file, LogFile prefix) throws IOException {
    long last = Math.max(0, prefix.size() - WINDOW_BYTES);
    return file.has(last, prefix.read(last, WINDOW_BYTES))
        && file.has(0, prefix.read(0, WINDOW_BYTES));
  }

  /**
   * Whether a file that starts with a copy has the same lines, and not equal ones.
   *
   * @param modifiedLater whether the file is the log, and was modified after the copy
   */
  boolean continues(LogFile file, LogFile copy, boolean modifiedLater) throws IOException {
    if (this != AUTO) {
      return this == CUMULATIVE;
    }
    long size = copy.size();
    boolean rewritten = modifiedLater && size <= WINDOW_BYTES && file.size() == size;
    return !rewritten
        && !(isPeriodic(file.read(0, WINDOW_BYTES))
            && isPeriodic(file.read(Math.max(0, size - WINDOW_BYTES), 2 * WINDOW_BYTES)));
  }

  /** Whether the bytes are at least two repetitions of the same lines. */
  private static boolean isPeriodic(byte[] bytes) {
    int first = -1;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n' && first < 0) {
        first = i;
      } else if (bytes[i] == '\n' && 2 * (i - first) <= bytes.length) {
        int period = i - first;
        if (Arrays.equals(bytes, period, bytes.length, bytes, 0, bytes.length - period)) {
          return true;
        }
      }
    }
    return false;
  }
}
