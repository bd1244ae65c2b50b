package io.oncefs.client;

import io.oncefs.protocol.FileStatus;

/**
 * Runs an operation on the file at a path. The operation uses the file's id, and the file may be
 * replaced after the lookup, so an unknown id causes another lookup. Only a failed lookup is
 * reported as "not found".
 */
final class PathOperation {
  /** Each time the file was replaced within one round trip. */
  private static final int LOOKS_MAX = 8;

  private PathOperation() {}

  /** Looks the path up. */
  interface Look {
    FileStatus look() throws OnceFsException;
  }

  /** Done again, from the start, if the file has gone. */
  interface Step<T> {
    T with(FileStatus found) throws OnceFsException;
  }

  static <T> T go(Look path, Step<T> step) throws OnceFsException {
    int looks = 0;
    while (true) {
      FileStatus found = path.look();
      looks++;
      try {
        return step.with(found);
      } catch (NotFound gone) {
        if (looks == LOOKS_MAX) {
          throw gone;
        }
      }
    }
  }
}
