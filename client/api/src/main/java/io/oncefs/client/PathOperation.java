package io.oncefs.client;

import io.oncefs.protocol.FileStatus;

/**
 * What is done with whatever a path leads to. It is done by id, and the file may be replaced
 * between the look and that; so when there is no such id any more the path is looked up again. Only
 * what the path itself says is "not found" to the caller: it may always have led to a file.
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
